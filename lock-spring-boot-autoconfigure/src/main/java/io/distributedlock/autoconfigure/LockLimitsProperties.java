package io.distributedlock.autoconfigure;

import io.distributedlock.internal.diagnostics.InvalidLockConfigurationException;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Limits that keep a burst of calls or an unreachable store from exhausting the heap.
 *
 * @param maxNamesPerCall How many locks one call may acquire together. A call with more gets an
 *     IllegalArgumentException.
 * @param maxWaitingCalls How many calls of this instance may wait at the same time, for a holder or for the store.
 *     Further calls fail immediately with a LockBackendException. Default is 50000, or one per 10 kB of the maximum
 *     heap if that is less.
 */
@ConfigurationProperties("lock.limits")
public record LockLimitsProperties(
        @DefaultValue("10000") int maxNamesPerCall,
        @Nullable Integer maxWaitingCalls) {

    /** Rejects limits that no call could meet. */
    public LockLimitsProperties {
        requirePositive("max-names-per-call", maxNamesPerCall);
        requirePositive("max-waiting-calls", maxWaitingCalls);
    }

    private static void requirePositive(String key, @Nullable Integer value) {
        if (value != null && value < 1) {
            throw new InvalidLockConfigurationException(
                    "lock.limits.%s=%d would refuse every call".formatted(key, value),
                    "Set it to 1 or more, or remove it");
        }
    }
}
