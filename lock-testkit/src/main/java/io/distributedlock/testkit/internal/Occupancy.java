package io.distributedlock.testkit.internal;

import io.distributedlock.LockMode;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Tracks the current holders of a lock, independently of the store. The holders can be threads of one process or,
 * through a memory-mapped file, of several.
 *
 * <p>A holder enters <em>after</em> its grant is known and leaves <em>before</em> its release is sent: then a correct
 * backend never fails the check, however slow the threads are. Fencing tokens order the holders: a shared claim counts
 * the earlier ones against its own permit limit.
 */
public final class Occupancy {

    private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

    /** Offsets into the shared memory. */
    private static final int MUTEX = 0;

    private static final int TURNS = 8;
    private static final int READERS = 16;
    private static final int WRITERS = 24;
    private static final int LAST_TOKEN = 32;
    private static final int LAST_TOKEN_OF_WRITER = 40;
    private static final int LAST_BUILD = 48;

    /** The start of the readers' tokens, one slot per reader. */
    private static final int TOKENS_OF_READERS = 56;

    private static final int SIZE = TOKENS_OF_READERS + 100 * Long.BYTES;

    /** Identifies the build of the library that this process runs, by the location of its classes. */
    private static final long BUILD = String.valueOf(
                    LockGrant.class.getProtectionDomain().getCodeSource())
            .hashCode();

    private final ByteBuffer memory;

    /** Guarded by the mutex, like the shared memory. */
    private int handOvers;

    private Occupancy(ByteBuffer memory) {
        this.memory = memory;
    }

    /** Returns an empty occupancy for the threads of this process. */
    public static Occupancy ofThisProcess() {
        return new Occupancy(ByteBuffer.allocateDirect(SIZE));
    }

    /**
     * Returns the occupancy shared by all processes that use the same file.
     *
     * @param file the file to map; created if it does not exist
     * @throws IOException if the file cannot be mapped
     */
    public static Occupancy in(Path file) throws IOException {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            return new Occupancy(channel.map(FileChannel.MapMode.READ_WRITE, 0, SIZE));
        }
    }

    /** Starts a turn, and returns how many turns all callers have started before it. */
    public long takeTurn() {
        return (long) LONGS.getAndAdd(memory, TURNS, 1L);
    }

    /**
     * Records that a holder enters its critical section.
     *
     * @param grant the holder's grant
     * @throws AssertionError if the holder conflicts with the current ones, or its token is not greater than earlier
     *     tokens
     */
    public void enter(LockGrant grant) {
        LockClaim claim = grant.claim();
        boolean writes = claim.mode() == LockMode.EXCLUSIVE;
        lock();
        try {
            long readers = get(READERS);
            if (get(WRITERS) > 0 || (writes && readers > 0)) {
                throw new AssertionError("%s granted while %s writers and %s readers hold the lock"
                        .formatted(claim.mode(), get(WRITERS), readers));
            }
            long earlier = readersBefore(grant.token());
            if (claim.permits() > 0 && earlier >= claim.permits()) {
                throw new AssertionError("%s holders for %s permits".formatted(earlier + 1, claim.permits()));
            }
            long last = get(writes ? LAST_TOKEN : LAST_TOKEN_OF_WRITER);
            if (grant.token() <= last) {
                throw new AssertionError(
                        "%s granted with token %s after token %s".formatted(claim.mode(), grant.token(), last));
            }
            set(LAST_TOKEN, Math.max(get(LAST_TOKEN), grant.token()));
            if (writes) {
                set(LAST_TOKEN_OF_WRITER, grant.token());
            } else {
                replaceReader(0, grant.token());
            }
            add(writes, 1);
            handOvers += get(LAST_BUILD) != 0 && get(LAST_BUILD) != BUILD ? 1 : 0;
            set(LAST_BUILD, BUILD);
        } finally {
            unlock();
        }
    }

    /** Returns how many holders in this process followed a holder that runs another build of the library. */
    int handOvers() {
        lock();
        try {
            return handOvers;
        } finally {
            unlock();
        }
    }

    /**
     * Records that a holder leaves its critical section.
     *
     * @param grant the holder's grant
     */
    public void leave(LockGrant grant) {
        boolean writes = grant.claim().mode() == LockMode.EXCLUSIVE;
        lock();
        try {
            add(writes, -1);
            if (!writes) {
                replaceReader(grant.token(), 0);
            }
        } finally {
            unlock();
        }
    }

    private long readersBefore(long token) {
        long earlier = 0;
        for (int index = TOKENS_OF_READERS; index < SIZE; index += Long.BYTES) {
            earlier += get(index) > 0 && get(index) < token ? 1 : 0;
        }
        return earlier;
    }

    private void replaceReader(long token, long next) {
        int index = TOKENS_OF_READERS;
        while (get(index) != token) {
            index += Long.BYTES;
        }
        set(index, next);
    }

    private void add(boolean writes, long change) {
        int index = writes ? WRITERS : READERS;
        set(index, get(index) + change);
    }

    private long get(int index) {
        return (long) LONGS.get(memory, index);
    }

    private void set(int index, long value) {
        LONGS.set(memory, index, value);
    }

    @SuppressWarnings("ThreadPriorityCheck") // a monitor cannot span processes
    private void lock() {
        while (!LONGS.compareAndSet(memory, MUTEX, 0L, 1L)) {
            Thread.yield();
        }
    }

    private void unlock() {
        LONGS.setVolatile(memory, MUTEX, 0L);
    }
}
