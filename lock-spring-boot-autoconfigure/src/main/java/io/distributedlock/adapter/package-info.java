/** Adapters to the lock interfaces of ShedLock and Spring Integration, so that existing code need not change. */
@NullMarked
package io.distributedlock.adapter;

import org.jspecify.annotations.NullMarked;
