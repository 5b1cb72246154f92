package io.distributedlock.internal;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class CallbackExecutorTests {

    private final AtomicInteger started = new AtomicInteger();
    private volatile boolean outOfThreads;
    private final CallbackExecutor executor = new CallbackExecutor(callback -> {
        if (outOfThreads) {
            throw new OutOfMemoryError("planted: unable to create native thread");
        }
        started.incrementAndGet();
        Thread thread = new Thread(callback, "callback");
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((_, _) -> {});
        return thread;
    });

    @AfterEach
    void stop() {
        executor.stop();
    }

    @Test
    void thousandsOfShortCallbacksNeedFewThreads() throws InterruptedException {
        CountDownLatch run = new CountDownLatch(10_000);
        for (int i = 0; i < 10_000; i++) {
            executor.execute(run::countDown);
        }
        assertThat(run.await(30, SECONDS)).isTrue();
        assertThat(started.get()).isLessThan(100);
    }

    @Test
    void eachBlockedCallbackHasAThread() throws InterruptedException {
        CountDownLatch all = new CountDownLatch(500);
        for (int i = 0; i < 500; i++) {
            executor.execute(() -> {
                all.countDown();
                awaitZero(all);
            });
        }
        assertThat(all.await(30, SECONDS)).isTrue();
    }

    @Test
    void callbacksRunAfterOneThatThrows() throws InterruptedException {
        CountDownLatch run = new CountDownLatch(1);
        executor.execute(() -> {
            throw new AssertionError("planted");
        });
        executor.execute(run::countDown);
        assertThat(run.await(30, SECONDS)).isTrue();
    }

    @Test
    void callbacksRunWhenTheSystemAllowsNoFurtherThread() throws InterruptedException {
        CountDownLatch mayProceed = new CountDownLatch(1);
        CountDownLatch isRunning = new CountDownLatch(1);
        CountDownLatch run = new CountDownLatch(3);
        executor.execute(() -> {
            isRunning.countDown();
            awaitZero(mayProceed);
            Thread.currentThread().interrupt(); // must not affect later callbacks
        });
        assertThat(isRunning.await(30, SECONDS)).isTrue();
        outOfThreads = true;
        for (int i = 0; i < 3; i++) {
            executor.execute(() -> {
                if (!Thread.currentThread().isInterrupted()) {
                    run.countDown();
                }
            });
        }
        mayProceed.countDown();
        assertThat(run.await(30, SECONDS)).isTrue();
        assertThat(started).hasValue(1);
    }

    @Test
    void callbacksRunAfterStop() throws InterruptedException {
        CountDownLatch run = new CountDownLatch(1);
        executor.stop();
        executor.execute(run::countDown);
        assertThat(run.await(30, SECONDS)).isTrue();
    }

    private static void awaitZero(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
