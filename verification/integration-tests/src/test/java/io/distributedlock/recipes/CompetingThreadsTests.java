package io.distributedlock.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.autoconfigure.InMemoryLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

/** A newcomer's first test, with the settings at the top of docs/testing.md. */
class CompetingThreadsTests {

    private static final int THREADS = 100;

    static class Coupons {

        private int left = THREADS;

        @DistributedLock("coupons")
        public void take() {
            int seen = left;
            LockSupport.parkNanos(1_000_000); // without a lock, updates would be lost here
            left = seen - 1;
        }

        public int left() {
            return left;
        }
    }

    @Test
    void eachThreadGetsACoupon() throws IOException {
        String page = Files.readString(Path.of("../../docs/testing.md"));
        String[] settings = page.split("```(properties)?", 3)[1].strip().split("\\R");
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        CyclicBarrier start = new CyclicBarrier(THREADS);
        try {
            new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(InMemoryLockAutoConfiguration.class, LockAutoConfiguration.class))
                    .withPropertyValues(settings)
                    .withBean(Coupons.class)
                    .run(context -> {
                        Coupons coupons = context.getBean(Coupons.class);
                        Callable<Boolean> take = () -> {
                            start.await();
                            coupons.take();
                            return true;
                        };

                        threads.invokeAll(Collections.nCopies(THREADS, take));

                        assertThat(coupons.left()).isZero();
                    });
        } finally {
            threads.shutdownNow();
        }
    }
}
