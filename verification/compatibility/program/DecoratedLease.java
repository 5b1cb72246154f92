package program;

import io.distributedlock.Lease;
import io.distributedlock.LockMode;
import io.distributedlock.LossReason;
import io.distributedlock.ReleaseOutcome;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** A decorator that implements the methods that the released version requires. */
record DecoratedLease(Lease lease) implements Lease {

    @Override
    public String name() {
        return lease.name();
    }

    @Override
    public String holder() {
        return lease.holder();
    }

    @Override
    public long fencingToken() {
        return lease.fencingToken();
    }

    @Override
    public LockMode mode() {
        return lease.mode();
    }

    @Override
    public boolean isHeld() {
        return lease.isHeld();
    }

    @Override
    public Duration remaining() {
        return lease.remaining();
    }

    @Override
    public void extend(Duration time) {
        lease.extend(time);
    }

    @Override
    public void ensureHeld() {
        lease.ensureHeld();
    }

    @Override
    public CompletionStage<LossReason> lost() {
        return lease.lost();
    }

    @Override
    public ReleaseOutcome release() {
        return lease.release();
    }

    @Override
    public void close() {
        lease.close();
    }
}
