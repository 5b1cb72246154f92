package io.distributedlock.autoconfigure;

import io.distributedlock.internal.diagnostics.InvalidLockConfigurationException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.ConstructorBinding;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Limits that keep a burst of calls or an unreachable store from exhausting the heap and the threads.
 *
 * @param maxNamesPerCall How many locks one call may acquire together. A call with more gets an
 *     IllegalArgumentException.
 * @param maxWaitingCalls How many calls of this instance may wait at the same time, for a holder or for the store.
 *     Further calls fail immediately with a LockBackendException. Default is 50000, or one per 10 kB of the maximum
 *     heap if that is less.
 * @param maxWaitingCallsInOutage How many calls may keep waiting once the store has been failing for longer than their
 *     wait time, and at least 3 s. Further calls fail immediately with a LockBackendException.
 */
@ConfigurationProperties("lock.limits")
public record LockLimitsProperties(
        @DefaultValue("10000") int maxNamesPerCall,
        @Nullable Integer maxWaitingCalls,
        @DefaultValue("16") int maxWaitingCallsInOutage) {

    /** Rejects limits that no call could meet. */
    @ConstructorBinding
    public LockLimitsProperties {
        requirePositive("max-names-per-call", maxNamesPerCall);
        requirePositive("max-waiting-calls", maxWaitingCalls);
        requirePositive("max-waiting-calls-in-outage", maxWaitingCallsInOutage);
    }

    /** Creates limits with the default for outages. */
    public LockLimitsProperties(int maxNamesPerCall, @Nullable Integer maxWaitingCalls) {
        this(maxNamesPerCall, maxWaitingCalls, 16);
    }

    private static void requirePositive(String key, @Nullable Integer value) {
        if (value != null && value < 1) {
            throw new InvalidLockConfigurationException(
                    "lock.limits.%s=%s would refuse every call".formatted(key, value),
                    "Set it to 1 or more, or remove it");
        }
    }
}
