package io.distributedlock.test.tutorial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.distributedlock.Lease;
import io.distributedlock.LockNotAcquiredException;
import io.distributedlock.test.TestLocks;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;

@SpringBootTest(
        properties = {
            "lock.wait-time=0",
            "spring.datasource.url=jdbc:h2:mem:stock",
            "spring.datasource.driver-class-name=org.h2.Driver"
        })
@Import(TestLocks.class)
class StockTests {

    @Test
    void sellsOnlyUnderTheLock(@Autowired Stock stock, @Autowired TestLocks locks) {
        Lease other = locks.holdElsewhere("stock:tea");
        assertThatThrownBy(() -> stock.sell("tea")).isInstanceOf(LockNotAcquiredException.class);
        other.close();

        assertThat(stock.sell("tea")).isEqualTo(6);
    }
}
