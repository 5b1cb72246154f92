package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import java.util.UUID;
import javax.sql.DataSource;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.core.io.ClassPathResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;

class TableInitializerTests {

    private final String url = "jdbc:h2:mem:" + UUID.randomUUID();

    /**
     * Keeps the database alive: H2 drops it with its last connection, and closes connections that are no longer
     * referenced.
     */
    @AutoClose("destroy")
    private final SingleConnectionDataSource administrator = new SingleConnectionDataSource(url, "sa", "", true);

    private final ApplicationContextRunner application = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DataSourceAutoConfiguration.class, JdbcLockAutoConfiguration.class, LockAutoConfiguration.class))
            .withPropertyValues("lock.backend=jdbc", "lock.namespace=shop");

    private static void lock(ApplicationContext context) {
        context.getBean(LockManager.class).acquire(LockRequest.of("order")).close();
    }

    /** The pool connects only after the table was created, and any lock connection may be closed. */
    @ParameterizedTest
    @ValueSource(strings = {"embedded", "always"})
    void databaseInMemoryLastsAsLongAsTheApplication(String mode) {
        for (int start = 1; start <= 2; start++) {
            application
                    .withPropertyValues("spring.datasource.url=" + url, "lock.jdbc.initialize-schema=" + mode)
                    .run(context -> {
                        lock(context);
                        // Fails if the database from the previous start still exists.
                        new JdbcTemplate(context.getBean(DataSource.class)).execute("create table orders (id int)");
                    });
        }
    }

    @Test
    void connectionPrivateDatabaseIsRefused() {
        application
                .withPropertyValues("spring.datasource.url=jdbc:h2:mem:")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("each connection gets a separate database")
                        .hasStackTraceContaining("jdbc:h2:mem:shop"));
    }

    /** An administrator creates tables, and the application may only use them. */
    @Test
    void userWhoMayNotCreateTheTableCanUseIt() {
        JdbcTemplate jdbc = new JdbcTemplate(administrator);
        jdbc.execute("create user shop password 'shop'");
        ApplicationContextRunner shop = application.withPropertyValues(
                "spring.datasource.url=" + url,
                "spring.datasource.username=shop",
                "spring.datasource.password=shop",
                "lock.jdbc.initialize-schema=always");

        shop.run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining(
                        "Could not create table 'distributed_lock' (lock.jdbc.initialize-schema=always):"
                                + " Not enough rights")
                .hasStackTraceContaining("io/distributedlock/jdbc/schema-*.sql")
                .hasStackTraceContaining("set lock.jdbc.initialize-schema=never"));

        new ResourceDatabasePopulator(new ClassPathResource("io/distributedlock/jdbc/schema-h2.sql"))
                .execute(administrator);
        jdbc.execute("grant select, insert, update, delete on distributed_lock to shop");
        shop.run(TableInitializerTests::lock);
        shop.withPropertyValues("lock.jdbc.initialize-schema=never").run(TableInitializerTests::lock);
    }

    @Test
    @Tag("timing")
    void wrongPasswordIsNotMistakenForAMissingPrivilege() {
        new JdbcTemplate(administrator).execute("create user shop password 'shop'");

        application
                .withPropertyValues(
                        "spring.datasource.url=" + url,
                        "spring.datasource.username=shop",
                        "spring.datasource.password=wrong",
                        "lock.jdbc.initialize-schema=always")
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("Correct the address, user and password of the database"));
    }
}
