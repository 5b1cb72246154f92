package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.Locking.LockProbe;
import io.distributedlock.annotation.DistributedLock;
import jakarta.validation.ConstraintViolationException;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Positive;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.boot.validation.autoconfigure.ValidationAutoConfiguration;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.validation.annotation.Validated;

class EarlyValidationPostProcessorTests {

    @Validated
    static class Orders extends LockProbe {

        private int ended = TransactionSynchronization.STATUS_UNKNOWN;

        @DistributedLock("order:#{#id}")
        public @NotEmpty List<String> pay(@NotNull @Positive Long id) {
            return held();
        }

        @DistributedLock("order:#{#id}")
        public CompletableFuture<String> ship(@NotNull Long id) {
            return CompletableFuture.completedFuture("shipped");
        }

        @Transactional
        @DistributedLock("order:#{#id}")
        public @NotNull String refund(long id) {
            TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
                @Override
                public void afterCompletion(int status) {
                    ended = status;
                }
            });
            return null;
        }

        int ended() {
            return ended;
        }

        @PreAuthorize("denyAll")
        @DistributedLock("order:#{#id}")
        public void delete(@NotNull Long id) {}
    }

    @EnableMethodSecurity
    static class Security {}

    private static void with(BiConsumer<Orders, LockManager> test) {
        Locking.application(Orders.class, Security.class)
                .withConfiguration(AutoConfigurations.of(
                        DataSourceAutoConfiguration.class,
                        DataSourceTransactionManagerAutoConfiguration.class,
                        TransactionAutoConfiguration.class,
                        ValidationAutoConfiguration.class))
                .run(context -> test.accept(context.getBean(Orders.class), context.getBean(LockManager.class)));
    }

    private static void assertRejected(Runnable call) {
        assertThatExceptionOfType(ConstraintViolationException.class).isThrownBy(call::run);
    }

    @Test
    void invalidArgumentIsRejectedBeforeTheLock() {
        with((orders, locks) -> {
            assertRejected(() -> orders.pay(null));
            assertRejected(() -> orders.ship(null));
            try (Lease _ = Locking.anotherHolderOf("order:-1", locks)) {
                assertRejected(() -> orders.pay(-1L));
            }
            assertThat(orders.pay(1L)).containsExactly("order:1");
        });
    }

    @Test
    void invalidResultIsRejectedBeforeTheCommit() {
        with((orders, _) -> {
            assertRejected(() -> orders.refund(1));
            assertThat(orders.ended()).isEqualTo(TransactionSynchronization.STATUS_ROLLED_BACK);
        });
    }

    @Test
    void argumentsAreNotValidatedForUsersWithoutAccess() {
        with((orders, _) -> assertThatExceptionOfType(Exception.class)
                .isThrownBy(() -> orders.delete(null))
                .isNotInstanceOf(ConstraintViolationException.class));
    }
}
