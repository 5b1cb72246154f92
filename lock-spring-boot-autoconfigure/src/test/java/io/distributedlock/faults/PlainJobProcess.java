package io.distributedlock.faults;

import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.autoconfigure.RedisLockAutoConfiguration;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** One instance of {@link RolledOutJobTests}. Uses only API that every version of the library has. */
@SuppressWarnings("SystemOut") // the test reads the output
final class PlainJobProcess {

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

        /** A JVM that has just started on a busy machine may be more than a second late. */
        @Scheduled(cron = "*/4 * * * * *")
        @ScheduledLock(name = "job", minHoldTime = "3s")
        public void run() {
            System.out.println("RUN " + System.currentTimeMillis() / 4_000);
        }
    }

    public static void main(String[] arguments) {
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.run(arguments);
        System.out.println("READY");
    }
}
