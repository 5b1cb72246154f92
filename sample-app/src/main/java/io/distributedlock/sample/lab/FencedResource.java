package io.distributedlock.sample.lab;

import io.distributedlock.LockMode;
import io.distributedlock.fencing.Fence;
import io.distributedlock.fencing.FencingToken;
import io.distributedlock.fencing.StaleTokenException;
import java.util.Locale;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.springframework.stereotype.Component;

/** The stock that all instances sell from. A real fence in the sample's database protects it. */
@Component
final class FencedResource {

    /** The outcome of a write. */
    enum Outcome {
        ACCEPTED,
        /** The fence has seen a greater token. */
        REFUSED,
        /** The write overwrote a newer one by another instance. */
        CLASH,
        /** Nothing was written: the holder of a shared lock only read. */
        READ;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    private static final int FULL = 999;

    private final Fence fence;
    /** The database outlasts the stock, which is in memory, and so must not apply the marks of an earlier run. */
    private final String namespace = "laboratory-" + UUID.randomUUID();

    /** The claim of the last write that passed the fence. */
    private @Nullable Claim latest;

    private @Nullable String lastWriter;
    private long lastWrite;
    private int stock = FULL;

    FencedResource(Fence fence) {
        this.fence = fence;
    }

    /** The greatest token so far, as the page shows it. */
    int seen() {
        return latest == null ? 0 : latest.number;
    }

    int stock() {
        return stock;
    }

    /** Reads the stock for a new sale, and refills it before it runs out. */
    int read() {
        if (stock < 10) {
            stock = FULL;
        }
        return stock;
    }

    /** Whether the latest token is from another store than this claim's. */
    boolean isOfOtherStore(Claim claim) {
        return latest != null && !latest.store.equals(claim.store);
    }

    /**
     * Accepts or refuses the sale of one piece.
     *
     * @param holder the id of the lease in the store
     */
    Outcome write(Claim claim, String holder) {
        Outcome outcome = outcome(claim, holder);
        if (outcome == Outcome.READ) {
            return outcome;
        }
        if (outcome == Outcome.ACCEPTED) {
            claim.stock = stock;
        }
        claim.stock--;
        if (outcome != Outcome.REFUSED) {
            stock = claim.stock;
            lastWriter = claim.instance;
            lastWrite = System.currentTimeMillis();
        }
        if (outcome == Outcome.ACCEPTED && claim.token > 0) {
            latest = claim;
        }
        return outcome;
    }

    private Outcome outcome(Claim claim, String holder) {
        if (claim.token == 0) {
            boolean changedSince = lastWrite > claim.since && !claim.instance.equals(lastWriter);
            return changedSince ? Outcome.CLASH : Outcome.ACCEPTED;
        }
        if (claim.mode == LockMode.SHARED) {
            return Outcome.READ;
        }
        if ((latest == null || latest.epoch <= claim.epoch) && enters(claim, holder)) {
            return Outcome.ACCEPTED;
        }
        return claim.isFenced ? Outcome.REFUSED : Outcome.CLASH;
    }

    /** Unfenced writes enter too, so that the fence knows the latest token when it is turned on. */
    private boolean enters(Claim claim, String holder) {
        try {
            String resource = Fence.resourceOf(namespace, String.valueOf(claim.epoch));
            fence.enter(resource, new FencingToken("laboratory", fence.epoch(), claim.token, holder));
            return true;
        } catch (StaleTokenException _) {
            return false;
        }
    }
}
