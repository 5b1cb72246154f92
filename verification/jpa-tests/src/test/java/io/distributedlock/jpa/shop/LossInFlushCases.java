package io.distributedlock.jpa.shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.distributedlock.LockLostException;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.jpa.shop.ShopApplication.BeforeCommit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Hibernate sends its writes during the commit. A lock that is lost meanwhile rolls them back. */
abstract class LossInFlushCases extends ShopFixture {

    LossInFlushCases(Shop shop) {
        super(shop);
    }

    private void sellAndLoseTheLockInTheFlush() {
        item().sell();
        Model.IN_FLUSH.set(() -> ((LockEngine) locks).forceRelease("item:1"));
    }

    private void rollsBack(ThrowingCallable call) {
        assertThatExceptionOfType(LockLostException.class).isThrownBy(call);
        assertThat(storedStock()).isEqualTo(1000);
        stock.sell(1);
        assertThat(storedStock()).isEqualTo(999);
    }

    @Test
    void annotation() {
        rollsBack(() -> stock.locked("item:1", this::sellAndLoseTheLockInTheFlush));
    }

    @Test
    void annotationInsideTheTransaction() {
        rollsBack(() -> stock.inTransaction(() -> stock.locked("item:1", this::sellAndLoseTheLockInTheFlush)));
    }

    @Test
    void codeAroundTheTransaction() {
        rollsBack(() -> inCode("item:1", () -> stock.inTransaction(this::sellAndLoseTheLockInTheFlush)));
    }

    @Test
    void codeInsideTheTransaction() {
        rollsBack(() -> stock.inTransaction(() -> inCode("item:1", this::sellAndLoseTheLockInTheFlush)));
    }

    @Test
    void listenerWritesBeforeTheCommit() {
        BeforeCommit sale = new BeforeCommit(this::sellAndLoseTheLockInTheFlush);
        rollsBack(() -> stock.locked("item:1", () -> shop.context.publishEvent(sale)));
    }

    @Test
    void methodThatIgnoresLossesCommits() {
        stock.ignoringLoss(this::sellAndLoseTheLockInTheFlush);
        assertThat(storedStock()).isEqualTo(999);
    }
}
