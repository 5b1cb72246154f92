package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnContention;
import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.engine.LockEngine;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;
import org.springframework.context.ApplicationContext;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ReactiveTypeDescriptor;
import org.springframework.core.annotation.Order;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import reactor.core.publisher.Mono;

/** Jobs without takeOver that have several locks, several schedules, or a lock that they share. */
class PlainJobVariantTests extends TwoInstancesFixture {

    private static JobTask taskOf(ApplicationContext application) {
        return application
                .getBean(JobProcessor.class)
                .jobs()
                .findFirst()
                .orElseThrow()
                .task();
    }

    @Aspect
    @Order(1)
    static class ForEachTenant {
        @Around("@annotation(io.distributedlock.annotation.ScheduledLock)")
        public void around(ProceedingJoinPoint call) throws Throwable {
            for (String tenant : List.of("a", "b", "c")) {
                try (var _ = MDC.putCloseable("tenant", tenant)) {
                    call.proceed();
                }
            }
        }
    }

    static class Tenant {
        public String id() {
            return MDC.get("tenant");
        }
    }

    static class Billing extends Recording {
        @Scheduled(cron = "0 0 2 * * *", zone = "UTC")
        @ScheduledLock("bill:#{@tenant.id()}")
        public void run() {
            seen.all.add(MDC.get("tenant"));
        }
    }

    @Test
    void eachTenantRunsOnceWhenTheirClaimsAreGrantedAfterAnOutage() {
        application(Billing.class, ForEachTenant.class)
                .withBean("tenant", Tenant.class)
                .run(application -> {
                    scheduler.now = DUE.plusSeconds(10);
                    LockEngine locks = application.getBean(LockEngine.class);
                    for (String tenant : List.of("b", "a", "c")) {
                        List.of("bill:a", "bill:b", "bill:c")
                                .forEach(locks::forceRelease); // as if the minHoldTime had passed
                        LockRequest lock = LockRequest.of("bill:" + tenant).waitTime(Duration.ZERO);
                        taskOf(application).takeOver(Due.at(DUE), lock, locks.startCall(List.of(lock)));
                    }

                    assertThat(seen.all).containsExactly("a", "b", "c");
                });
    }

    @Test
    void firingThatFindsItsSecondLockTakenLeavesTheRunToAnother() {
        instance(PlainAnnotationTests.TwoLocks.class)
                .run(first -> instance(PlainAnnotationTests.TwoLocks.class).run(second -> {
                    try (var _ = Locking.anotherHolderOf("other", first.getBean(LockManager.class))) {
                        fireAt(DUE, first);
                    }
                    assertThat(seen.all).isEmpty();

                    fireAt(DUE.plusSeconds(5), second);

                    assertThat(seen.all).containsExactly(DUE);
                    assertThat(Locking.isFree("other", first.getBean(LockManager.class)))
                            .as("within the minHoldTime")
                            .isFalse();
                }));
    }

    static class FrequentBilling extends Recording {
        @Scheduled(fixedRateString = "1h")
        @ScheduledLock("bill:#{@tenant.id()}")
        public void run() {
            seen.all.add(MDC.get("tenant"));
        }
    }

    @Test
    void eachTenantRunsInTheFiringAfterALateOne() {
        application(FrequentBilling.class, ForEachTenant.class)
                .withBean("tenant", Tenant.class)
                .run(application -> {
                    for (int minute : new int[] {20, 60}) {
                        List.of("bill:a", "bill:b", "bill:c")
                                .forEach(application.getBean(LockEngine.class)::forceRelease);
                        taskOf(application).timetable().planAfter(Duration.ZERO);
                        fireAt(DUE.plus(Duration.ofMinutes(minute)), application);
                    }

                    assertThat(seen.all).containsExactly("a", "b", "c", "a", "b", "c");
                });
    }

    static class WithFallback extends Recording {
        @Scheduled(cron = "0 0 2 * * *", zone = "UTC")
        @DistributedLock(
                name = {"job", "other"},
                waitTime = "0",
                minHoldTime = "1s",
                onContention = OnContention.FALLBACK,
                fallback = "instead")
        public Mono<Void> run() {
            return Mono.empty();
        }

