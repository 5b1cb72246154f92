package io.distributedlock.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.BDDMockito.given;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verify;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.autoconfigure.InMemoryLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.TestPropertySource;
import org.springframework.test.context.bean.override.mockito.MockitoBean;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;

@SpringJUnitConfig
@ImportAutoConfiguration({InMemoryLockAutoConfiguration.class, LockAutoConfiguration.class})
@TestPropertySource(properties = "lock.backend=memory")
@Import(Reports.class)
class ReportsTests {

    @Autowired
    Reports reports;

    @MockitoBean
    LockManager locks;

    @Test
    void writesTheReportUnderALock() {
        Lease lease = mock();
        given(locks.acquire(any())).willReturn(lease);

        assertThat(reports.write()).isEqualTo("written");
        verify(lease).release();
    }

    @Test
    void runsNothingUnlocked() {
        assertThatIllegalStateException()
                .isThrownBy(reports::write)
                .withMessageContaining("given(locks.acquire(any())).willReturn(");
    }
}
