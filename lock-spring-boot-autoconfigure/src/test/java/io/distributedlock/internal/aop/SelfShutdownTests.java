package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.LossReason;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnLoss;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.IntSupplier;
import javax.sql.DataSource;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;
import reactor.core.publisher.Mono;

/** A locked method that closes its own application context. */
class SelfShutdownTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final DataSource database =
            new DriverManagerDataSource("jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1");
    private final DataSourceTransactionManager transactions = new DataSourceTransactionManager(database);

    static class Batch {

        @DistributedLock("batch")
        public int run(IntSupplier work) {
            return work.getAsInt();
        }

        @DistributedLock(value = "step", onLoss = OnLoss.INTERRUPT)
        public int interruptible(IntSupplier work) {
            return work.getAsInt();
        }

        @DistributedLock("future")
        public CompletableFuture<Integer> future(IntSupplier work) {
            return CompletableFuture.completedFuture(work.getAsInt());
        }

        @DistributedLock("mono")
        public Mono<Integer> mono(IntSupplier work) {
            return Mono.just(work.getAsInt());
        }
    }

    @Test
    void methodReturnsItsExitCode() {
        run((batch, context) -> assertThat(batch.run(() -> exit(context))).isEqualTo(7));
    }

    @Test
    void nestedMethodsReturnTheExitCode() {
        run((batch, context) -> {
            assertThat(batch.run(() -> batch.interruptible(() -> exit(context))))
                    .isEqualTo(7);
            assertThat(Thread.interrupted()).isFalse();
        });
    }

    @Test
    void futureReturnsItsExitCode() {
        run((batch, context) -> assertThat(batch.future(() -> exit(context)))
                .succeedsWithin(TIMEOUT)
                .isEqualTo(7));
    }

    @Test
    void monoReturnsItsExitCode() {
        run((batch, context) ->
                assertThat(batch.mono(() -> exit(context)).block(TIMEOUT)).isEqualTo(7));
    }

    @Test
    void leaseIsNotHeldAfterTheClose() {
        run((batch, context) -> batch.run(() -> {
            Lease lease = context.getBean(LockManager.class).currentAll().get(0);
            context.close();
            assertLost(LossReason.SHUTDOWN, lease::ensureHeld);
            return 0;
        }));
    }

    @Test
    void lossBeforeTheCloseIsReported() {
        run((batch, context) -> assertLost(
                LossReason.NOT_HELD,
                () -> batch.run(() -> {
                    Locking.lose("batch", context.getBean(LockManager.class));
                    return exit(context);
                })));
    }

    @Test
    void stopBeforeTheCloseIsReported() {
        run((batch, context) -> assertLost(
                LossReason.SHUTDOWN,
                () -> batch.run(() -> {
                    context.stop();
                    return exit(context);
                })));
    }

    @Test
    void closeByAnotherThreadIsReported() {
        run((batch, context) -> assertLost(
                LossReason.SHUTDOWN,
                () -> batch.run(() -> batch.future(() -> exit(context)).join())));
    }

    @Test
    void closeOfAChildContextHidesNoLoss() {
        run((batch, context) -> assertLost(
                LossReason.SHUTDOWN,
                () -> batch.run(() -> {
                    try (GenericApplicationContext child = new GenericApplicationContext(context)) {
                        child.refresh();
                    }
                    return CompletableFuture.supplyAsync(() -> exit(context)).join();
                })));
    }

    @Test
    void methodThatHasCommittedReturnsItsExitCode() {
        run((batch, context) -> assertThat(batch.run(() -> {
                    new TransactionTemplate(transactions).executeWithoutResult(_ -> {});
                    return exit(context);
                }))
                .isEqualTo(7));
    }

    @Test
    void transactionsThatAreOpenAtTheCloseRollBack() {
        JdbcTemplate jdbc = new JdbcTemplate(database);
        jdbc.execute("create table result (id int)");
        TransactionTemplate transaction = new TransactionTemplate(transactions);

        run((batch, context) -> assertLost(
                LossReason.SHUTDOWN,
                () -> transaction.executeWithoutResult(
                        _ -> batch.run(() -> jdbc.update("insert into result values (1)") + exit(context)))));
        run((batch, context) -> assertLost(
                LossReason.SHUTDOWN,
                () -> batch.run(() -> {
                    transaction.executeWithoutResult(_ -> {
                        jdbc.update("insert into result values (2)");
                        context.close();
                    });
                    return 0;
                })));

        assertThat(jdbc.queryForList("select id from result")).isEmpty();
    }

    private void run(BiConsumer<Batch, ConfigurableApplicationContext> test) {
        Locking.application(Batch.class)
                .withBean(DataSourceTransactionManager.class, () -> transactions)
                .withPropertyValues("lock.shutdown-timeout=0")
                .run(context -> test.accept(context.getBean(Batch.class), context.getSourceApplicationContext()));
    }

    private static int exit(ConfigurableApplicationContext context) {
        return SpringApplication.exit(context, () -> 7);
    }

    private static void assertLost(LossReason reason, ThrowingCallable call) {
        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(call)
                .extracting(LockLostException::reason)
                .isEqualTo(reason);
    }
}
