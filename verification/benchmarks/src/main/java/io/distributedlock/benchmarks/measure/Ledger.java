package io.distributedlock.benchmarks.measure;

import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Two counters in a memory-mapped file, which several JVMs update by read-modify-write, like a database row. Only the
 * lock protects the first. The second is also fenced: a write is rejected once a greater token has been seen.
 */
public final class Ledger {

    private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final int NUMBER = 0;
    private static final int FENCED = Long.BYTES;
    private static final int TOKEN = 2 * Long.BYTES;
    private static final int SIZE = 3 * Long.BYTES;

    private final ByteBuffer shared;

    /** Maps the file, and creates it if necessary. */
    public Ledger(Path file) throws IOException {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            shared = channel.map(FileChannel.MapMode.READ_WRITE, 0, SIZE);
        }
    }

    /** Returns the unfenced counter. */
    public long number() {
        return (long) LONGS.getVolatile(shared, NUMBER);
    }

    /** Writes the unfenced counter. */
    public void write(long number) {
        LONGS.setVolatile(shared, NUMBER, number);
    }

    /** Records a fencing token. Call this before reading. */
    public void enter(long token) {
        if (token > greatestToken()) {
            LONGS.setVolatile(shared, TOKEN, token);
        }
    }

    /** Returns the fenced counter. */
    public long fencedNumber() {
        return (long) LONGS.getVolatile(shared, FENCED);
    }

    /**
     * Writes the fenced counter.
     *
     * @param number the new value
     * @param token the writer's fencing token
     * @return {@code false} if the write was rejected because a greater token has been seen
     */
    public boolean write(long number, long token) {
        if (token < greatestToken()) {
            return false;
        }
        LONGS.setVolatile(shared, FENCED, number);
        return true;
    }

    private long greatestToken() {
        return (long) LONGS.getVolatile(shared, TOKEN);
    }
}
