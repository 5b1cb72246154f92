package io.distributedlock.observe.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.Locking;
import io.distributedlock.LossReason;
import io.distributedlock.observe.LeaseLostEvent;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.springframework.context.event.EventListener;

class LeaseEventPublisherTests {

    static class LossListener {

        final List<LeaseLostEvent> losses = new CopyOnWriteArrayList<>();

        @EventListener
        void onLoss(LeaseLostEvent event) {
            losses.add(event);
        }
    }

    @Test
    void lostLeasePublishesAnEvent() {
        Locking.application(LossListener.class).run(context -> {
            LossListener listener = context.getBean(LossListener.class);
            try (Lease lease = context.getBean(LockManager.class)
                    .acquire(LockRequest.of("order").maxHoldTime(Duration.ofMillis(100)))) {
                await().until(() -> !listener.losses.isEmpty());
                assertThat(listener.losses).singleElement().satisfies(event -> {
                    assertThat(event.lease().name()).isEqualTo("order");
                    assertThat(event.lease().fencingToken()).isEqualTo(lease.fencingToken());
                    assertThat(event.reason()).isEqualTo(LossReason.MAX_HOLD_TIME);
                    assertThat(event.late()).isBetween(Duration.ZERO, Duration.ofSeconds(30));
                });
            }
        });
    }
}
