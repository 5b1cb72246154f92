package io.distributedlock.spi;

/**
 * The features that a backend supports in addition to exclusive locks.
 *
 * @param shared several holders at a time
 * @param permits a limit on shared holders
 * @param fairQueue claims are granted in the order of their arrival at the store
 * @param tokenRanges a grant can reserve several tokens
 * @param keep a released lock can stay taken for a time without an owner
 * @param lockDelay an expired lock can stay taken for a further time
 * @param forceRelease a lock can be taken from its holder
 * @param leasePerLock each lock has its own lease time
 * @deprecated every backend supports all of these features
 * @hidden
 */
@Deprecated(since = "0.1.0")
public record BackendCapabilities(
        boolean shared,
        boolean permits,
        boolean fairQueue,
        boolean tokenRanges,
        boolean keep,
        boolean lockDelay,
        boolean forceRelease,
        boolean leasePerLock) {}
