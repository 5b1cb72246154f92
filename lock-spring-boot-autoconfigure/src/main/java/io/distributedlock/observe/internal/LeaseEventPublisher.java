package io.distributedlock.observe.internal;

import io.distributedlock.LeaseInfo;
import io.distributedlock.LockListener;
import io.distributedlock.LossReason;
import io.distributedlock.observe.LeaseLostEvent;
import java.time.Duration;
import org.springframework.context.ApplicationEventPublisher;

/** Publishes a {@link LeaseLostEvent} for each lost lease. */
public final class LeaseEventPublisher implements LockListener {

    private final ApplicationEventPublisher publisher;

    /**
     * Creates the listener.
     *
     * @param publisher the publisher, which is called on the thread that detected the loss
     */
    public LeaseEventPublisher(ApplicationEventPublisher publisher) {
        this.publisher = publisher;
    }

    @Override
    public void lost(LeaseInfo lease, LossReason reason, Duration late) {
        publisher.publishEvent(new LeaseLostEvent(lease, reason, late));
    }
}
