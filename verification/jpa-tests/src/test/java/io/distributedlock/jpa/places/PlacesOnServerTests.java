package io.distributedlock.jpa.places;

import static io.distributedlock.jpa.places.Branch.RELEASES_CONNECTIONS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distributedlock.jpa.places.Branch.Product;
import io.distributedlock.testserver.PgBouncer;
import io.distributedlock.testserver.PostgresServerExtension;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.BeanUtils;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/** A lock copies a row only from the database, schema and role that its entity was loaded from. */
@Tag("stores")
class PlacesOnServerTests {

    @RegisterExtension
    static final PostgresServerExtension server = PostgresServerExtension.own();

    private static final String TABLE = "create table %sproduct (id bigint primary key, title text, stock int)";
    private static final String SALE = "update product set stock = stock - 1";
    private static final String SOUTH = "set local search_path = south, public";
    private static final String TENANT = "set local role clerk; set local app.tenant = 'north'";

    private final JdbcTemplate other = connect(server.url());

    private static JdbcTemplate connect(String url) {
        return new JdbcTemplate(new DriverManagerDataSource(url));
    }

    @BeforeEach
    void reset() {
        other.batchUpdate(
                "drop schema if exists south, public cascade",
                "drop role if exists clerk",
                "create schema public",
                TABLE.formatted(""),
                "insert into product values (1, 'north', 10)");
    }

    private void addSchema() {
        other.batchUpdate(
                "create schema south", TABLE.formatted("south."), "insert into south.product values (1, 'south', 50)");
    }

    /** The policy finds its setting through a function, and fails without it. */
    private void addPolicy() {
        other.batchUpdate(
                "create role clerk login",
                "grant all on schema public to clerk",
                "grant all on product to clerk",
                "create function tenant() returns text language sql as $$ select current_setting('app.tenant') $$",
                "alter table product enable row level security",
                "create policy own on product using (title = tenant())");
    }

    private int stock() {
        return other.queryForObject("select stock from product", Integer.class);
    }

    @Test
    void requestWithoutALockRunsNoStatementOfTheLibrary() {
        for (String mode : List.of("spring.jpa.open-in-view=true", RELEASES_CONNECTIONS)) {
            try (Branch branch = new Branch(server.url(), mode)) {
                Runnable request = () -> branch.request(() -> {
                    Product product = branch.product();
                    branch.calls.inTransaction(() -> product.stock--);
                });
                request.run(); // the first use of the database
                letAMinutePass();
                assertThat(branch.statementsOf(request)).hasSize(2);
            }
        }
    }

    @Test
    void locksReadTheCatalogOnceAMinute() {
        try (Branch branch = new Branch(server.url())) {
            Runnable request = () -> branch.request(() -> {
                branch.product();
                branch.inCode(() -> {});
            });
            request.run();
            assertThat(branch.statementsOf(request)).hasSize(2);
            letAMinutePass();
            assertThat(branch.statementsOf(request)).hasSize(3);
            assertThat(branch.statementsOf(request)).hasSize(2);
        }
    }

    @Test
    void sessionThatBeganBeforeTheSecondSchemaWasKnownIsInDoubt() {
        try (Branch branch = new Branch(server.url())) {
            branch.request(branch::product);
            addSchema();
            letAMinutePass();
            branch.setup = SOUTH;
            branch.request(() -> {
                Product product = branch.productInTransaction();
                branch.calls.locked(() -> assertThat(product.title).isEqualTo("south"));
            });
        }
    }

    @Test
    void eachTransactionSetsItsSchema() {
        addSchema();
        try (Branch branch = new Branch(server.url())) {
            branch.setup = SOUTH;
            branch.request(() -> {
                Product product = branch.productInTransaction();
                other.update("update south.product set stock = 49");
                branch.calls.locked(() -> product.stock--);
                assertThat(product.title + product.stock).isEqualTo("south48");
            });
        }
    }

