package io.distributedlock.jpa.generated;

import io.distributedlock.testserver.MySqlServerExtension;
import io.distributedlock.testserver.PostgresServerExtension;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
class GeneratedOnServerTests {

    private static final int REQUESTS = 600;

    @Nested
    class OnPostgres extends GeneratedRequests {

        @RegisterExtension
        static final PostgresServerExtension server = PostgresServerExtension.any();

        OnPostgres() {
            super(REQUESTS);
        }

        @Override
        String url() {
            return server.url();
        }
    }

    @Nested
    class OnMySql extends GeneratedRequests {

        @RegisterExtension
        static final MySqlServerExtension server = MySqlServerExtension.any();

        OnMySql() {
            super(REQUESTS);
        }

        @Override
        String url() {
            return server.url();
        }
    }
}
