package io.distributedlock.internal.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnContention;
import io.distributedlock.annotation.ScheduledLock;
import io.distributedlock.job.JobRecord;
import jdk.jfr.Recording;
import org.aspectj.lang.ProceedingJoinPoint;
import org.aspectj.lang.annotation.Around;
import org.aspectj.lang.annotation.Aspect;
import org.aspectj.lang.reflect.MethodSignature;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.annotation.Order;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** An aspect outside the lock calls a job for two tenants, one after the other, on threads of its own. */
@ExtendWith(OutputCaptureExtension.class)
@ResourceLock(Resources.GLOBAL)
class AdviceOnOtherThreadsTests extends SpringJobFixture {

    private static final String NIGHTLY = "0 0 2 * * *";

    @Aspect
    @Order(0)
    static class EachTenant {
        @Around("execution(public * load())")
        public Object each(ProceedingJoinPoint job) {
            Mono<Void> both = Mono.defer(() -> proceed(job))
                    .subscribeOn(Schedulers.boundedElastic())
                    .repeat(1)
                    .then();
            Class<?> type = ((MethodSignature) job.getSignature()).getReturnType();
            if (type == void.class) {
                return both.block();
            }
            return type == Flux.class ? both.flux() : both;
        }

        private static Mono<Void> proceed(ProceedingJoinPoint job) {
            try {
                return job.proceed() instanceof Publisher<?> stream
                        ? Flux.from(stream).then()
                        : Mono.empty();
            } catch (Throwable thrown) {
                return Mono.error(thrown);
            }
        }
    }

    static class Reactive extends Recording {
        @Scheduled(cron = NIGHTLY)
        @ScheduledLock(name = "job", minHoldTime = "0s", takeOver = true)
        public Mono<Void> load() {
            return Mono.fromRunnable(() -> seen.all.add("run"));
        }
    }

    static class Streaming {
        @Scheduled(cron = NIGHTLY)
        @ScheduledLock(name = "job", minHoldTime = "0s", takeOver = true)
        public Flux<Void> load() {
            return Flux.empty();
        }
    }

    static class OnWorkers extends Recording {
        @Scheduled(cron = NIGHTLY)
        @ScheduledLock(name = "job", minHoldTime = "1h")
        public void load() {
            seen.all.add("run");
        }
    }

    static class TwoLocks extends Recording {
        @Scheduled(cron = NIGHTLY)
        @DistributedLock(
                name = {"a", "b"},
                minHoldTime = "1h",
                onContention = OnContention.SKIP)
        public Mono<Void> load() {
            return Mono.fromRunnable(() -> seen.all.add("run"));
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {Reactive.class, OnWorkers.class, TwoLocks.class})
    void skippedTenantCausesAWarning(Class<?> job, CapturedOutput log) {
        application(job, EachTenant.class).run(context -> {
            fireAt(DUE, context);

            await().untilAsserted(() -> assertThat(log).containsOnlyOnce("Order that aspect inside the lock"));
            assertThat(seen.all).hasSize(1);
        });
    }

    @ParameterizedTest
    @ValueSource(classes = {Reactive.class, Streaming.class})
    void runOfAStreamIsRecordedSoThatNoOtherInstanceRepeatsIt(Class<?> job) {
        application(job, EachTenant.class).run(context -> {
            fireAt(DUE, context);

            await().untilAsserted(() -> assertThat(status(context).lastRun())
                    .extracting(JobRecord::due)
                    .isEqualTo(DUE));
        });
    }
}
