package io.distributedlock;

/** Whether a lock is exclusive or shared. */
public enum LockMode {

    /** A single holder. */
    EXCLUSIVE,

    /** Several shared holders, but no exclusive one: a read lock, or a semaphore when permits limit the holders. */
    SHARED
}
