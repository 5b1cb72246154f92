package smoke;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.test.TestLocks;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;

@ExtendWith(Applications.class)
@SpringBootTest(properties = {"lock.wait-time=0", Applications.WITHOUT_MONGODB})
@Import(TestLocks.class)
class TestLocksTests {

    @Autowired
    Orders orders;

    @Autowired
    TestLocks locks;

    @Test
    void holdsALockElsewhere() {
        try (Lease other = locks.holdElsewhere("order:7")) {
            assertThatExceptionOfType(LockNotAcquiredException.class).isThrownBy(() -> orders.pay(7));
        }
        assertThat(orders.pay(7)).isEqualTo("paid under order:7");
    }

    @Test
    void losesALock() {
        assertThatExceptionOfType(LockLostException.class)
                .isThrownBy(() -> orders.whileLocked("8", () -> locks.lose("order:8")));
    }
}
