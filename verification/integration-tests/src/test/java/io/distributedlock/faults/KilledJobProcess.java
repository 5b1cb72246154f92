package io.distributedlock.faults;

import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.autoconfigure.RedisLockAutoConfiguration;
import io.distributedlock.job.DueTime;
import java.util.concurrent.CountDownLatch;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/** One instance of {@link KilledJobTests}. With {@code --hangs=true}, its first run never ends. */
@SuppressWarnings("SystemOut") // the test reads the output
final class KilledJobProcess {

    private KilledJobProcess() {}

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

        private final boolean hangs;

        Job(@Value("${hangs}") boolean hangs) {
            this.hangs = hangs;
        }

        @Scheduled(fixedRateString = "30s")
        @ScheduledLock("job")
        public void run() throws InterruptedException {
            System.out.println("RUN " + DueTime.current().orElseThrow());
            new CountDownLatch(hangs ? 1 : 0).await();
        }
    }

    public static void main(String[] arguments) {
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.run(arguments);
    }
}
