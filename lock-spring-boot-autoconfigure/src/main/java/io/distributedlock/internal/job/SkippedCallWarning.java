package io.distributedlock.internal.job;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns if one firing has both completed and skipped calls under the same lock. Advice outside the lock then calls the
 * method several times, and no other instance is certain to do the work of the skipped calls.
 */
final class SkippedCallWarning {

    private static final Logger log = LoggerFactory.getLogger(SkippedCallWarning.class);

    private final Set<List<String>> completed = new HashSet<>();
    private final Set<List<String>> skipped = new HashSet<>();

    /** Records a call that has ended without an exception. */
    synchronized void returned(String job, List<String> locks, boolean hasRun) {
        if ((hasRun ? completed : skipped).add(locks) && (hasRun ? skipped : completed).contains(locks)) {
            log.warn(
                    "Skipped a call of {}: advice outside its lock calls it several times in one firing,"
                            + " for example for each tenant. Order that aspect inside the lock:"
                            + " remove its @Order, or give it an order above lock.advisor-order",
                    job);
        }
    }
}
