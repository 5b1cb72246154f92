package io.distributedlock.jpa.generated;

import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;

/** A part of a generated request. */
sealed interface Part {

    /** The part as Java code, in the words of {@link Request}. */
    String code();

    /** @param action returns what the application sees */
    record Step(String code, Function<Request, Object> action) implements Part {}

    /** @param rival what another holder writes before the block gets its lock; empty for nothing */
    record Block(Kind kind, String rival, List<Part> parts) implements Part {

        @Override
        public String code() {
            String body = parts.stream().map(Part::code).collect(Collectors.joining("\n"));
            return "%s%s(() -> {\n%s});"
                    .formatted(rival.isEmpty() ? "" : "rival(\"%s\");\n".formatted(rival), kind.call, body.indent(4));
        }
    }

    enum Kind {
        OPEN_IN_VIEW("openInView"),
        TRANSACTION("transaction"),
        READ_ONLY("readOnly"),
        LOCKED("locked"),
        LOCKED_TRANSACTION("lockedTransaction"),
        LOCK_IN_CODE("withLock");

        private final String call;

        Kind(String call) {
            this.call = call;
        }

        boolean locks() {
            return this == LOCKED || this == LOCKED_TRANSACTION || this == LOCK_IN_CODE;
        }
    }
}
