package io.distributedlock.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.doReturn;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.distributedlock.spi.LockBackend;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.bean.override.mockito.MockitoSpyBean;

@SpringBootTest(properties = "lock.backend=memory")
class ShopTests {

    @MockitoBean
    LettuceConnectionFactory redis;

    @MockitoSpyBean
    Payments payments;

    @MockitoSpyBean
    Reports reports;

    @BeforeEach
    void freeTheReport(@Autowired LockBackend backend) {
        backend.forceRelease("report").join();
    }

    @Test
    void isPaidInCash() {
        doReturn("paid in cash").when(payments).pay(any());

        assertThat(payments.pay(7L)).isEqualTo("paid in cash");
        verify(payments).pay(7L);
    }

    @Test
    void writesOneReportInThirtySeconds() {
        doReturn("copied").when(reports).write();

        assertThat(reports.write()).isEqualTo("copied");
        assertThat(reports.write()).isNull();
    }

    @Test
    void saysHowToStubASpy() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> when(payments.pay(null)))
                .withMessageContaining("null")
                .withMessageContaining("doReturn(…).when(spy).pay(any())");
    }
}
