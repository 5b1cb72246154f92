package io.distributedlock.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.testserver.MariaDbServerExtension;
import io.distributedlock.testserver.MySqlServerExtension;
import io.distributedlock.testserver.PostgresServerExtension;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Databases and connections that cannot represent every name. */
@Tag("stores")
class EncodingTests {

    private static boolean isReported(String url) throws Exception {
        TestDatabase database = new TestDatabase(url);
        database.createTable();
        try (Client client = Client.of(database)) {
            return client.check().findings().stream().anyMatch(finding -> finding.contains("not utf8mb4"));
        }
    }

    abstract static class ConnectorJ {

        abstract String url();

        @ParameterizedTest
        @CsvSource({
            "'', false",
            "&characterEncoding=utf8, false",
            "&characterEncoding=UTF-8, false",
            "&useUnicode=true&characterEncoding=UTF8&connectionCollation=utf8mb4_unicode_ci, false",
            "&characterEncoding=ISO-8859-1, true",
            "&characterEncoding=GBK, true"
        })
        void connectionThatIsNotInUtf8mb4IsReported(String options, boolean isReported) throws Exception {
            assertThat(isReported(url() + options)).isEqualTo(isReported);
        }
    }

    @Nested
    class OnMySql extends ConnectorJ {

        @RegisterExtension
        static final MySqlServerExtension mySql = MySqlServerExtension.own();

        @Override
        String url() {
            return mySql.url();
        }
    }

    @Nested
    class OnMariaDb extends ConnectorJ {

        @RegisterExtension
        static final MariaDbServerExtension mariaDb = MariaDbServerExtension.own();

        @Override
        String url() {
            return mariaDb.url().replace("jdbc:mariadb:", "jdbc:mysql:");
        }

        @Test
        void initSqlOfItsOwnDriverIsReported() throws Exception {
            assertThat(isReported(mariaDb.url())).isFalse();
            assertThat(isReported(mariaDb.url() + "&initSql=set names utf8")).isTrue();
        }
    }

    @Nested
    class OnPostgres {

        @RegisterExtension
        static final PostgresServerExtension postgres = PostgresServerExtension.own();

        @Test
        void nameThatLatin1LacksFailsItsOwnCallAndCostsNoConnection() throws Exception {
            new TestDatabase(postgres.url()).execute("create database latin encoding 'LATIN1' template template0");
            TestDatabase database = new TestDatabase(postgres.url().replace("/postgres?", "/latin?"));
            database.createTable();
            AtomicInteger logins = new AtomicInteger();
            DataSource counted = Intercepted.of(
                    DataSource.class,
                    database,
                    method -> !method.equals("getConnection") || logins.incrementAndGet() > 0);
            try (JdbcLockBackend backend = new JdbcLockBackend(counted, "test", TestDatabase.TABLE, null, 1);
                    LockEngine locks = LockEngine.builder(backend).build()) {
                assertThatThrownBy(() -> locks.acquire(LockRequest.of("user:张三").waitTime(Duration.ZERO)))
                        .hasMessageContaining("LATIN1");
                locks.acquire(LockRequest.of("user:José")).close();

                // The engine would repeat a release that fails for ten minutes.
                assertThat(backend.release(Client.claim("user:张三"), Duration.ZERO))
                        .succeedsWithin(Duration.ofSeconds(10));
                assertThat(logins).hasValue(1);
            }
        }
    }
}
