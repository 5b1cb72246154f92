package io.distributedlock.jpa.places;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.jpa.places.Branch.Product;
import io.distributedlock.testserver.MariaDbServerExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** A request loads an entity from one server, and takes a lock with a connection to another. */
@Tag("stores")
class RouterOnServerTests {

    @RegisterExtension
    static final MariaDbServerExtension first = MariaDbServerExtension.own();

    @RegisterExtension
    static final MariaDbServerExtension second = MariaDbServerExtension.own();

    @Test
    void entityIsUpdatedOnlyIfItCameFromAReplica() {
        JdbcTemplate other = new JdbcTemplate(new DriverManagerDataSource(first.url()));
        other.execute("create table product as select 1 id, 'first' title, 10 stock");
        new JdbcTemplate(new DriverManagerDataSource(second.url()))
                .execute("create table product as select 1 id, 'second' title, 10 stock");
        assertThat(titleUnderTheLock()).isEqualTo("first");

        other.execute("set global read_only = 1");
        assertThat(titleUnderTheLock()).isEqualTo("second");
    }

    private static String titleUnderTheLock() {
        StringBuilder title = new StringBuilder();
        try (Branch branch = new Branch(second.url(), Branch.RELEASES_CONNECTIONS)) {
            branch.request(() -> {
                branch.url = first.url();
                Product product = branch.productInTransaction();
                branch.url = second.url();
                branch.calls.locked(() -> title.append(product.title));
            });
        }
        return title.toString();
    }
}
