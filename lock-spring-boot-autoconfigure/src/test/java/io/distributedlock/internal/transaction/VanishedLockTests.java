package io.distributedlock.internal.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LeaseInfo;
import io.distributedlock.LockListener;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.LossReason;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.OnLoss;
import io.distributedlock.spi.LockBackend;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The store loses a lock between two renewals, while a transaction runs. */
class VanishedLockTests {

    private static final LockRequest SEAT = LockRequest.of("seat");

    static class Seats {

        @Transactional
        @DistributedLock("seat")
        public void sell(Runnable work) {
            work.run();
        }

        @Transactional
        @DistributedLock(name = "seat", onLoss = OnLoss.IGNORE)
        public void sellAnyway(Runnable work) {
            work.run();
        }

        @Transactional
        @DistributedLock(name = "seat", permits = 3)
        public void sellWithAPermit(Runnable work) {
            work.run();
        }

        @Transactional(readOnly = true)
        @DistributedLock("seat")
        public void show(Runnable work) {
            work.run();
        }
    }

    static class Losses implements LockListener {

        final List<String> all = new CopyOnWriteArrayList<>();

        @Override
        public void lost(LeaseInfo lease, LossReason reason, Duration late) {
            all.add(lease.name() + " " + reason);
        }
    }

    record Shop(Seats seats, LockManager locks, TransactionTemplate transactions, Runnable work) {

        void inTransaction(Runnable task) {
            transactions.executeWithoutResult(_ -> task.run());
        }
    }

    private static Named<Consumer<Shop>> sale(String name, Consumer<Shop> sale) {
        return Named.of(name, sale);
    }

    static Stream<Named<Consumer<Shop>>> rolledBack() {
        return Stream.of(
                sale("both annotations", shop -> shop.seats.sell(shop.work)),
                sale("annotation inside", shop -> shop.inTransaction(() -> shop.seats.sell(shop.work))),
                sale("code outside", shop -> shop.locks.withLock(SEAT, () -> shop.inTransaction(shop.work))),
                sale("code inside", shop -> shop.inTransaction(() -> shop.locks.withLock(SEAT, shop.work::run))),
                sale("read lock", shop -> shop.locks.withLock(SEAT.shared(), () -> shop.inTransaction(shop.work))),
                sale("code that closes afterwards", shop -> {
                    try {
                        shop.inTransaction(() -> {
                            shop.locks.acquire(SEAT);
                            shop.work.run();
                        });
                    } finally {
                        shop.locks.currentAll().forEach(Lease::close);
                    }
                }));
    }

    static Stream<Named<Consumer<Shop>>> committed() {
        return Stream.of(
                sale("IGNORE", shop -> shop.seats.sellAnyway(shop.work)),
                sale("IGNORE inside", shop -> shop.inTransaction(() -> shop.seats.sellAnyway(shop.work))),
                sale("semaphore", shop -> shop.seats.sellWithAPermit(shop.work)),
                sale("read-only", shop -> shop.seats.show(shop.work)),
                sale("acquireAsync", shop -> {
                    try (Lease _ = shop.locks.acquireAsync(SEAT).join()) {
                        shop.inTransaction(shop.work);
                    }
                }));
    }

    private static void assertSold(int seats, Consumer<Shop> sale) {
        Locking.application(Seats.class, Losses.class)
                .withConfiguration(AutoConfigurations.of(
                        DataSourceAutoConfiguration.class,
                        DataSourceTransactionManagerAutoConfiguration.class,
                        JdbcTemplateAutoConfiguration.class,
                        TransactionAutoConfiguration.class))
                .withPropertyValues("lock.lease-time=10m")
                .run(context -> {
                    JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
                    jdbc.execute("create table sold (id int)");
                    Runnable work = () -> {
                        jdbc.update("insert into sold values (1)");
                        await("the end of the trust in the grant")
                                .pollDelay(Duration.ofMillis(110))
                                .until(() -> true);
                        context.getBean(LockBackend.class).forceRelease("seat").join();
                    };

                    sale.accept(new Shop(
                            context.getBean(Seats.class),
                            context.getBean(LockManager.class),
                            context.getBean(TransactionTemplate.class),
                            work));

                    assertThat(jdbc.queryForObject("select count(*) from sold", Integer.class))
                            .isEqualTo(seats);
                    await().untilAsserted(() ->
                            assertThat(context.getBean(Losses.class).all).containsExactly("seat NOT_HELD"));
                });
    }

    @ParameterizedTest
    @MethodSource("rolledBack")
    void transactionRollsBack(Consumer<Shop> sale) {
        assertSold(0, shop -> assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> sale.accept(shop)));
    }

    @ParameterizedTest
    @MethodSource("committed")
    void otherTransactionsCommitAndTheLossIsReported(Consumer<Shop> sale) {
        assertSold(1, sale);
    }
}
