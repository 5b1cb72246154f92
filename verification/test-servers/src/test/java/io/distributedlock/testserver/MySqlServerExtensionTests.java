package io.distributedlock.testserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
class MySqlServerExtensionTests {

    @RegisterExtension
    static final MySqlServerExtension any = MySqlServerExtension.any();

    @Test
    void anyMySqlRunsWithADatabase() throws SQLException {
        assertThat(ask("select version()")).isNotBlank().doesNotContain("MariaDB");
        assertThat(ask("select database()")).isNotBlank();
        assertThat(any.flavour()).containsIgnoringCase("mysql");
    }

    @Test
    void aStartedMySqlListensOnThisMachineOnly() throws SQLException {
        assumeThat(any.flavour()).as("one that we started").contains("on PATH at ");
        assertThat(ask("select @@bind_address")).isEqualTo("127.0.0.1");
    }

    @Test
    void aMySqlHasNoAddressBeforeItRuns() {
        assertThatThrownBy(MySqlServerExtension.any()::url).hasMessageContaining("The MySQL of a test exists");
    }

    private static String ask(String query) throws SQLException {
        try (Connection connection = DriverManager.getConnection(any.url());
                Statement statement = connection.createStatement();
                ResultSet result = statement.executeQuery(query)) {
            result.next();
            return result.getString(1);
        }
    }
}
