package io.distributedlock.test;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distributedlock.Lease;
import io.distributedlock.LockNotAcquiredException;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;

/** As shown in the manual. */
@SpringBootTest(classes = Shop.class)
@Import(TestLocks.class)
class ShopTests {

    @Test
    void refusesASecondPayment(@Autowired Shop shop, @Autowired TestLocks locks) {
        try (Lease _ = locks.holdElsewhere("order:7")) {
            assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> shop.pay(7));
        }
    }
}