        public Mono<Void> instead() {
            return Mono.fromRunnable(() -> seen.all.add("fallback"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"job", "other"})
    void fallbackOfAStreamIsSubscribed(String taken) {
        application(WithFallback.class).run(application -> {
            try (var _ = Locking.anotherHolderOf(taken, application.getBean(LockManager.class))) {
                fireAt(DUE, application);

                await().untilAsserted(() -> assertThat(seen.all).containsExactly("fallback"));
            }
        });
    }

    /** A reactive type whose empty value never completes, as that of Mutiny's {@code Uni} in Spring 6. */
    record Pending(Mono<?> work) {}

    static class ReturningPending extends Recording {
        @Scheduled(fixedDelayString = "1h")
        @ScheduledLock("job")
        public Pending run() {
            return new Pending(Mono.fromRunnable(() -> seen.all.add("run")));
        }
    }

    @Test
    void skipDoesNotWaitForTheEmptyValueOfAReactiveType() {
        ReactiveAdapterRegistry.getSharedInstance()
                .registerReactiveType(
                        ReactiveTypeDescriptor.singleOptionalValue(Pending.class, () -> new Pending(Mono.never())),
                        pending -> ((Pending) pending).work(),
                        stream -> new Pending(Mono.from(stream)));
        application(ReturningPending.class).run(application -> {
            try (var _ = Locking.anotherHolderOf("job", application.getBean(LockManager.class))) {
                assertThat(CompletableFuture.runAsync(() -> fireAt(DUE, application)))
                        .succeedsWithin(Duration.ofSeconds(30));
            }
            assertThat(seen.all).isEmpty();
        });
    }

    static class WaitingForEachOther {
        @Scheduled(cron = "0 0 2 * * *")
        @DistributedLock(name = "stock", waitTime = "1m", onContention = OnContention.SKIP, minHoldTime = "1s")
        public void count() {}

        @Scheduled(cron = "0 0 2 * * *")
        @DistributedLock(name = "stock", waitTime = "1m", onContention = OnContention.SKIP, minHoldTime = "1s")
        public void order() {}
    }

    @Test
    void jobsThatWaitForEachOtherMayShareALockAndSchedule() {
        application(WaitingForEachOther.class)
                .run(context -> assertThat(context).hasNotFailed());
    }

    static class Later extends Recording {
        @Scheduled(fixedRateString = "24h", initialDelayString = "1h")
        @ScheduledLock("job")
        public void run() {
            seen.all.add("run");
        }
    }

    @Test
    void cancelledJobIsNotFiredAtTheEndOfItsPeriod() {
        Locking.application(Later.class, ScheduledJobTests.Scheduling.class)
                .withBean(Seen.class, () -> seen)
                .run(application -> {
                    JobTask task = taskOf(application);
                    task.fire(Due.at(task.now()));
                    assertThat(seen.all).hasSize(1);
                    application
                            .getBean(ScheduledTaskHolder.class)
                            .getScheduledTasks()
                            .forEach(ScheduledTask::cancel);
                    ScheduledTask cancelled = application
                            .getBean(ScheduledTaskHolder.class)
                            .getScheduledTasks()
                            .iterator()
                            .next();
                    Object lastExecution = cancelled.getTask().getLastExecutionOutcome();

                    task.fire(Due.at(task.now()));

                    assertThat(cancelled.getTask().getLastExecutionOutcome()).isSameAs(lastExecution);
                });
    }

    static class TwoPhases extends Recording {
        @Scheduled(fixedRateString = "24h")
        @Scheduled(fixedRateString = "24h", initialDelayString = "12h")
        @ScheduledLock("job")
        public void run() {
            seen.all.add("run");
        }
    }

    @Test
    void schedulesThatDifferOnlyInTheirInitialDelayEachHaveARun() {
        application(TwoPhases.class).run(application -> {
            for (ScheduledTask scheduled :
                    application.getBean(ScheduledTaskHolder.class).getScheduledTasks()) {
                scheduler.now = scheduler.now.plus(Duration.ofHours(12));
                JobTask task =
                        JobRegistrar.jobTaskOf(scheduled.getTask()).findFirst().orElseThrow();
                task.timetable().planAfter(Duration.ZERO);
                task.run();
                application.getBean(LockEngine.class).forceRelease("job"); // as if its minHoldTime had passed
            }

            assertThat(seen.all).hasSize(2);
        });
    }
}
