package io.distributedlock.observe.internal;

import io.distributedlock.LockDeadlockException;
import io.distributedlock.LockException;
import io.distributedlock.LockNotAcquiredException;
import java.util.Locale;

/** The values of the tags {@code outcome} and {@code reason}, the same for meters and spans. */
final class Outcomes {

    private Outcomes() {}

    static String of(LockException cause) {
        if (cause instanceof LockNotAcquiredException) {
            return "contended";
        }
        return cause instanceof LockDeadlockException ? "deadlock" : "error";
    }

    static String of(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
