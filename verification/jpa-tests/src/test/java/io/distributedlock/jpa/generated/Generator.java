package io.distributedlock.jpa.generated;

import io.distributedlock.jpa.generated.Part.Block;
import io.distributedlock.jpa.generated.Part.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;

/** Arranges steps in transactions and locks. A seed determines the request. */
final class Generator {

    private static final List<Kind> LOCKS = List.of(Kind.LOCKED, Kind.LOCKED_TRANSACTION, Kind.LOCK_IN_CODE);
    private static final List<Kind> OTHERS = List.of(Kind.TRANSACTION, Kind.TRANSACTION, Kind.READ_ONLY);

    private final SplittableRandom random;
    private final boolean hasRival;
    private long nextId = 10;

    Generator(long seed, boolean hasRival) {
        this.random = new SplittableRandom(seed);
        this.hasRival = hasRival;
    }

    /** What surrounds a step. The outermost transaction decides whether it may write. */
    private record Around(int depth, boolean isLocked, boolean hasTransaction, boolean mayWrite) {

        Around enter(Kind kind) {
            boolean writes = kind == Kind.TRANSACTION || kind == Kind.LOCKED_TRANSACTION;
            return new Around(
                    depth + 1,
                    isLocked || kind.locks(),
                    hasTransaction || writes || kind == Kind.READ_ONLY,
                    hasTransaction ? mayWrite : writes);
        }
    }

    /** Returns a request with one session, and at least one lock. */
    Block request() {
        Kind kind = random.nextInt(3) > 0 ? Kind.OPEN_IN_VIEW : pick(OTHERS);
        Around inside = new Around(0, false, false, false).enter(kind);
        List<Part> parts = parts(inside, 2 + random.nextInt(5));
        parts.add(1 + random.nextInt(parts.size()), block(pick(LOCKS), inside));
        parts.add(Steps.lookAtAll());
        return new Block(kind, "", parts);
    }

    private Block block(Kind kind, Around around) {
        String rival = hasRival && kind.locks() ? pick(Steps.ofRival(course(), nextId++)) : "";
        return new Block(kind, rival, parts(around.enter(kind), 1 + random.nextInt(3)));
    }

    private List<Part> parts(Around around, int count) {
        List<Part> parts = new ArrayList<>();
        while (parts.size() < count) {
            boolean isBlock = around.depth() < 3 && random.nextInt(3) == 0;
            parts.add(isBlock ? block(pick(random.nextBoolean() ? LOCKS : OTHERS), around) : step(around));
        }
        return parts;
    }

    private Part step(Around around) {
        Steps steps = new Steps(course(), nextId++);
        if (hasRival) {
            boolean changes = around.isLocked() && around.mayWrite() && random.nextInt(4) > 0;
            return pick(changes ? steps.changesUnderTheLock() : steps.reads());
        }
        return pick(
                switch (random.nextInt(around.mayWrite() ? 3 : 2)) {
                    case 0 -> steps.reads();
                    case 1 -> steps.changes();
                    default -> steps.writes();
                });
    }

    private long course() {
        return random.nextInt(4) == 0 ? 2 : 1;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
