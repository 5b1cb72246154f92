package io.distributedlock.sample.lab;

import io.distributedlock.LockMode;
import io.distributedlock.fencing.Fence;
import io.distributedlock.fencing.FencingToken;
import io.distributedlock.fencing.StaleTokenException;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.annotation.Value;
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
    private final String sample;

    /** The store that issued the tokens. Tokens of different stores are not comparable. */
    private String store = "";

    private long lastToken;
    private int lastNumber;
    private @Nullable String lastWriter;
    private long lastWrite;
    private int stock = FULL;

    /** @param sample separates the resources of several running samples */
    FencedResource(Fence fence, @Value("${sample.instance}") String sample) {
        this.fence = fence;
        this.sample = sample;
    }

    /** The greatest token so far, as the page shows it. */
    int seen() {
        return lastNumber;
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

    /**
     * Accepts or refuses the sale of one piece.
     *
     * @param holder the id of the lease in the store
     * @param settings which store the token comes from, and whether the fence is on
     */
    Outcome write(Claim claim, String holder, LabSettings settings) {
        if (!store.equals(settings.store())) {
            store = settings.store();
            lastToken = 0;
            lastNumber = 0;
        }
        Outcome outcome = outcome(claim, holder, settings.fence());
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
            lastToken = claim.token;
            lastNumber = claim.number;
        }
        return outcome;
    }

    private Outcome outcome(Claim claim, String holder, boolean isFenced) {
        if (claim.token == 0) {
            boolean changedSince = lastWrite > claim.since && !claim.instance.equals(lastWriter);
            return changedSince ? Outcome.CLASH : Outcome.ACCEPTED;
        }
        if (claim.mode == LockMode.SHARED) {
            return Outcome.READ;
        }
        if (!isFenced) {
            return claim.token < lastToken ? Outcome.CLASH : Outcome.ACCEPTED;
        }
        try {
            String resource = Fence.resourceOf("laboratory-" + sample, store);
            fence.enter(resource, new FencingToken("laboratory", fence.epoch(), claim.token, holder));
            return Outcome.ACCEPTED;
        } catch (StaleTokenException _) {
            return Outcome.REFUSED;
        }
    }
}
