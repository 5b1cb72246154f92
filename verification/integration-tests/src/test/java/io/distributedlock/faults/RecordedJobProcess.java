package io.distributedlock.faults;

import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.autoconfigure.RedisLockAutoConfiguration;
import io.distributedlock.job.DueTime;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CountDownLatch;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.concurrent.ThreadPoolTaskScheduler;

/**
 * One instance of {@link RolledOutJobRecordTests}. A line on standard input makes its next run hang. Uses only the
 * released API.
 */
@SuppressWarnings("SystemOut") // the test reads the output
final class RecordedJobProcess {

    private static volatile boolean hangs;

    private RecordedJobProcess() {}

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        AopAutoConfiguration.class,
        LockAutoConfiguration.class,
        PropertyPlaceholderAutoConfiguration.class,
        RedisLockAutoConfiguration.class
    })
    @EnableScheduling
    @Import(Job.class)
    static class Application {

        /** With {@code --late=true}, fires 700 ms after the other instance, which therefore gets the lock first. */
        @Bean
        ThreadPoolTaskScheduler taskScheduler(@Value("${late:false}") boolean late) {
            ThreadPoolTaskScheduler scheduler = new ThreadPoolTaskScheduler();
            scheduler.setClock(Clock.offset(Clock.systemUTC(), Duration.ofMillis(late ? -700 : 0)));
            return scheduler;
        }
    }

    static class Job {

        /** Without a minHoldTime, only the record keeps the other instance from repeating a run. */
        @Scheduled(cron = "*/2 * * * * *")
        @ScheduledLock(name = "job", minHoldTime = "0", takeOver = true)
        public void run() throws InterruptedException {
            Instant due = DueTime.current().orElseThrow();
            if (hangs) {
                System.out.println("HANGS " + due);
                new CountDownLatch(1).await();
            }
            System.out.println("DONE " + due);
        }
    }

    public static void main(String[] arguments) throws IOException {
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.run(arguments);
        System.out.println("READY");
        hangs = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine() != null;
    }
}
