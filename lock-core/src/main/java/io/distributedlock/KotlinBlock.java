package io.distributedlock;

import org.jspecify.annotations.Nullable;

/**
 * The type of a Kotlin lambda for {@link LockManager#withLock(LockRequest, KotlinBlock)}. Java code does not need it.
 *
 * @param <T> what it returns
 * @hidden
 */
@FunctionalInterface
public interface KotlinBlock<T extends @Nullable Object> {

    /**
     * Does the work.
     *
     * @return its result
     * @throws Throwable if the work fails
     */
    T get() throws Throwable;
}
