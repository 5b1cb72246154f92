package io.distributedlock.faults;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.annotation.LockClient;
import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.autoconfigure.FencingJdbcAutoConfiguration;
import io.distributedlock.autoconfigure.JdbcLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.autoconfigure.RedisLockAutoConfiguration;
import io.distributedlock.autoconfigure.ZooKeeperLockAutoConfiguration;
import io.distributedlock.fencing.Fence;
import io.distributedlock.job.DueTime;
import io.distributedlock.recipes.guide.PagedImport;
import java.sql.Timestamp;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import javax.sql.DataSource;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.autoconfigure.task.TaskSchedulingAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.task.ThreadPoolTaskSchedulerCustomizer;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.core.annotation.Order;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * One instance of {@link AbstractJobStormTests}, whose scheduler has its own clock. Its job is the guide's
 * {@link PagedImport}. It prints {@code READY}, {@code CALL}, {@code RUN} and {@code END} with the real time, and
 * {@code LOST} if a run loses its lock.
 */
@SuppressWarnings("SystemOut") // the test reads the output
final class JobProcess {

    static final Duration PERIOD = Duration.ofSeconds(2);
    static final int PAGES = 3;
    static final String TENANT = "acme";

    private static final ThreadLocal<Call> CALL = new ThreadLocal<>();

    private JobProcess() {}

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({ // Importing only these cuts the startup time to a third.
        AopAutoConfiguration.class,
        DataSourceAutoConfiguration.class,
        DataSourceTransactionManagerAutoConfiguration.class,
        FencingJdbcAutoConfiguration.class,
        JdbcLockAutoConfiguration.class,
        JdbcTemplateAutoConfiguration.class,
        LockAutoConfiguration.class,
        PropertyPlaceholderAutoConfiguration.class,
        RedisLockAutoConfiguration.class,
        TaskSchedulingAutoConfiguration.class,
        TransactionAutoConfiguration.class,
        ZooKeeperLockAutoConfiguration.class
    })
    @EnableScheduling
    @Import({Job.class, Tenants.class, FencedPages.class, PagedImport.class})
    static class Application {

        @Bean
        Clock clock(@Value("${clock.offset}") Duration offset) {
            return Clock.offset(Clock.systemUTC(), offset);
        }

        @Bean
        ThreadPoolTaskSchedulerCustomizer schedulerFollows(Clock clock) {
            return scheduler -> scheduler.setClock(clock);
        }

        /**
         * A separate data source for locks, so that their connections can be cut without affecting the data
         * connections.
         */
        @Bean(defaultCandidate = false)
        @LockClient
        @ConditionalOnProperty("locks.url")
        DataSource locksOnly(@Value("${locks.url}") String url) {
            return new DriverManagerDataSource(url);
        }
    }

    private record Call(String tenant, long began) {}

    /** Advice outside the lock. A takeover must pass through it like any other run. */
    @Aspect
    @Order(1)
    static class Tenants {

        @Around("@annotation(scheduled)")
        Object withTenant(ProceedingJoinPoint job, Scheduled scheduled) throws Throwable {
            long began = System.currentTimeMillis();
            System.out.println("CALL " + began);
            CALL.set(new Call(TENANT, began));
            try {
                return job.proceed();
            } finally {
                CALL.remove();
                System.out.println("END " + began + " " + System.currentTimeMillis());
            }
        }
    }

    static class Job {

        private final LockManager locks;
        private final PagedImport pages;

        Job(LockManager locks, PagedImport pages) {
            this.locks = locks;
            this.pages = pages;
        }

        @Scheduled(cron = "*/2 * * * * *", zone = "UTC")
        @ScheduledLock(name = "import", takeOver = true)
        public void run() {
            long began = call().began();
            Lease lease = locks.current("import").orElseThrow();
            lease.lost().thenRun(() -> System.out.println("LOST " + began));
            System.out.println("RUN " + began + " " + DueTime.current().orElseThrow() + " " + lease.fencingToken());
            pages.load();
        }
    }

    private static Call call() {
        return Objects.requireNonNullElseGet(CALL.get(), () -> new Call("none", System.currentTimeMillis()));
    }

    record FencedPages(LockManager locks, Fence fence, JdbcTemplate jdbc) implements PagedImport.Pages {

        @Override
        public int count() {
            return PAGES;
        }

        /** Records the database's transaction start time, which precedes entering the fence. */
        @Override
        public void load(Instant due, int page) {
            fence.enter("import", locks.current("import").orElseThrow());
            work();
            jdbc.update(
                    "insert into page values (?, ?, ?, ?, transaction_timestamp(), clock_timestamp())",
                    Timestamp.from(due),
                    page,
                    call().tenant(),
                    call().began());
            // Slows the commit down, so that faults also occur between the checkpoint and the commit.
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void beforeCommit(boolean readOnly) {
                    work();
                }
            });
        }

        private static void work() {
            LockSupport.parkNanos(
                    TimeUnit.MILLISECONDS.toNanos(ThreadLocalRandom.current().nextInt(10, 60)));
        }
    }

    public static void main(String[] arguments) {
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.run(arguments);
        System.out.println("READY " + System.currentTimeMillis());
    }
}
