package io.distributedlock.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.autoconfigure.JdbcLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import javax.sql.DataSource;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import net.javacrumbs.shedlock.spring.annotation.SchedulerLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.scheduling.annotation.Scheduled;

/** Releases of one application: with ShedLock, with both libraries, and without ShedLock. */
@Tag("integrations")
class ShedLockMigrationTests {

    interface Jobs {
        void sendInvoices();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableSchedulerLock(defaultLockAtMostFor = "2h", proxyTargetClass = true)
    static class ShedLock {
        @Bean
        LockProvider lockProvider(DataSource dataSource) {
            return new JdbcTemplateLockProvider(dataSource);
        }
    }

    @Import(ShedLock.class)
    static class Before implements Jobs {
        private final Invoices invoices;

        Before(Invoices invoices) {
            this.invoices = invoices;
        }

        @Override
        @Scheduled(cron = "0 0 2 * * *")
        @SchedulerLock(name = "invoices", lockAtLeastFor = "1m")
        public void sendInvoices() {
            invoices.send();
        }
    }

    @Import(ShedLock.class)
    static class Both implements Jobs {
        private final Invoices invoices;

        Both(Invoices invoices) {
            this.invoices = invoices;
        }

        @Override
        @Scheduled(cron = "0 0 2 * * *")
        @SchedulerLock(name = "invoices", lockAtMostFor = "2h", lockAtLeastFor = "1m")
        @ScheduledLock(name = "invoices", minHoldTime = "1m")
        public void sendInvoices() {
            invoices.send();
        }
    }

    static class After implements Jobs {
        private final Invoices invoices;

        After(Invoices invoices) {
            this.invoices = invoices;
        }

        @Override
        @Scheduled(cron = "0 0 2 * * *")
        @ScheduledLock(name = "invoices", minHoldTime = "1m")
        public void sendInvoices() {
            invoices.send();
        }
    }

    /** Replaces ShedLock's {@code LockingTaskExecutor}. */
    record InCode(LockManager locks, Invoices invoices) implements Jobs {

        @Override
        public void sendInvoices() {
            LockRequest request = LockRequest.of("invoices")
                    .waitTime(Duration.ZERO)
                    .maxHoldTime(Duration.ofHours(2))
                    .minHoldTime(Duration.ofMinutes(1));
            Optional<Lease> acquired = locks.tryAcquire(request);
            if (acquired.isPresent()) {
                try {
                    invoices.send();
                } finally {
                    acquired.get().close();
                }
            }
        }
    }

    private final Invoices invoices = new Invoices();

    private final ApplicationContextRunner database = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    AopAutoConfiguration.class,
                    DataSourceAutoConfiguration.class,
                    JdbcTemplateAutoConfiguration.class,
                    JdbcLockAutoConfiguration.class,
                    LockAutoConfiguration.class))
            .withPropertyValues(
                    "lock.backend=jdbc",
                    "spring.application.name=shop",
                    "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1")
            .withBean(Invoices.class, () -> invoices);

    private void run(Class<? extends Jobs> release) {
        database.withUserConfiguration(release)
                .run(context -> context.getBean(Jobs.class).sendInvoices());
    }

    private void createShedLockTable() {
        database.run(context -> context.getBean(JdbcTemplate.class)
                .execute("create table shedlock (name varchar(64) primary key, lock_until timestamp(3) not null,"
                        + " locked_at timestamp(3) not null, locked_by varchar(255) not null)"));
    }

    @ParameterizedTest
    @CsvSource({"Before, Both, 1", "Both, Before, 1", "Both, After, 1", "After, Both, 1", "Before, After, 2"})
    void releasesThatShareALibraryExcludeEachOther(String first, String second, int runs) throws Exception {
        createShedLockTable();
        run(release(first));
        run(release(second));
        assertThat(invoices.sent()).isEqualTo(runs);
    }

    private static Class<? extends Jobs> release(String name) throws ClassNotFoundException {
        return Class.forName(ShedLockMigrationTests.class.getName() + "$" + name)
                .asSubclass(Jobs.class);
    }

    @Test
    void shedLockTableIsNotNeededAfterwards() {
        run(After.class);
        run(After.class);
        assertThat(invoices.sent()).isEqualTo(1);
    }

    @Test
    void lockInCodeSkipsLikeTheLockingTaskExecutor() {
        database.withUserConfiguration(InCode.class).run(context -> {
            context.getBean(Jobs.class).sendInvoices();
            context.getBean(Jobs.class).sendInvoices();
        });
        assertThat(invoices.sent()).isEqualTo(1);
    }
}
