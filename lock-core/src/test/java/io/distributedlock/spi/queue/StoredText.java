package io.distributedlock.spi.queue;

import io.distributedlock.HolderInfo;
import io.distributedlock.spi.LockClaim;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/** A store with one lock. Only the test moves its clock. */
final class StoredText {

    static final Duration LEASE = Duration.ofSeconds(15);

    String text = "";
    private long written;
    private long micros = 1_000_000;

    void pass(Duration time) {
        micros += time.toNanos() / 1000;
    }

    long now() {
        return micros;
    }

    LockQueue read() {
        return LockQueue.read(text, written);
    }

    /** Writes what the step changed. */
    <T> T step(Function<LockQueue, T> step) {
        LockQueue queue = read();
        T result = step.apply(queue);
        if (queue.isChanged()) {
            text = queue.text();
            written = micros;
        }
        return result;
    }

    /** Returns whether the claim has the lock. */
    boolean ask(LockClaim claim) {
        step(queue -> {
            queue.ask(claim, "here", micros);
            return claim;
        });
        return holders().contains(claim.holder());
    }

    boolean release(LockClaim claim) {
        return release(claim, Duration.ZERO);
    }

    boolean release(LockClaim claim, Duration keep) {
        return step(queue -> queue.release(claim, keep, micros));
    }

    boolean renew(LockClaim claim, long token) {
        return step(queue -> queue.renew(new LockGrant(claim, token, 1, 0, claim.leaseTime()), micros));
    }

    long forceRelease() {
        step(queue -> {
            queue.forceRelease(micros);
            return queue;
        });
        return read().raisedTo();
    }

    List<String> holders() {
        return read().describe("lock", micros).holders().stream()
                .map(holder -> holder.holder())
                .toList();
    }

    int waiters() {
        return read().describe("lock", micros).waiters().size();
    }

    long tokenOf(LockClaim claim) {
        return read().of(claim.holder()).token();
    }

    /** An exclusive claim with a wait time of one minute. */
    static LockClaim exclusive(String holder) {
        HolderInfo info = new HolderInfo("application", "instance", "thread");
        return LockClaim.exclusive("lock", holder, LEASE, info).withWaitTime(Duration.ofMinutes(1));
    }

    static LockClaim shared(String holder) {
        return shared(holder, 0);
    }

    static LockClaim shared(String holder, int permits) {
        return exclusive(holder).shared(permits);
    }
}
