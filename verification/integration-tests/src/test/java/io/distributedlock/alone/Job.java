package io.distributedlock.alone;

import java.util.List;
import java.util.Locale;

/** What kind of job is locked. */
public enum Job {
    CRON(Kind.BLOCKING),
    TAKEOVER(Kind.BLOCKING),
    FIXED_DELAY(Kind.BLOCKING),
    /** The only one with a {@code minHoldTime}. */
    HELD(Kind.BLOCKING),
    MONO(Kind.MONO),
    FLUX_TAKEOVER(Kind.FLUX),
    MONO_FIXED_DELAY(Kind.MONO),
    COROUTINE(Kind.COROUTINE),
    COROUTINE_TAKEOVER(Kind.COROUTINE);

    final Kind kind;

    Job(Kind kind) {
        this.kind = kind;
    }

    boolean takesOver() {
        return name().endsWith("TAKEOVER");
    }

    boolean isCron() {
        return !name().endsWith("FIXED_DELAY");
    }

    /** The name of its method and of its lock. */
    String nameWith(Declared declared) {
        return (this + "_" + declared).toLowerCase(Locale.ROOT);
    }

    List<Declared> declarations() {
        if (this == HELD) {
            return List.of(Declared.PLAIN);
        }
        return kind.isKotlin()
                ? List.of(Declared.PLAIN, Declared.TX_ASPECTS)
                : List.of(
                        Declared.PLAIN,
                        Declared.TX,
                        Declared.TX_ASPECTS,
                        Declared.REPEAT_OUTSIDE,
                        Declared.REPEAT_INSIDE,
                        Declared.RETRY);
    }
}
