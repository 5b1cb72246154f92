package io.distributedlock.internal.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockMode;
import java.util.Arrays;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PlaceTests {

    @ParameterizedTest(name = "of the queue {0} are {1}: {2}")
    @CsvSource({
        "'', 0, none of an empty queue",
        "x, 1, an exclusive claim",
        "x x, 1, and no other alongside it",
        "x s, 1, nor a reader",
        "s s s, 3, any number of readers",
        "s x, 1, but no writer alongside them",
        "s x s, 1, nor a reader behind a writer that waits",
        "s2 s2 s2, 2, no more than the permits",
        "s5 s5 s2 s5, 2, each counted against its own limit",
        "s2 s2 s5, 3, which may be greater than that of the others",
        "s s2 s2, 2, also alongside holders without a limit",
    })
    void holdersAreAlwaysTheFirstOfTheQueue(String queue, int holders, String because) {
        assertThat(Place.holders(Arrays.stream(queue.split(" "))
                        .filter(kind -> !kind.isEmpty())
                        .map(kind -> Place.ofKind(kind.equals("s") ? "s0" : kind))
                        .toList()))
                .as(because)
                .isEqualTo(holders);
    }

    @ParameterizedTest
    @ValueSource(strings = {"x", "s0", "s1", "s2147483647"})
    void aKindIsReadAsItWasWritten(String kind) {
        assertThat(Place.ofKind(kind).kind()).isEqualTo(kind);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "s", "u", "s+1", "s-1", "s1x", "x1", "s12345678901"})
    void aKindOfALaterVersionKeepsOthersOut(String kind) {
        assertThat(Place.ofKind(kind).mode()).isEqualTo(LockMode.EXCLUSIVE);
    }
}
