package io.distributedlock.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.autoconfigure.FencingJdbcAutoConfiguration;
import io.distributedlock.autoconfigure.JdbcLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.fencing.Fence;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.transaction.PlatformTransactionManager;

class ReactiveLockDatabaseTests {

    private final ApplicationContextRunner shop = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(
                    DataSourceAutoConfiguration.class,
                    DataSourceTransactionManagerAutoConfiguration.class,
                    JdbcLockAutoConfiguration.class,
                    FencingJdbcAutoConfiguration.class,
                    LockAutoConfiguration.class))
            .withBean(ConnectionFactory.class, () -> ConnectionFactories.get("r2dbc:h2:mem:///reactive-shop"))
            .withUserConfiguration(ReactiveLockDatabase.class)
            .withPropertyValues("lock.backend=jdbc", "shop.lock-database=jdbc:h2:mem:reactive-shop");

    @Test
    void instancesExcludeEachOtherWithoutASecondTransactionManager() {
        shop.run(one -> shop.run(two -> {
            assertThat(one).doesNotHaveBean(PlatformTransactionManager.class).doesNotHaveBean(Fence.class);
            try (Lease _ = Locking.anotherHolderOf("order:7", one.getBean(LockManager.class))) {
                assertThat(Locking.isFree("order:7", two.getBean(LockManager.class)))
                        .isFalse();
            }
        }));
    }
}
