package io.distributedlock.alone;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.security.access.prepost.PreAuthorize;
import reactor.core.publisher.Mono;

/** The table's sample for {@code ./mvnw verify}: a {@code Mono} behind method security. */
class ShortAlwaysLockedTests extends AlwaysLockedTable {

    static class Secured {
        @PreAuthorize("permitAll()")
        @Attempts.Locked
        public Mono<?> mono(Attempts work) {
            return work.mono();
        }
    }

    @Test
    void securedStreamRunsOnlyUnderItsLock() throws Exception {
        assertAlwaysLocked(Map.of(Outer.SECURED, Secured.class), Kind.MONO);
    }
}
