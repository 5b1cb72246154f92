package io.distributedlock.jpa.shop;

import io.distributedlock.testserver.MariaDbServerExtension;
import io.distributedlock.testserver.MySqlServerExtension;
import io.distributedlock.testserver.PostgresServerExtension;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Each server has its default isolation level: read committed in PostgreSQL, and repeatable read in the others. */
@Tag("stores")
class ShopOnServerTests {

    @Nested
    class OnPostgres extends AllCases {

        @RegisterExtension
        static final PostgresServerExtension server = PostgresServerExtension.any();

        @Override
        Shop start() {
            return new Shop(server.url(), List.of());
        }
    }

    @Nested
    class OnMariaDb extends AllCases {

        @RegisterExtension
        static final MariaDbServerExtension server = MariaDbServerExtension.any();

        @Override
        Shop start() {
            return new Shop(server.url(), List.of());
        }
    }

    @Nested
    class OnMySql extends AllCases {

        @RegisterExtension
        static final MySqlServerExtension server = MySqlServerExtension.any();

        @Override
        Shop start() {
            return new Shop(server.url(), List.of());
        }
    }
}
