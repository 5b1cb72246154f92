package io.distributedlock.jpa.tenants;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.DistributedLock;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import java.util.concurrent.CompletableFuture;
import javax.sql.DataSource;
import org.hibernate.Session;
import org.hibernate.annotations.Filter;
import org.hibernate.annotations.FilterDef;
import org.hibernate.annotations.ParamDef;
import org.hibernate.annotations.TenantId;
import org.hibernate.context.spi.CurrentTenantIdentifierResolver;
import org.hibernate.engine.jdbc.connections.spi.AbstractDataSourceBasedMultiTenantConnectionProviderImpl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** Each tenant's entities are read again from that tenant's rows. */
@Tag("integrations")
class TenantTests {

    private static final ThreadLocal<String> TENANT = ThreadLocal.withInitial(() -> "PUBLIC");

    @Entity(name = "Account")
    public static class Account {
        @Id
        Long id;

        @TenantId
        String tenant;

        int total;
    }

    /** A filter that each session enables, and whose parameter the application sets. */
    @Entity(name = "Note")
    @FilterDef(
            name = "own",
            autoEnabled = true,
            applyToLoadByKey = true,
            parameters = @ParamDef(name = "owner", type = String.class))
    @Filter(name = "own", condition = "owner = :owner")
    public static class Note {
        @Id
        Long id;

        String owner;
        int total;
    }

    public static class CurrentTenant implements CurrentTenantIdentifierResolver<String> {

        @Override
        public String resolveCurrentTenantIdentifier() {
            return TENANT.get();
        }

        @Override
        public boolean validateExistingCurrentSessions() {
            return false;
        }
    }

    @SuppressWarnings("serial")
    public static class SchemaOfTenant extends AbstractDataSourceBasedMultiTenantConnectionProviderImpl<String> {

        @Override
        protected DataSource selectAnyDataSource() {
            return selectDataSource("PUBLIC");
        }

        @Override
        protected DataSource selectDataSource(String tenant) {
            return new DriverManagerDataSource(url("schemas") + ";SCHEMA=" + tenant);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {}

    private static String url(String database) {
        return "jdbc:h2:mem:%s;USER=sa;DB_CLOSE_DELAY=-1".formatted(database);
    }

    private static ConfigurableApplicationContext start(String database, String... properties) {
        return new SpringApplicationBuilder(Application.class, Transfers.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "lock.backend=memory",
                        "spring.datasource.url=" + url(database),
                        "spring.jpa.hibernate.ddl-auto=create",
                        "spring.jpa.properties.hibernate.tenant_identifier_resolver=" + CurrentTenant.class.getName())
                .properties(properties)
                .run();
    }

    @Test
    void discriminator() {
        try (ConfigurableApplicationContext context = start("discriminator")) {
            JdbcTemplate other = new JdbcTemplate(new DriverManagerDataSource(url("discriminator")));
            other.update("insert into account (id, tenant, total) values (1, 'A', 0), (2, 'B', 50)");
            other.update("insert into note (id, owner, total) values (1, 'ann', 0)");

            addOne(
                    context,
                    () -> other.batchUpdate("update account set total = 1 where id = 1", "update note set total = 1"));

            assertThat(other.queryForList("select total from account order by id", Integer.class))
                    .containsExactly(2, 50);
            assertThat(other.queryForList("select total from note", Integer.class))
                    .containsExactly(2);
        }
    }

    static class Transfers {

        @DistributedLock("transfer")
        public CompletableFuture<String> tenant() {
            return CompletableFuture.completedFuture(TENANT.get());
        }
    }

    @Test
    void futureDoesNotStartAsAnotherTenant() {
        try (ConfigurableApplicationContext context = start("future")) {
            Transfers transfers = context.getBean(Transfers.class);
            assertThat(transfers.tenant().join()).isEqualTo("PUBLIC");

            TENANT.set("A");
            try {
                assertThatThrownBy(() -> transfers.tenant().join()).hasMessageContaining("the tenant resolver of");
            } finally {
                TENANT.remove();
            }
        }
    }

    @Test
    void schema() {
        String provider = "spring.jpa.properties.hibernate.multi_tenant_connection_provider=";
        try (ConfigurableApplicationContext context = start("schemas", provider + SchemaOfTenant.class.getName())) {
            JdbcTemplate other = new JdbcTemplate(new DriverManagerDataSource(url("schemas")));
            other.batchUpdate(
                    "insert into account (id, tenant, total) values (1, 'A', 0)",
                    "insert into note (id, owner, total) values (1, 'ann', 0)",
                    "create schema a",
                    "create table a.account as select * from account",
                    "create table a.note as select * from note");

            addOne(context, () -> other.batchUpdate("update a.account set total = 1", "update a.note set total = 1"));

            assertThat(other.queryForList(
                            "select total from a.account union all select total from a.note", Integer.class))
                    .containsExactly(2, 2);
            assertThat(other.queryForList("select total from account", Integer.class))
                    .containsExactly(0);
        }
    }

    /** Loads the entities of tenant A, and adds one to each under a lock, while the thread names another tenant. */
    private static void addOne(ConfigurableApplicationContext context, Runnable previousHolder) {
        EntityManager entities = context.getBean(EntityManager.class);
        TENANT.set("A");
        try {
            context.getBean(TransactionTemplate.class).executeWithoutResult(_ -> {
                entities.unwrap(Session.class).getEnabledFilter("own").setParameter("owner", "ann");
                Account account = entities.find(Account.class, 1L);
                Note note = entities.find(Note.class, 1L);
                previousHolder.run();
                TENANT.set("B");
                context.getBean(LockManager.class).withLock(LockRequest.of("account:1"), () -> {
                    account.total++;
                    note.total++;
                });
            });
        } finally {
            TENANT.remove();
        }
    }
}
