package io.distributedlock.faults;

import io.distributedlock.Lease;
import io.distributedlock.LockLostException;
import io.distributedlock.LockRequest;
import io.distributedlock.election.LeaderElection;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.redis.RedisLockBackend;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;

/**
 * An instance that competes for leadership of a role, in a separate JVM. While it leads, it writes its fencing token to
 * a file that rejects smaller ones. Prints the first write of each leadership, and each rejection.
 */
@SuppressWarnings("SystemOut") // the test reads the output
final class LeaderProcess implements LeaderElection.Listener {

    private static final String ROLE = "billing";

    private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());

    /**
     * The highest token so far. All instances share it without a lock, because a paused instance would keep that lock.
     */
    private final ByteBuffer resource;

    private long lastWritten;

    private LeaderProcess(Path file) throws IOException {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            resource = channel.map(FileChannel.MapMode.READ_WRITE, 0, Long.BYTES);
        }
    }

    public static void main(String[] arguments) throws Exception {
        LeaderProcess instance = new LeaderProcess(Path.of(arguments[1]));
        LockEngine locks = LockEngine.builder(
                        RedisLockBackend.builder(RedisURI.create(arguments[0])).build())
                .leaseTime(Duration.parse(arguments[2]))
                .build();
        LeaderElection election = new LeaderElection(locks, List.of(ROLE), instance);
        election.start();
        System.out.println("READY");
        while (true) {
            try {
                election.runIfLeader(ROLE, () -> instance.write(locks));
            } catch (LockLostException _) {
                // The process was paused mid-task: its write was either rejected or came before the next leader's.
            }
            Thread.sleep(10); // the interval of a continuously running job
        }
    }

    @Override
    public void revoked(String role, Lease leadership) {
        System.out.println("REVOKED " + leadership.fencingToken());
    }

    private void write(LockEngine locks) {
        long token;
        try (Lease leadership = locks.acquire(LockRequest.of("leader:" + ROLE))) {
            token = leadership.fencingToken();
        }
        long greatest = (long) LONGS.getVolatile(resource, 0);
        while (token > greatest && !LONGS.compareAndSet(resource, 0, greatest, token)) {
            greatest = (long) LONGS.getVolatile(resource, 0);
        }
        if (token < greatest) {
            System.out.println("REFUSED " + token);
            return;
        }
        if (token != lastWritten) {
            System.out.println("WRITES " + token);
            lastWritten = token;
        }
    }
}
