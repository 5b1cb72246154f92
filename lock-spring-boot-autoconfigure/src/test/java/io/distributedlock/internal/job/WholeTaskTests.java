package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockInfo;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.job.DueTime;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.support.ForwardingLockBackend;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.aspectj.lang.annotation.Before;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.MDC;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.annotation.Order;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.TaskScheduler;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import reactor.core.publisher.Mono;

/** A takeover runs the whole task, on its own scheduler. */
@ExtendWith(OutputCaptureExtension.class)
@Isolated("captures the output of the JVM")
class WholeTaskTests extends SpringJobFixture {

    @Aspect
    @Order(1)
    static class Tenant extends Recording {

        @Around("@annotation(lock)")
        public Object around(ProceedingJoinPoint call, ScheduledLock lock) throws Throwable {
            if (seen.all.contains("maintenance")) {
                return null;
            }
            MDC.put("tenant", lock.name()[0]);
            try {
                return call.proceed();
            } finally {
                MDC.remove("tenant");
            }
        }
    }

    @Aspect
    static class Audit extends Recording {

        @Before("@annotation(io.distributedlock.annotation.ScheduledLock)")
        public void before() {
            seen.all.add("audit");
        }
    }

    static class Failing extends Recording {

        @Scheduled(cron = "0 0 * * * *", scheduler = "slow")
        @ScheduledLock(name = "job", takeOver = true)
        public void run() {
            seen.all.add(MDC.get("tenant") + " " + DueTime.current().orElseThrow());
            throw new IllegalStateException("the mail server is down");
        }
    }

    @Test
    void takeoverHasAllAdviceAndFailsOnItsOwnScheduler() {
        ManualScheduler slow = new ManualScheduler(DUE);
        application(Failing.class, Tenant.class, Audit.class)
                .withBean("slow", TaskScheduler.class, () -> slow)
                .run(application -> {
                    standBy(application);

                    assertThatIllegalStateException()
                            .isThrownBy(() -> slow.runUntil(() -> !seen.all.isEmpty()))
                            .withMessageContaining("mail server");
                    assertThat(seen.all).containsExactly("audit", "job " + DUE);
                    ScheduledTask task = application
                            .getBean(ScheduledTaskHolder.class)
                            .getScheduledTasks()
                            .iterator()
                            .next();
                    assertThat(task.getTask().getLastExecutionOutcome().throwable())
                            .hasMessageContaining("mail server");
                });
    }

    @Test
    void takeoverLogsOneLineAndAnOrdinaryRunNone(CapturedOutput output) {
        application(SpringScheduleTests.Hourly.class).run(application -> {
            fireAt(DUE.minusSeconds(3600), application);
            assertThat(output).doesNotContain("Taking over");
        });
        seen.all.clear();
        application(SpringScheduleTests.Hourly.class).run(application -> {
            standBy(application);
            scheduler.runUntil(() -> !seen.all.isEmpty());

            assertThat(output).containsOnlyOnce("Taking over").contains("Hourly.run(), due " + DUE);
        });
    }

    @Test
    void takeoverThatOuterAdviceSkipsReleasesTheLockAndWarns(CapturedOutput output) {
        application(SpringScheduleTests.Hourly.class, Tenant.class).run(application -> {
            standBy(application);
            seen.all.add("maintenance");

            scheduler.runUntil(() -> output.getAll().contains("advice outside its lock skipped"));
            assertThat(Locking.isFree("job", application.getBean(LockManager.class)))
                    .isTrue();
        });
    }

    @EnableResilientMethods
    static class Retried extends Recording {

        @Retryable(delay = 0)
        @Scheduled(cron = "0 0 * * * *")
        @ScheduledLock(name = "job", takeOver = true, minHoldTime = "0")
        public void run() {
            seen.all.add(DueTime.current().orElseThrow());
            if (seen.all.size() == 1) {
                throw new IllegalStateException("the mail server is down");
            }
        }
    }

    @Test
    void takeoverIsRetriedWithItsDueTime() {
        application(Retried.class).run(application -> {
            standBy(application);
            scheduler.now = DUE.plusSeconds(4000);
            scheduler.runUntil(() -> !seen.all.isEmpty());

            assertThat(seen.all).containsExactly(DUE, DUE);
        });
    }

    static class Reactive extends Recording {

        @Scheduled(cron = "0 0 * * * *")
        @ScheduledLock(name = "job", takeOver = true, minHoldTime = "0")
        public Mono<Void> run() {
            return Mono.fromRunnable(() -> seen.all.add("run")).then(Mono.error(new IllegalStateException("down")));
        }
    }

    @Test
    void laterFiringOfAReactiveJobIsNotARetry(CapturedOutput output) {
        application(Reactive.class).run(application -> {
            LockManager locks = application.getBean(LockManager.class);
            fireAt(DUE, application);
            await().until(() ->
                    status(application).lastRun() != null && locks.held().isEmpty());

            fireAt(DUE, application);
            await().until(() -> seen.all.size() > 1 || output.getAll().contains("is not repeated"));
            assertThat(seen.all).hasSize(1);
        });
    }

    @Test
    @Tag("timing")
    void newInstanceResumesAnInterruptedRunOnceItsStoreReplies() {
        InMemoryLockBackend store = new InMemoryLockBackend();
        try (LockEngine old = LockEngine.builder(store.anotherClient()).build()) {
            try (Lease lease = old.acquire(LockRequest.of("job"))) {
                String note = RunStart.nameOf("job", SpringScheduleTests.Hourly.class.getName() + ".run()");
                old.leaveNote(note, lease.fencingToken(), DUE + " 1 0 0 a-later-field");
            }
            AtomicBoolean isDown = new AtomicBoolean(true);
            LockBackend flaky = new ForwardingLockBackend() {
                @Override
                protected LockBackend delegate() {
                    return store;
                }

                @Override
                public CompletableFuture<Optional<LockInfo.Note>> note(String name, long reader) {
                    return name.startsWith("job") && isDown.getAndSet(false)
                            ? CompletableFuture.failedFuture(new IOException("the connection was reset"))
                            : super.note(name, reader);
                }
            };
            scheduler.now = DUE.plusSeconds(600);
            application(SpringScheduleTests.Hourly.class)
                    .withBean(LockBackend.class, () -> flaky)
                    .run(_ -> {
                        scheduler.runUntil(() -> !seen.all.isEmpty());

                        assertThat(seen.all).containsExactly(DUE);
                    });
        }
    }

    static class AlwaysLate extends Recording {

        @Scheduled(fixedRate = 10, timeUnit = TimeUnit.NANOSECONDS)
        @ScheduledLock(name = "job", takeOver = true)
        public void run() {
            seen.all.add("run");
        }
    }

    /** The timer is always behind, and catches up while the clock is frozen. */
    @Test
    void singleInstanceWithFixedRateLosesNoRun() {
        application(AlwaysLate.class).run(application -> {
            for (int i = 0; i < 20; i++) {
                fireAt(DUE, application);
            }

            assertThat(seen.all).hasSize(20);
        });
    }
}
