package io.distributedlock.internal.jpa;

import io.distributedlock.LockListener;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import java.lang.StackWalker.StackFrame;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns, once per method, about a lock that is requested while the thread's JPA session holds entities. As a listener,
 * it covers locks in code. The advice reports annotated methods itself, because they are not on the stack yet.
 */
public final class StaleEntityWarning implements LockListener {

    private static final Logger log = LoggerFactory.getLogger(StaleEntityWarning.class);

    private static final String LIBRARY = LockManager.class.getPackageName() + ".";
    private static final String ADVICE = LIBRARY + "aop.";

    private final Set<Object> warned = ConcurrentHashMap.newKeySet();

    /** Runs on the caller's thread, and not for a lock that the caller already holds. */
    @Override
    public LockListener requested(LockRequest request) {
        if (JpaSessions.holdEntities()) {
            StackWalker.getInstance().walk(StaleEntityWarning::blockingCaller).ifPresent(this::warn);
        }
        return this;
    }

    /** Logs the warning, unless this method already got it. */
    public void warn(Object method) {
        if (warned.add(method)) {
            log.warn(
                    "{} requested a lock while its JPA session already held entities."
                            + " JPA does not reload them under the lock, so they may be stale, and updates may be lost."
                            + " Set spring.jpa.open-in-view=false and acquire the lock outside the transaction,"
                            + " or call EntityManager.refresh under the lock.",
                    method);
        }
    }

    /** Empty for annotated methods, and for asynchronous calls, whose work does not run in the caller's session. */
    private static Optional<String> blockingCaller(Stream<StackFrame> frames) {
        return frames.filter(frame -> !frame.getClassName().startsWith("java."))
                .filter(frame -> !isIn(LIBRARY, frame)
                        || isIn(ADVICE, frame)
                        || frame.getMethodName().endsWith("Async"))
                .findFirst()
                .filter(frame -> !isIn(LIBRARY, frame))
                .map(frame -> frame.getClassName() + "." + frame.getMethodName());
    }

    private static boolean isIn(String packagePrefix, StackFrame frame) {
        return frame.getClassName().startsWith(packagePrefix);
    }
}
