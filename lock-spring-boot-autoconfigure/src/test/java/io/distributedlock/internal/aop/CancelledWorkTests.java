package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnLoss;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.ReactiveTransactionManager;
import org.springframework.transaction.reactive.TransactionalOperator;
import reactor.core.Disposable;
import reactor.core.publisher.Mono;
import reactor.test.scheduler.VirtualTimeScheduler;

/** The caller of a payment gives up between the charge and its record. */
@Isolated("it reads the log, and replaces Reactor's clock")
@ExtendWith(OutputCaptureExtension.class)
class CancelledWorkTests {

    @DistributedLock("order")
    static class Payments {

        public Mono<String> mono(Mono<String> work) {
            return work;
        }

        public CompletableFuture<String> future(Mono<String> work) {
            return work.toFuture();
        }

        public CompletableFuture<String> plain(CompletableFuture<String> work) {
            return work;
        }

        @DistributedLock(name = "order", onLoss = OnLoss.IGNORE)
        public Mono<String> ignoring(Mono<String> work) {
            return work;
        }

        @DistributedLock(name = "batch", onLoss = OnLoss.INTERRUPT)
        public Mono<String> interrupted(Mono<String> work) {
            return work;
        }

        @DistributedLock(name = "order", onLoss = OnLoss.INTERRUPT)
        public CompletableFuture<String> interruptedFuture(Supplier<CompletableFuture<String>> work) {
            return work.get();
        }
    }

    enum Kind {
        MONO,
        FUTURE
    }

    private final CompletableFuture<String> charge = new CompletableFuture<>();
    private final List<Boolean> isRecordedUnderTheLock = new CopyOnWriteArrayList<>();
    private LockManager locks;
    private Payments payments;

    private void inApplication(Runnable test) {
        Locking.application(Payments.class).run(context -> {
            locks = context.getBean(LockManager.class);
            payments = context.getBean(Payments.class);
            test.run();
        });
    }

    private Mono<String> work() {
        return Mono.fromFuture(charge)
                .doOnNext(_ -> isRecordedUnderTheLock.add(!locks.held().isEmpty()));
    }

    private CompletableFuture<String> start(Kind kind) {
        CompletableFuture<String> call =
                kind == Kind.MONO ? payments.mono(work()).toFuture() : payments.future(work());
        awaitCharge();
        return call;
    }

    private void awaitCharge() {
        await().until(() -> charge.getNumberOfDependents() > 0);
    }

    private void awaitRelease() {
        await().until(() -> Locking.isFree("order", locks));
    }

    @ParameterizedTest
    @EnumSource
    void workFinishesUnderItsLock(Kind kind) {
        inApplication(() -> {
            start(kind).cancel(true);

            AbstractFallbackTests.assertStaysHeld(locks);
            charge.complete("charged");
            awaitRelease();
            assertThat(isRecordedUnderTheLock).containsExactly(true);
        });
    }

    @ParameterizedTest
    @EnumSource
    void lateFailureIsLogged(Kind kind, CapturedOutput log) {
        inApplication(() -> {
            start(kind).cancel(true);

            charge.completeExceptionally(new IllegalStateException("card declined"));

            awaitRelease();
            await().untilAsserted(() -> assertThat(log)
                    .containsPattern("ERROR.*Payments.* failed after its caller had stopped waiting")
                    .contains("card declined"));
        });
    }

    @Test
    void lateResultIsDiscarded() {
        List<String> discarded = new CopyOnWriteArrayList<>();
        inApplication(() -> {
            Disposable call = payments.mono(work())
                    .doOnDiscard(String.class, discarded::add)
                    .subscribe();
            awaitCharge();
            call.dispose();

            charge.complete("buffer");

            await().untilAsserted(() -> assertThat(discarded).containsExactly("buffer"));
        });
    }

    @ParameterizedTest
    @ValueSource(ints = {59, 61})
    void monoIsStoppedWhenItHasRunForAMinute(int secondsUntilCancellation, CapturedOutput log) {
        VirtualTimeScheduler clock = VirtualTimeScheduler.getOrSet();
        try {
            inApplication(() -> {
                CompletableFuture<String> call = start(Kind.MONO);
                clock.advanceTimeBy(Duration.ofSeconds(secondsUntilCancellation));

                call.cancel(true);

                assertThat(charge.isCancelled()).isEqualTo(secondsUntilCancellation > 60);
                clock.advanceTimeBy(Duration.ofSeconds(1));
                assertThat(charge).isCancelled();
                awaitRelease();
                assertThat(log.getAll().contains("is stopped halfway")).isEqualTo(secondsUntilCancellation < 60);
            });
        } finally {
            VirtualTimeScheduler.reset();
        }
    }

    @Test
    void monoThatHasLostItsLockIsStopped() {
        inApplication(() -> {
            CompletableFuture<String> call = start(Kind.MONO);
            Locking.lose("order", locks);
            await().until(() -> locks.held().isEmpty());

            call.cancel(true);

            assertThat(charge).isCancelled();
        });
    }

    @ParameterizedTest
    @EnumSource
    void abandonedWorkIsStoppedWhenItLosesItsLock(Kind kind) {
        inApplication(() -> {
            CompletableFuture<String> call =
                    kind == Kind.MONO ? payments.mono(work()).toFuture() : payments.plain(charge);
            awaitCharge();
            call.cancel(true);

            Locking.lose("order", locks);

            await().until(charge::isCancelled);
        });
    }

    @ParameterizedTest
    @EnumSource
    void interruptStopsNestedWork(Kind kind) {
        inApplication(() -> {
            var _ = kind == Kind.MONO
                    ? payments.interrupted(payments.mono(work())).toFuture()
                    : payments.interruptedFuture(() -> payments.plain(charge));
            awaitCharge();

            Locking.lose(kind == Kind.MONO ? "batch" : "order", locks);

            await().until(charge::isCancelled);
        });
    }

    @Test
    void abandonedWorkThatIgnoresALossGoesOn() {
        inApplication(() -> {
            CompletableFuture<String> call = payments.ignoring(work()).toFuture();
            awaitCharge();
            Locking.lose("order", locks);
            await().until(() -> locks.held().isEmpty());

            call.cancel(true);
            charge.complete("charged");

            assertThat(isRecordedUnderTheLock).containsExactly(false);
        });
    }

    @Test
    @Tag("integrations")
    void monoInItsSubscribersTransactionRollsBack() {
        Locking.application(Payments.class, ReactiveTransactionTests.Database.class)
                .run(context -> {
                    locks = context.getBean(LockManager.class);
                    DatabaseClient database = context.getBean(DatabaseClient.class);
                    Mono<String> sale =
                            database.sql("insert into sold values (1)").then().then(work());
                    Disposable call = TransactionalOperator.create(context.getBean(ReactiveTransactionManager.class))
                            .transactional(context.getBean(Payments.class).mono(sale))
                            .subscribe();
                    awaitCharge();

                    call.dispose();

                    awaitRelease();
                    assertThat(charge).isCancelled();
                    assertThat(database.sql("select id from sold")
                                    .fetch()
                                    .all()
                                    .collectList()
                                    .block())
                            .isEmpty();
                });
    }
}
