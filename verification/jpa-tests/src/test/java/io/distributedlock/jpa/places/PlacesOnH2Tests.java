package io.distributedlock.jpa.places;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.jpa.places.Branch.Product;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** Other databases than PostgreSQL tell their schema through the driver. */
@Tag("integrations")
class PlacesOnH2Tests {

    private static final String URL = "jdbc:h2:mem:places;USER=sa;DB_CLOSE_DELAY=-1";

    @Test
    void productOfAnotherSchemaIsNotCopied() {
        JdbcTemplate other = new JdbcTemplate(new DriverManagerDataSource(URL));
        other.batchUpdate(
                "create table product as select 1 id, 'north' title, 10 stock",
                "create schema south",
                "create table south.product as select 1 id, 'south' title, 50 stock");
        try (Branch branch = new Branch(URL, "spring.jpa.hibernate.ddl-auto=none")) {
            branch.request(() -> {
                Product product = branch.productInTransaction();
                other.update("update product set stock = 9");
                branch.calls.locked(() -> assertThat(product.stock).isEqualTo(9));

                branch.setup = "set schema south";
                branch.calls.inTransaction(() -> branch.inCode(() -> {}));
                assertThat(product.title).isEqualTo("north");
            });
        }
    }
}
