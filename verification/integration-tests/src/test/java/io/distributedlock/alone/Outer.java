package io.distributedlock.alone;

import java.util.List;
import java.util.stream.Stream;

/**
 * Advice that belongs outside the lock, written as in {@link Declared}. {@link OuterAdvice} configures it. The table
 * also puts it inside.
 */
public enum Outer {
    NONE(Declared.PLAIN.annotations),
    SECURED(Declared.SECURED.annotations),
    SECURED_TWICE(Declared.SECURED.annotations, "@PostAuthorize(\"hasRole('USER')\")"),
    RETRYABLE(Declared.RETRY.annotations),
    SECURED_RETRYABLE(Declared.SECURED.annotations, Declared.RETRY.annotations),
    SPRING_RETRY("@OuterAdvice.SpringRetry"),
    SECURED_SPRING_RETRY(Declared.SECURED.annotations, "@OuterAdvice.SpringRetry"),
    RESILIENCE4J("@io.github.resilience4j.retry.annotation.Retry(name = \"work\")"),
    TX(Declared.TX.annotations),
    TX_RETRYABLE(Declared.TX_RETRY.annotations),
    CACHE(Declared.CACHE.annotations),
    ASPECT(Declared.REPEAT_OUTSIDE.annotations),
    DEFERRING("@OuterAdvice.Deferred"),
    DETACHING("@OuterAdvice.Detached"),
    TWICE("@OuterAdvice.Twice"),
    TWICE_DEFERRING_SECURED("@OuterAdvice.Twice @OuterAdvice.Deferred", Declared.SECURED.annotations);

    final String annotations;

    Outer(String... annotations) {
        this.annotations = String.join(" ", annotations);
    }

    /** Resilience4j retries a future on its scheduler. */
    boolean changesThread() {
        return annotations.contains("@OuterAdvice.Deferred") || this == DETACHING || this == RESILIENCE4J;
    }

    public boolean needsSpring7() {
        return annotations.contains("@RETRYABLE");
    }

    /** Returns the advice that this version of Spring has. */
    static List<Outer> available() {
        return Stream.of(values())
                .filter(outer -> Application.HAS_RESILIENCE || !outer.needsSpring7())
                .toList();
    }
}
