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
class MariaDbServerExtensionTests {

    @RegisterExtension
    static final MariaDbServerExtension any = MariaDbServerExtension.any();

    @Test
    void anyMariaDbRunsWithADatabase() throws SQLException {
        assertThat(ask("select version()")).contains("MariaDB");
        assertThat(ask("select database()")).isNotBlank();
        assertThat(any.flavour()).containsIgnoringCase("mariadb");
    }

    @Test
    void aStartedMariaDbListensOnThisMachineOnly() throws SQLException {
        assumeThat(any.flavour()).as("one that we started").contains("on PATH at ");
        assertThat(ask("select @@bind_address")).isEqualTo("127.0.0.1");
    }

    @Test
    void aMariaDbHasNoAddressBeforeItRuns() {
        assertThatThrownBy(MariaDbServerExtension.any()::url).hasMessageContaining("The MariaDB of a test exists");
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
