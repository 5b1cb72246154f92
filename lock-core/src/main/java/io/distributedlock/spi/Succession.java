package io.distributedlock.spi;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The replies to a release and to the claim that follows it.
 *
 * @param released whether the first holder had the grant
 * @param acquired the grant of the next claim
 * @deprecated the engine releases and acquires in two calls
 * @hidden
 */
@Deprecated(since = "0.1.0")
public record Succession(CompletableFuture<Boolean> released, CompletableFuture<Optional<LockGrant>> acquired) {}
