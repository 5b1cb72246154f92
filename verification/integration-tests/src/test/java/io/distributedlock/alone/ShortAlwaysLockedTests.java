package io.distributedlock.alone;

import java.util.Map;
import org.junit.jupiter.api.Test;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Mono;

/** The table's sample for {@code ./mvnw verify}. */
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

    static class Retried {
        @OuterAdvice.Twice
        @Transactional("jdbc")
        @Attempts.Fenced
        public String blocking(Attempts work) {
            return work.fenced();
        }
    }

    @Test
    void retryInsideTheLockKeepsItsFence() throws Exception {
        assertLockedWithAdviceInside(Map.of(Outer.TWICE, Retried.class), Kind.BLOCKING);
    }
}
