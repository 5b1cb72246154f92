package io.distributedlock.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.LockRequest;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.data.jpa.test.autoconfigure.DataJpaTest;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;

@DataJpaTest(properties = "lock.wait-time=0")
@Import(Payments.class)
class PaymentsTests {

    @Autowired
    Payments payments;

    @Autowired
    Orders orders;

    @Autowired
    LockManager locks;

    @Test
    void paysOneAtATime() {
        try (Lease _ = locks.acquireAsync(LockRequest.of("order:7")).join()) {
            assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> payments.pay(7L));
        }
    }

    @Test
    void paysTwiceInTheTransactionOfTheTest() {
        orders.save(new Order(7));
        assertThat(payments.pay(7L)).isEqualTo("paid");
        assertThat(payments.pay(7L)).isEqualTo("paid");
    }

    @Test
    @Transactional(propagation = Propagation.NOT_SUPPORTED)
    void refunds() {
        orders.save(new Order(7));
        try {
            assertThat(payments.refund(7L)).isEqualTo("refunded");
        } finally {
            orders.deleteAll();
        }
    }

    @Test
    @Transactional(propagation = Propagation.NOT_SUPPORTED)
    void refundsBehindAFence(@Autowired JdbcTemplate database) {
        orders.save(new Order(8));
        try {
            payments.refund(8L);
            assertThat(database.queryForList("select resource from lock_fence", String.class))
                    .anyMatch(resource -> resource.contains("order:8"));
        } finally {
            orders.deleteAll();
        }
    }

    @Test
    void saysHowToRefundInATest() {
        assertThatIllegalStateException()
                .isThrownBy(() -> payments.refund(7L))
                .withMessageContaining("in a test: @Transactional(propagation = NOT_SUPPORTED)");
    }
}
