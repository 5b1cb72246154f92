package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.adapter.LockManagerRegistry;
import io.distributedlock.internal.aop.HandedOverTests.Database;
import io.distributedlock.internal.aop.RefusedCommitsTests.Completed;
import io.distributedlock.internal.aop.RefusedCommitsTests.Shop;
import java.util.concurrent.locks.Lock;
import javax.sql.DataSource;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** A service loses its lock, and calls a helper that locks the same name in another way. The write must not commit. */
@SuppressWarnings("LockNotBeforeTry") // the idiom under test
class HiddenLossTests {

    enum Service {
        /** The transaction is inside the helper. */
        ACQUIRE,
        /** The transaction is around both, and closes the lease when it has completed. */
        ACQUIRE_UNTIL_COMPLETION,
        LOCK_UNTIL_COMPLETION
    }

    enum Helper {
        LOCK,
        REGISTRY,
        IGNORE
    }

    private ApplicationContext application;
    private LockManager locks;
    private JdbcTemplate jdbc;
    private TransactionTemplate transaction;

    @ParameterizedTest
    @CsvSource({
        "ACQUIRE, LOCK",
        "ACQUIRE, REGISTRY",
        "ACQUIRE, IGNORE",
        "ACQUIRE_UNTIL_COMPLETION, LOCK",
        "ACQUIRE_UNTIL_COMPLETION, REGISTRY",
        "ACQUIRE_UNTIL_COMPLETION, IGNORE",
        "LOCK_UNTIL_COMPLETION, IGNORE"
    })
    void onlyTheCallWithoutALossCommits(Service service, Helper helper) {
        Locking.application(Database.class, Shop.class).run(context -> {
            application = context;
            locks = context.getBean(LockManager.class);
            transaction = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            jdbc = new JdbcTemplate(context.getBean(DataSource.class));
            jdbc.execute("create table shipment (id int)");

            Throwable failure = catchThrowable(() -> call(service, helper, () -> Locking.lose("order", locks)));
            assertThat(jdbc.queryForList("select * from shipment")).isEmpty();
            assertThat(failure).isInstanceOf(LockLostException.class);

            call(service, helper, () -> {});
            assertThat(jdbc.queryForList("select * from shipment")).hasSize(1);
            assertThat(locks.currentAll()).isEmpty();
        });
    }

    private void call(Service service, Helper helper, Runnable fault) {
        if (service == Service.ACQUIRE) {
            try (Lease _ = locks.acquire(LockRequest.of("order"))) {
                call(helper, fault, () -> transaction.executeWithoutResult(_ -> write()));
            }
            return;
        }
        transaction.executeWithoutResult(_ -> {
            Runnable unlock = service == Service.LOCK_UNTIL_COMPLETION
                    ? lock(locks.asLock("order"))
                    : locks.acquire(LockRequest.of("order"))::close;
            application.publishEvent(new Completed(unlock));
            call(helper, fault, this::write);
        });
    }

    /** A method with an annotation does not start after a loss, so its lock is lost while it runs. */
    private void call(Helper helper, Runnable fault, Runnable work) {
        if (helper == Helper.IGNORE) {
            application.getBean(Shop.class).ignoringLoss(() -> {
                fault.run();
                work.run();
            });
            return;
        }
        fault.run();
        Runnable unlock =
                lock(helper == Helper.LOCK ? locks.asLock("order") : new LockManagerRegistry(locks).obtain("order"));
        try {
            work.run();
        } finally {
            unlock.run();
        }
    }

    private static Runnable lock(Lock lock) {
        lock.lock();
        return lock::unlock;
    }

    private void write() {
        jdbc.update("insert into shipment values (1)");
    }
}
