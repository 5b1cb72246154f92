package io.distributedlock.testserver.storm;

import io.distributedlock.Lease;
import io.distributedlock.LockMode;
import io.distributedlock.testserver.storm.History.Hold;
import io.distributedlock.testserver.storm.History.Kind;
import io.distributedlock.testserver.storm.History.NoteAccess;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;

/** Writes one process's part of the {@link History}. Lines are not buffered, so they survive a kill. */
final class Recorder {

    private final OutputStream file;
    private final AtomicLong ids = new AtomicLong();

    Recorder(String file) throws IOException {
        this.file = new FileOutputStream(file); // unlike a channel, it stays open when a thread is interrupted
    }

    /** The record of one hold, for one thread at a time. */
    final class OpenHold {

        private final Lease lease;
        private Hold hold;

        private OpenHold(Lease lease, Kind kind) {
            long now = System.nanoTime();
            this.lease = lease;
            this.hold = new Hold("", ids.incrementAndGet(), lease.name(), kind, lease.fencingToken(), now, now);
        }

        /** Records what the lease promises now. A lease that is lost before its first update leaves no record. */
        void update() {
            long now = System.nanoTime(); // read first, so that a pause can only shorten the hold
            long remaining = lease.remaining().toNanos();
            if (remaining > 0) {
                hold = hold.withEnd(now + remaining);
                write(hold.line());
            }
        }

        /** Must be called before the release. */
        void end() {
            long now = System.nanoTime();
            if (lease.isHeld() || now < hold.until()) {
                write(hold.withEnd(now).line());
            }
        }
    }

    OpenHold begin(Lease lease, boolean isSemaphore) {
        Kind shared = isSemaphore ? Kind.PERMIT : Kind.READ;
        OpenHold hold = new OpenHold(lease, lease.mode() == LockMode.EXCLUSIVE ? Kind.EXCLUSIVE : shared);
        hold.update();
        return hold;
    }

    long holds() {
        return ids.get();
    }

    void note(NoteAccess access) {
        write(access.line());
    }

    void error(Throwable error) {
        write(("error " + error + " at " + Arrays.toString(error.getStackTrace())).replaceAll("\\R", " "));
    }

    private synchronized void write(String line) {
        try {
            file.write((line + "\n").getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