    @Test
    void lockIsInTheTransactionOfAnotherSchema() {
        addSchema();
        try (Branch branch = new Branch(server.url())) {
            for (Consumer<Runnable> lock : List.<Consumer<Runnable>>of(
                    branch.calls::locked,
                    branch.calls::fenced,
                    work -> branch.calls.inTransaction(() -> branch.inCode(work)))) {
                branch.request(() -> {
                    branch.setup = "";
                    Product product = branch.product();
                    branch.setup = SOUTH;
                    lock.accept(() -> assertThat(product.title).isEqualTo("north"));
                });
            }
        }
    }

    @Test
    void lockFollowsTheCommitOfASessionsOnlyTransaction() {
        addSchema();
        try (Branch branch = new Branch(server.url())) {
            branch.setup = SOUTH;
            branch.calls.inTransaction(() -> {
                Product product = branch.product();
                TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                    @Override
                    public void afterCommit() {
                        branch.inCode(() -> assertThat(product.title).isEqualTo("south"));
                    }
                });
            });
        }
    }

    @Test
    void eachTransactionSetsUpRowSecurity() {
        addPolicy();
        sellsWithRowSecurity(server.url().replace("user=test", "user=clerk"));
    }

    @Test
    void rowSecurityBehindPgBouncer() throws IOException {
        addPolicy();
        try (PgBouncer pooler = PgBouncer.before(server.url())) {
            sellsWithRowSecurity(pooler.url());
        }
    }

    private void sellsWithRowSecurity(String url) {
        try (Branch branch = new Branch(url)) {
            branch.setup = TENANT;
            for (int left = 8; left >= 0; left -= 2) {
                branch.request(() -> {
                    Product product = branch.productInTransaction();
                    other.update(SALE);
                    branch.calls.locked(() -> product.stock--);
                });
                assertThat(stock()).isEqualTo(left);
            }
        }
    }

    @Test
    void failedProbeFailsTheCommitAndAnEarlierFailureStaysAsItIs() {
        addPolicy();
        try (Branch branch = new Branch(server.url().replace("user=test", "user=clerk"))) {
            branch.setup = TENANT;
            branch.request(branch::productInTransaction);
            other.execute("revoke execute on function current_schemas from public");
            try {
                branch.request(() -> assertThatException()
                        .isThrownBy(() -> branch.calls.inTransaction(() -> branch.product().stock--))
                        .withStackTraceContaining("Could not read the role and schema"));
            } finally {
                other.execute("grant execute on function current_schemas to public");
            }
            branch.request(() -> branch.calls.inTransaction(() -> {
                branch.product();
                assertThatException().isThrownBy(() -> branch.jdbc().execute("select 1 / 0"));
            }));
        }
    }

    @Test
    void lockWithoutATransactionChecksTheUpdate() {
        addPolicy();
        try (Branch branch = new Branch(server.url().replace("user=test", "user=clerk"))) {
            branch.setup = TENANT;
            branch.request(() -> {
                Product product = branch.productInTransaction();
                Runnable sale = () -> branch.inCode(() -> branch.calls.inTransaction(() -> product.stock--));
                sale.run();
                other.update(SALE);
                assertThatExceptionOfType(OptimisticLockingFailureException.class)
                        .isThrownBy(sale::run);
            });
            assertThat(stock()).isEqualTo(8);
        }
    }

    /** Makes the facts of each database a minute older. */
    @SuppressWarnings("unchecked")
    private static void letAMinutePass() {
        Class<?> type = ClassUtils.resolveClassName("io.distributedlock.internal.jpa.Database", null);
        Constructor<?> constructor = type.getDeclaredConstructors()[0];
        ((Map<Object, Object>) ReflectionTestUtils.getField(type, "KNOWN"))
                .replaceAll((_, known) -> BeanUtils.instantiateClass(
                        constructor,
                        ReflectionTestUtils.getField(known, "address"),
                        ReflectionTestUtils.getField(known, "catalog"),
                        ReflectionTestUtils.getField(known, "isReplica"),
                        ReflectionTestUtils.getField(known, "hasSetups"),
                        ReflectionTestUtils.getField(known, "probe"),
                        System.nanoTime() - Duration.ofSeconds(61).toNanos()));
    }
}
