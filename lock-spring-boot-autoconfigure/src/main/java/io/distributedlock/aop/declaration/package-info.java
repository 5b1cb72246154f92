/**
 * Reads the lock annotations of beans and validates them at startup. {@code LockedMethods} caches one
 * {@code LockedMethod} per annotated method. The public types are infrastructure for the auto-configuration.
 */
@NullMarked
package io.distributedlock.aop.declaration;

import org.jspecify.annotations.NullMarked;
