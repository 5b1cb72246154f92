package io.distributedlock.internal.job;

import java.util.HashSet;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns if one firing has both completed and skipped calls under the same lock. Advice outside the lock then calls the
 * method several times, and no other instance is certain to do the work of the skipped calls.
 */
final class SkippedCallWarning {

    private static final Logger log = LoggerFactory.getLogger(SkippedCallWarning.class);

    private final Set<String> completed = new HashSet<>();
    private final Set<String> skipped = new HashSet<>();

    /** Records a call that has ended without an exception. */
    synchronized void returned(JobSpec job, Due due, boolean hasRun) {
        String lock = job.lock().name();
        if ((hasRun ? completed : skipped).add(lock) && (hasRun ? skipped : completed).contains(lock)) {
            log.warn(
                    "Skipped a call of {}, due {}: advice outside its lock calls it several times in one firing, for"
                            + " example for each tenant. Order that aspect inside the lock: remove its @Order, or give"
                            + " it an order above lock.advisor-order",
                    job.method(),
                    due.time());
        }
    }
}
