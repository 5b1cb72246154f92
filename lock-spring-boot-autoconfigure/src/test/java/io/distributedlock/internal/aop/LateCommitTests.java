package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnLoss;
import io.distributedlock.internal.aop.HandedOverTests.Database;
import io.distributedlock.internal.transaction.Leases;
import io.distributedlock.internal.transaction.LockScope;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.api.parallel.Resources;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.task.SimpleAsyncTaskExecutor;
import org.springframework.core.task.support.ContextPropagatingTaskDecorator;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** A call loses its lock and ends, while a transaction that began under that lock is open on another thread. */
class LateCommitTests {

    static class Orders {

        @DistributedLock(name = "orders", onLoss = OnLoss.INTERRUPT)
        public Mono<String> mono(Mono<String> work) {
            return work;
        }

        @DistributedLock(name = "orders", onLoss = OnLoss.INTERRUPT)
        public Flux<String> flux(Mono<String> work) {
            return work.flux();
        }

        @DistributedLock(name = "orders", onLoss = OnLoss.INTERRUPT)
        public CompletableFuture<String> future(Supplier<CompletableFuture<String>> work) {
            return work.get();
        }

        @DistributedLock(name = "orders", onLoss = OnLoss.INTERRUPT)
        public String blocking(Callable<String> work) throws Exception {
            return work.call();
        }

