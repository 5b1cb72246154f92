package io.distributedlock.spi.support;

/**
 * An entry of a {@link TimerHeap}. It stores its own heap index, so finding it needs no search and no extra object.
 *
 * <p>Not for applications: public only because other packages of this library use it.
 *
 * @hidden
 */
public abstract class HeapEntry {

    static final int NOT_IN_HEAP = -1;

    /** Owned by the heap, and guarded by the same lock. */
    int index = NOT_IN_HEAP;
}
