package io.distributedlock.faults;

import io.distributedlock.annotation.DistributedLock;
import jakarta.annotation.PostConstruct;
import java.util.Arrays;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;

/**
 * An application that makes its first locked call during startup, in the phase {@code --first} and with the wait time
 * {@code --wait}. Prints {@code RAN}, or {@code FAILED} with the reason.
 */
@SuppressWarnings("SystemOut") // the test reads the output
final class StartingProcess {

    /** The startup phases in which an application may first need a lock. */
    enum First {
        POST_CONSTRUCT,
        RUNNER,
        READY,
        SCHEDULED
    }

    private StartingProcess() {}

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(
            excludeName = {
                "org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration",
                "org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration"
            })
    @EnableScheduling
    @Import({Job.class, Caller.class})
    static class Application {}

    static class Job {

        @DistributedLock(name = "job", waitTime = "${wait}")
        public void run() {
            System.out.println("RAN");
        }
    }

    static class Caller implements CommandLineRunner {

        private final Job job;
        private final First first;

        Caller(Job job, @Value("${first}") First first) {
            this.job = job;
            this.first = first;
        }

        @PostConstruct
        void constructed() {
            callAt(First.POST_CONSTRUCT);
        }

        @Override
        public void run(String... arguments) {
            callAt(First.RUNNER);
        }

        @EventListener(ApplicationReadyEvent.class)
        void ready() {
            callAt(First.READY);
        }

        @Scheduled(initialDelay = 0, fixedDelay = Long.MAX_VALUE / 1_000_000)
        void scheduled() {
            callAt(First.SCHEDULED);
        }

        private void callAt(First moment) {
            if (moment == first) {
                try {
                    job.run();
                } catch (RuntimeException e) {
                    System.out.println("FAILED " + e);
                }
            }
        }
    }

    public static void main(String[] arguments) {
        SpringApplication application = new SpringApplication(Application.class);
        application.setWebApplicationType(WebApplicationType.NONE);
        application.run(Arrays.copyOf(arguments, arguments.length));
    }
}
