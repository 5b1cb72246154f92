package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

/** Applications set {@code IGNORECASE=TRUE} to make H2 resemble MySQL. */
class H2IgnoreCaseTests {

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID() + ";IGNORECASE=TRUE;MODE=";

    @ParameterizedTest
    @ValueSource(strings = {"REGULAR", "MySQL"})
    void namesThatDifferInCaseAreTwoLocks(String mode) {
        new ApplicationContextRunner()
                .withConfiguration(AutoConfigurations.of(
                        DataSourceAutoConfiguration.class,
                        JdbcLockAutoConfiguration.class,
                        LockAutoConfiguration.class))
                .withPropertyValues("lock.backend=jdbc", "lock.namespace=shop", "spring.datasource.url=" + url + mode)
                .run(context -> {
                    LockManager locks = context.getBean(LockManager.class);
                    locks.acquire(LockRequest.of("order:abc")).close();
                    try (Lease upper = locks.acquire(LockRequest.of("order:ABC"))) {
                        assertThat(new JdbcTemplate(context.getBean(DataSource.class))
                                        .queryForList("select name from distributed_lock", String.class))
                                .contains("shop:order:abc", "shop:" + upper.name());
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"REGULAR", "MySQL", "MariaDB", "PostgreSQL", "Oracle", "MSSQLServer", "DB2", "STRICT"})
    void resourcesThatDifferInCaseOrTrailingSpacesHaveSeparateMarks(String mode) {
        try (SingleConnectionDataSource database = new SingleConnectionDataSource(url + mode, true)) {
            new ResourceDatabasePopulator(new ClassPathResource("io/distributedlock/fencing/jdbc/schema-h2.sql"))
                    .execute(database);
            JdbcTemplate jdbc = new JdbcTemplate(database);
            for (String resource : new String[] {"order:abc", "order:ABC", "order:abc "}) {
                jdbc.update("insert into lock_fence values (?, 1, 'holder', current_timestamp)", resource);
            }

            assertThat(jdbc.update("update lock_fence set token = 2 where resource = ?", "order:abc"))
                    .isOne();
        }
    }
}
