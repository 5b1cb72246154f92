package io.distributedlock.internal.fencing;

import io.distributedlock.LockBackendException;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.fencing.Fence;
import io.distributedlock.fencing.FencingToken;
import io.distributedlock.fencing.StaleTokenException;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Force-releases a lock. If its holder has not yet entered the lock's fence, the fence rejects it from now on. */
public final class ForcedRelease {

    private static final Logger log = LoggerFactory.getLogger(ForcedRelease.class);

    private static final String HOLDER = "forced-release";
    private static final String BLOCKED =
            "A transaction that has entered it is still open, probably that of the former holder,"
                    + " and fenced calls fail until it ends. End its session in the database, or stop its instance";
    private static final String FAILED = "The former holder is fenced off only once the next holder has entered";
    private static final Set<String> LOCK_TIMEOUTS = Set.of(
            "org.springframework.dao.QueryTimeoutException",
            "org.springframework.dao.PessimisticLockingFailureException");

    private final Supplier<String> namespace;
    private final Supplier<@Nullable Fence> fence;

    /**
     * Creates a forced release that also raises the mark in the application's fence.
     *
     * @param namespace the namespace of the locks, which is part of the resource names in the fence
     * @param fence the fence that annotated methods enter; supplies {@code null} if there is none
     */
    public ForcedRelease(Supplier<String> namespace, Supplier<@Nullable Fence> fence) {
        this.namespace = namespace;
        this.fence = fence;
    }

    /**
     * @param warnings receives why the former holder is not fenced off yet
     * @return a token greater than all tokens granted so far
     */
    public long run(LockEngine engine, String name, Consumer<String> warnings) {
        long token = engine.forceRelease(name);
        Fence marks = fence.get();
        if (marks != null) {
            enter(
                    marks,
                    Fence.resourceOf(namespace.get(), name),
                    new FencingToken(name, marks.epoch(), token, HOLDER),
                    warnings);
        }
        return token;
    }

    /** Most stores show no holder during a {@code minHoldTime}. Its work has ended, so there is nobody to fence off. */
    public static void endMinHoldTime(LockEngine engine, String name, Consumer<String> warnings) {
        try {
            engine.forceRelease(name);
        } catch (UnsupportedOperationException _) {
            // The lock may be meant for the store of another manager.
        } catch (LockBackendException e) {
            warnings.accept(e.getMessage() + ". It has no holder there, but a minHoldTime may keep it taken");
        }
    }

    /** Never throws, because the lock has already been released. */
    private static void enter(Fence marks, String resource, FencingToken token, Consumer<String> warnings) {
        try {
            marks.enter(resource, token);
        } catch (StaleTokenException _) {
            // The next holder's token already fences off the former holder.
        } catch (RuntimeException e) {
            String warning = "Could not enter the fence after force-releasing lock '%s' (resource '%s'). %s"
                    .formatted(token.lock(), resource, isBlocked(e) ? BLOCKED : FAILED);
            log.warn("{}", warning, e);
            warnings.accept(warning);
        }
    }

    /** Compares names, because spring-tx is optional. */
    private static boolean isBlocked(RuntimeException failure) {
        return Stream.<Class<?>>iterate(failure.getClass(), Objects::nonNull, Class::getSuperclass)
                .anyMatch(type -> LOCK_TIMEOUTS.contains(type.getName()));
    }
}
