package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.LockGrant;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class ExclusionClauses extends Clauses {

    ExclusionClauses(Supplier<Scene> scenes) {
        super(scenes);
    }

    @Test
    @DisplayName("excludes all others while it is held")
    void excludes() {
        LockGrant grant = scene.grant(one, scene.claim());

        assertThat(scene.tryAcquire(one, scene.claim())).isEmpty();
        assertThat(scene.tryAcquire(two, scene.claim())).isEmpty();

        assertThat(scene.holderOf(name)).contains(grant.claim().holder());
    }

    @Test
    @DisplayName("does not block locks with other names")
    void namesAreIndependent() {
        scene.grant(one, scene.claim(name));
        scene.grant(two, scene.claim(name + "2"));
        scene.grant(one, scene.claim(name + "3"));
    }

    @Test
    @DisplayName("never has two holders, and has increasing tokens, when two clients contend for it")
    void excludesUnderContention() {
        new Contention(scene).ofWriters();
    }

    @Test
    @DisplayName("does not depend on the clocks of the instances")
    void ignoresTheClockOfAnInstance() throws Exception {
        Optional<LockBackend> skewed = scene.fixture.withClockAhead(Duration.ofDays(1));
        assumeTrue(skewed.isPresent(), "this fixture cannot give an instance its own clock");
        try (LockBackend ahead = skewed.get()) {
            LockGrant grant = scene.grant(one, scene.claim());

            assertThat(scene.tryAcquire(ahead, scene.claim()))
                    .as("a second grant, to an instance whose clock is ahead. Take all times from the store")
                    .isEmpty();
            assertThat(scene.fixture.holderOf(name)).contains(grant.claim().holder());
        }
    }
}
