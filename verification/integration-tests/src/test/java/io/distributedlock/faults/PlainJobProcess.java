package io.distributedlock.faults;

import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.autoconfigure.RedisLockAutoConfiguration;
import io.distributedlock.job.DueTime;
import java.time.Instant;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** One instance of {@link RolledOutJobTests}. Uses only API that the released version has. */
@SuppressWarnings("SystemOut") // the test reads the output
final class PlainJobProcess {

    private static final int MIN_HOLD_SECONDS = 3;

    private PlainJobProcess() {}

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        AopAutoConfiguration.class,
        LockAutoConfiguration.class,
        PropertyPlaceholderAutoConfiguration.class,
        RedisLockAutoConfiguration.class
    })
    @EnableScheduling
    @Import(Job.class)
    static class Application {}

    static class Job {

        /** A run that starts after the minimum hold time may repeat a due time, as the guide says. */
        @Scheduled(cron = "*/4 * * * * *")
        @ScheduledLock(name = "job", minHoldTime = MIN_HOLD_SECONDS + "s")
        public void run() {
            Instant due = DueTime.current().orElseThrow();
            boolean isLate = !Instant.now().isBefore(due.plusSeconds(MIN_HOLD_SECONDS));
            System.out.println((isLate ? "LATE " : "RUN ") + due);
        }
    }

    public static void main(String[] arguments) {
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.run(arguments);
        System.out.println("READY");
    }
}
