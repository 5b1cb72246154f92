package io.distributedlock.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.data.Stat;

/**
 * The nodes {@code <namespace>/#notes/<bucket>/<hash>}, which list the locks whose note has no text.
 * {@link NoteCleanup} needs them because a list of all locks can exceed the size limit of a reply.
 *
 * <p>A bucket also guards its notes. A node that is deleted and created again restarts at version 0, so its version
 * alone would let a paused client overwrite or delete a later note. Each deletion of a note therefore raises the
 * version of its bucket, and each change checks the version that the bucket had before the note was read. Buckets are
 * never deleted.
 */
final class NoteIndex {

    /** The version of a node that does not exist. */
    static final int MISSING = -1;

    /** A reply of 1 MB lists 26,000 entries, so there is room for over 20 million. */
    private static final int BUCKETS = 1024;

    private final Requests requests;
    private final LockPaths paths;

    NoteIndex(Requests requests, LockPaths paths) {
        this.requests = requests;
        this.paths = paths;
    }

    /** Cannot collide with a lock, because lock names are URL-encoded. */
    String root() {
        return paths.base() + "/#notes";
    }

    /** @param lock the path of a lock */
    String bucket(String lock) {
        return root() + "/" + Math.floorMod(hash(lock).getLeastSignificantBits(), BUCKETS);
    }

    CompletableFuture<Integer> version(String bucket) {
        return requests.stat(bucket).thenApply(reply -> {
            Stat stat = reply.stat();
            return stat == null ? MISSING : stat.getVersion();
        });
    }

    CompletableFuture<Reply> createBucket(String lock) {
        return requests.create(root(), CreateMode.PERSISTENT, new byte[0])
                .thenCompose(_ -> requests.create(bucket(lock), CreateMode.PERSISTENT, new byte[0]));
    }

    /**
     * Adds a lock to the index if it is absent. Must follow the write of the note, or a cleanup could remove the entry.
     */
    CompletableFuture<Reply> add(String lock) {
        return createEntry(lock)
                .thenCompose(entry -> entry.isNoNode()
                        ? createBucket(lock).thenCompose(_ -> createEntry(lock))
                        : CompletableFuture.completedFuture(entry));
    }

    /** Returns the path of the lock that the data of an entry names. */
    String lockIn(byte[] entry) {
        return paths.base() + "/" + new String(entry, UTF_8);
    }

    private CompletableFuture<Reply> createEntry(String lock) {
        return requests.create(bucket(lock) + "/" + hash(lock), CreateMode.PERSISTENT, nameOf(lock));
    }

    private static UUID hash(String lock) {
        return UUID.nameUUIDFromBytes(nameOf(lock));
    }

    /** Returns the last path segment, because the parents differ between clients with and without a chroot. */
    private static byte[] nameOf(String lock) {
        return lock.substring(lock.lastIndexOf('/') + 1).getBytes(UTF_8);
    }
}
