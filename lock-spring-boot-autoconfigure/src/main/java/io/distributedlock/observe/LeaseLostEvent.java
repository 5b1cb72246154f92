package io.distributedlock.observe;

import io.distributedlock.LeaseInfo;
import io.distributedlock.LossReason;
import java.time.Duration;

/**
 * Application event for a lease that ended before its holder released it.
 *
 * @param lease the lease
 * @param reason why the lease ended
 * @param late time from the end of the lease until this instance noticed; its holder may have overlapped with the next
 *     one for this long
 */
public record LeaseLostEvent(LeaseInfo lease, LossReason reason, Duration late) {}
