package io.distributedlock.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.spi.LockGrant;
import java.util.function.Supplier;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;

abstract class ExclusionClauses extends Clauses {

    ExclusionClauses(Supplier<Scene> scenes) {
        super(scenes);
    }

    @Test
    @DisplayName("keeps out all others while it is held")
    void excludes() {
        LockGrant grant = scene.grant(one, scene.claim());

        assertThat(scene.ask(one, scene.claim())).isEmpty();
        assertThat(scene.ask(two, scene.claim())).isEmpty();

        assertThat(scene.holderOf(name)).contains(grant.claim().holder());
    }

    @Test
    @DisplayName("does not keep out those who want another name")
    void namesAreIndependent() {
        scene.grant(one, scene.claim(name));
        scene.grant(two, scene.claim(name + "2"));
        scene.grant(one, scene.claim(name + "3"));
    }

    @Test
    @DisplayName("never has two holders, and tokens in the order of time, under real contention of two clients")
    void excludesUnderContention() {
        new Contention(scene).ofWriters();
    }
}