        @Transactional
        @DistributedLock("orders")
        public void place(Runnable afterCommit) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCommit() {
                    afterCommit.run();
                }
            });
        }

        @DistributedLock("orders")
        public Mono<String> byDefault(Mono<String> work) {
            return work;
        }

        @DistributedLock(name = "orders", onLoss = OnLoss.IGNORE)
        public Mono<String> ignoring(Mono<String> work) {
            return work;
        }
    }

    static class Audit {

        @DistributedLock("audit")
        public String blocking(Supplier<String> work) {
            return work.get();
        }

        @DistributedLock("audit")
        public CompletableFuture<String> future(Supplier<String> work) {
            return CompletableFuture.completedFuture(work.get());
        }
    }

    enum Kind {
        MONO,
        FLUX,
        FUTURE,
        BLOCKING
    }

    private final CompletableFuture<Lease> lease = new CompletableFuture<>();
    private final CompletableFuture<Void> mayCommit = new CompletableFuture<>();
    private final CompletableFuture<String> commit = new CompletableFuture<>();
    private final CompletableFuture<String> timeout = new CompletableFuture<>();
    private LockManager locks;
    private TransactionTemplate transactions;
    private JdbcTemplate jdbc;
    private Orders orders;
    private Audit audit;

    private void inApplication(Runnable test) {
        Locking.application(Database.class, Orders.class, Audit.class).run(context -> {
            locks = context.getBean(LockManager.class);
            transactions = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            jdbc = new JdbcTemplate(context.getBean(DataSource.class));
            orders = context.getBean(Orders.class);
            audit = context.getBean(Audit.class);
            jdbc.execute("create table orders (id int)");
            test.run();
        });
    }

    /** Ignores an interrupt, as most JDBC drivers do. */
    private String write() {
        try {
            transactions.executeWithoutResult(_ -> {
                jdbc.update("insert into orders values (1)");
                lease.complete(outerLease());
                mayCommit.join();
                var _ = Thread.interrupted();
            });
            commit.complete("placed");
        } catch (RuntimeException refused) {
            commit.completeExceptionally(refused);
        }
        return "done";
    }

    private static Lease outerLease() {
        LockScope outermost = LockScope.innermost();
        while (outermost.outer() != null) {
            outermost = outermost.outer();
        }
        return outermost.leases().all().get(0);
    }

    private static Executor propagating() {
        SimpleAsyncTaskExecutor executor = new SimpleAsyncTaskExecutor();
        executor.setTaskDecorator(new ContextPropagatingTaskDecorator());
        return executor;
    }

    private static Mono<String> elsewhere(Callable<String> work) {
        return Mono.fromCallable(work).subscribeOn(Schedulers.fromExecutor(propagating()));
    }

    private CompletableFuture<?> start(Kind kind, Supplier<String> work) {
        Mono<?> call = switch (kind) {
            case MONO -> orders.mono(elsewhere(work::get));
            case FLUX -> orders.flux(elsewhere(work::get)).collectList();
            case FUTURE -> Mono.fromFuture(orders.future(elsewhere(work::get)::toFuture));
            case BLOCKING ->
                elsewhere(() -> orders.blocking(() -> audit.future(work).get()));
        };
        return call.toFuture();
    }

    private Mono<String> untilTimeout(Callable<String> work) {
        return Mono.firstWithSignal(elsewhere(work), Mono.fromFuture(timeout, true));
    }

    private void loseInTheTransaction() {
        await().until(lease::isDone);
        Locking.lose("orders", locks);
    }

    private void commitAfterTheRelease() {
        await().until(() -> Leases.isClosed(lease.join()));
        mayCommit.complete(null);
        await().until(commit::isDone);
    }

    private void assertRolledBack() {
        assertThat(jdbc.queryForList("select * from orders")).isEmpty();
        assertLost(commit);
    }

    private static void assertLost(CompletableFuture<?> outcome) {
        assertThat(outcome)
                .failsWithin(Duration.ofMinutes(1))
                .withThrowableOfType(ExecutionException.class)
                .withCauseInstanceOf(LockLostException.class);
    }

    @ParameterizedTest
    @EnumSource
    void transactionOfAnInterruptedCallRollsBack(Kind kind) {
        inApplication(() -> {
            CompletableFuture<?> call = start(kind, this::write);

            loseInTheTransaction();
            assertLost(call);
            commitAfterTheRelease();

            assertRolledBack();
        });
    }

    @ParameterizedTest
    @EnumSource
    void transactionOfANestedMethodWithItsOwnLockRollsBack(Kind kind) {
        inApplication(() -> {
            CompletableFuture<?> call = start(kind, () -> audit.blocking(this::write));

            loseInTheTransaction();
            assertLost(call);
            commitAfterTheRelease();

            assertRolledBack();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void transactionRollsBackIfItsCallIsAbandonedAfterTheLoss(boolean isCancelled) {
        inApplication(() -> {
            CompletableFuture<String> call = orders.byDefault(untilTimeout(() -> audit.blocking(this::write)))
                    .toFuture();

            loseInTheTransaction();
            if (isCancelled) {
                call.cancel(true);
            } else {
                timeout.completeExceptionally(new TimeoutException());
            }
            commitAfterTheRelease();

            assertRolledBack();
        });
    }

    @Test
    void transactionCommitsIfItsCallIgnoresTheLoss() {
        inApplication(() -> {
            var _ = orders.ignoring(untilTimeout(() -> audit.blocking(this::write)))
                    .toFuture();

            loseInTheTransaction();
            timeout.completeExceptionally(new TimeoutException());
            commitAfterTheRelease();

            assertThat(jdbc.queryForList("select * from orders")).hasSize(1);
        });
    }

    /** The caller has no reason to retry, so the write would be dropped. */
    @Test
    void transactionCommitsIfItsCallSucceedsDespiteTheLoss() {
        inApplication(() -> {
            orders.place(() -> {
                var _ = audit.future(this::write);
                loseInTheTransaction();
            });
            commitAfterTheRelease();

            assertThat(jdbc.queryForList("select * from orders")).hasSize(1);
        });
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    @ResourceLock(Resources.GLOBAL)
    void lossOfANestedMethodIsNotBlamedOnAnEarlierCancellation(CapturedOutput output) {
        inApplication(() -> {
            CompletableFuture<?> call = start(Kind.FLUX, () -> audit.blocking(this::write));
            await().until(lease::isDone);
            call.cancel(true);
            await().until(() -> Locking.isFree("orders", locks));

            Locking.lose("audit", locks);
            commitAfterTheRelease();

            assertRolledBack();
            assertThat(output).doesNotContain("was cancelled");
        });
    }

    /** The exception of the commit reaches no caller. */
    @Test
    @ExtendWith(OutputCaptureExtension.class)
    @ResourceLock(Resources.GLOBAL)
    void rollbackIsLogged(CapturedOutput output) {
        inApplication(() -> {
            var _ = start(Kind.MONO, () -> audit.blocking(this::write));

            loseInTheTransaction();
            commitAfterTheRelease();

            assertThat(output).containsPattern("WARN.*Orders.mono.* has lost its lock.* is rolled back");
        });
    }
}
