package io.distributedlock.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.distributedlock.spi.LockClaim;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.data.Stat;
import org.jspecify.annotations.Nullable;

/** Creates a claim's node, and any missing parent nodes. */
final class ClaimCreation {

    /** Another instance may delete the lock's empty node concurrently, but is unlikely to do so repeatedly. */
    private static final int MAX_ATTEMPTS = 5;

    /**
     * The result of a creation.
     *
     * @param path the node of the claim
     * @param seen the queue right after the creation. It may lack this claim if the client reordered the requests
     */
    record Created(String path, Stat stat, ClaimQueue seen) {}

    private final Session session;
    private final Requests requests;
    private final String lock;
    private final LockClaim claim;

    ClaimCreation(Session session, String lock, LockClaim claim) {
        this.session = session;
        this.requests = session.requests();
        this.lock = lock;
        this.claim = claim;
    }

    /** Takes one round trip, unless the parents of the lock's node are missing. */
    CompletableFuture<Created> create() {
        return create(1, null);
    }

    private CompletableFuture<Created> create(int attempt, @Nullable Throwable parentsFailure) {
        LockNodeCache nodes = session.nodes();
        CompletableFuture<Reply> container = nodes.exists(lock) ? null : requests.createContainer(lock);
        if (container != null) {
            // Track the container, which must be deleted later even if the claim gets no node.
            container.thenAccept(reply -> nodes.seen(lock, !reply.isNoNode()));
        }
        CompletableFuture<Reply> created = requests.create(
                ClaimPath.prefix(lock, claim),
                CreateMode.EPHEMERAL_SEQUENTIAL,
                claim.info().encoded().getBytes(UTF_8));
        CompletableFuture<ClaimQueue> seen = requests.children(lock)
                .handle((reply, failure) -> new ClaimQueue(lock, failure == null ? reply.children() : List.of()));
        return created.thenCompose(reply -> {
            Stat stat = reply.stat();
            nodes.seen(lock, stat != null);
            if (stat != null) {
                return seen.thenApply(queue -> new Created(lock + "/" + reply.createdNode(), stat, queue));
            }
            if (attempt == MAX_ATTEMPTS) {
                return CompletableFuture.failedFuture(
                        new IOException("'%s' was deleted %s times in a row while a claim was entering it"
                                .formatted(lock, MAX_ATTEMPTS)));
            }
            return container == null
                    ? create(attempt + 1, parentsFailure)
                    : container.thenCompose(above -> createAgain(attempt + 1, above, parentsFailure));
        });
    }

    /** Retries after the lock's node was missing: either its parents do not exist, or its last claim has just left. */
    private CompletableFuture<Created> createAgain(int attempt, Reply container, @Nullable Throwable parentsFailure) {
        if (!container.isNoNode()) {
            return create(attempt, null);
        }
        if (parentsFailure != null) {
            return CompletableFuture.failedFuture(parentsFailure);
        }
        List<CompletableFuture<Reply>> parents =
                requests.createParents(session.paths().parents());
        return CompletableFuture.allOf(parents.toArray(CompletableFuture[]::new))
                // A client without permission to create a parent is rejected even if the parent exists.
                .handle((_, failure) -> Optional.ofNullable(failure))
                .thenCompose(failure ->
                        failure.isEmpty() && parents.getFirst().join().isNoNode()
                                ? CompletableFuture.failedFuture(missingChroot())
                                : create(attempt, failure.orElse(null)));
    }

    /** If even the topmost parent cannot be created, the client's chroot must be missing. */
    private IOException missingChroot() {
        Connection connection = session.connection();
        return new IOException("ZooKeeper at %s has no node '%s', which is this client's chroot; create it: create %s"
                .formatted(connection.address(), connection.chroot(), connection.chroot()));
    }
}
