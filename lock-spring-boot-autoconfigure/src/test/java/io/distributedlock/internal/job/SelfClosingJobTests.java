package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockInfo;
import io.distributedlock.LockLostException;
import io.distributedlock.annotation.OnLoss;
import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.job.JobRecord.Outcome;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.support.ForwardingLockBackend;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.SimpleApplicationEventMulticaster;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Mono;

/** A job that closes its own context has ended its run. Otherwise each start would resume it, and close again. */
class SelfClosingJobTests extends SpringJobFixture {

    private final InMemoryLockBackend store = new InMemoryLockBackend();

    /** Unlike the in-memory backend, a real one cannot write once it is closed. */
    private static final class Connection extends ForwardingLockBackend {

        private final LockBackend store;
        private volatile boolean isClosed;

        Connection(LockBackend store) {
            this.store = store;
        }

        @Override
        protected LockBackend delegate() {
            return store;
        }

        @Override
        public CompletableFuture<Boolean> leaveNote(String name, long token, String text) {
            return isClosed
                    ? CompletableFuture.failedFuture(new IOException("the connection is closed"))
                    : super.leaveNote(name, token, text);
        }

        @Override
        public void close() {
            isClosed = true;
            super.close();
        }
    }

    abstract static class Closing extends Recording {

        @Autowired
        protected ConfigurableApplicationContext context;

        protected void close() {
            context.close();
            seen.all.add("closed");
        }
    }

    static class Closes extends Closing {

        @Scheduled(cron = "0 0 * * * *")
        @ScheduledLock(name = "job", takeOver = true, minHoldTime = "0")
        public void run() {
            close();
        }
    }

    static class ExitsWithoutTakeOver extends Closing {

        @Scheduled(cron = "0 0 * * * *")
        @ScheduledLock("job")
        public void run() {
            seen.all.add(SpringApplication.exit(context));
        }
    }

    static class ClosesInAStream extends Closing {

        @Scheduled(cron = "0 0 * * * *")
        @ScheduledLock(name = "job", takeOver = true)
        public Mono<Void> run() {
            return Mono.fromRunnable(this::close);
        }
    }

    @EnableTransactionManagement
    static class ClosesBeforeItsCommit extends Closing {

        @Transactional
        @Scheduled(cron = "0 0 * * * *")
        @ScheduledLock(name = "job", takeOver = true)
        public void run() {
            close();
        }
    }

    static class IsInterrupted extends Closing {

        @Scheduled(cron = "0 0 * * * *")
        @ScheduledLock(name = "job", takeOver = true)
        public void run() {
            CompletableFuture.runAsync(this::close, new SimpleAsyncTaskExecutor())
                    .join();
        }
    }

    private ApplicationContextRunner instance(Class<?> job) {
        return application(job).withBean(LockBackend.class, () -> new Connection(store.anotherClient()));
    }

    private Optional<Outcome> outcome(Class<?> job) {
        try (LockEngine reader = LockEngine.builder(store.anotherClient()).build()) {
            return reader.note(JobNote.nameOf("job", job.getName() + ".run()"), 0)
                    .map(note -> JobNote.parse(note.text()).outcome());
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Closes.class, ExitsWithoutTakeOver.class, ClosesInAStream.class})
    void runIsDone(Class<?> job) {
        instance(job).run(application -> {
            fireAt(DUE, application);
            await().atMost(Duration.ofSeconds(30)).until(() -> !seen.all.isEmpty());
        });

        assertThat(outcome(job)).contains(Outcome.DONE);
    }

    @Test
    void nextInstanceDoesNotRepeatTheRunEvenIfEventsAreAsynchronous() {
        SimpleApplicationEventMulticaster events = new SimpleApplicationEventMulticaster();
        for (int start = 0; start < 2; start++) {
            events.setTaskExecutor(null);
            events.removeAllListeners();
            instance(Closes.class)
                    .withBean("applicationEventMulticaster", SimpleApplicationEventMulticaster.class, () -> events)
                    .run(application -> {
                        events.setTaskExecutor(_ -> {});
                        fireAt(DUE, application);
                    });
        }

        assertThat(seen.all).containsExactly("closed");
        assertThat(outcome(Closes.class)).contains(Outcome.DONE);
    }

    @Test
    void runWhoseTransactionRollsBackHasFailed() {
        instance(ClosesBeforeItsCommit.class)
                .withBean(
                        DataSourceTransactionManager.class,
                        () -> new DataSourceTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")))
                .run(application ->
                        assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> fireAt(DUE, application)));

        assertThat(outcome(ClosesBeforeItsCommit.class)).contains(Outcome.FAILED);
    }

    @Test
    void runThatAnotherThreadInterruptsStaysOpen() {
        instance(IsInterrupted.class)
                .withPropertyValues("lock.shutdown-timeout=0")
                .run(application ->
                        assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> fireAt(DUE, application)));

        assertThat(outcome(IsInterrupted.class)).isEmpty();
        LockInfo.Note start = store.note(RunStart.nameOf("job", IsInterrupted.class.getName() + ".run()"), 0)
                .join()
                .orElseThrow();
        assertThat(RunStart.parse(start.text()).attempts()).isZero();
    }

    static class EndlessStream extends Recording {
        @Scheduled(cron = "0 0 * * * *")
        @ScheduledLock(name = "job", takeOver = true, minHoldTime = "0", onLoss = OnLoss.INTERRUPT)
        public Mono<Void> run() {
            seen.all.add("started");
            return Mono.never();
        }
    }

    @Test
    void streamThatAShutdownInterruptsIsResumedByTheNextInstance() {
        ApplicationContextRunner instance =
                instance(EndlessStream.class).withPropertyValues("lock.shutdown-timeout=0", "lock.lease-time=3s");
        instance.run(application -> {
            fireAt(DUE, application);
            await().until(() -> !seen.all.isEmpty());
        });
        assertThat(outcome(EndlessStream.class)).isEmpty();

        instance.run(_ -> {
            scheduler.runNext();
            await().untilAsserted(() -> assertThat(seen.all).hasSize(2));
        });
    }
}
