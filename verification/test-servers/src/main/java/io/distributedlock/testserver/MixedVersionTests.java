package io.distributedlock.testserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/**
 * Two processes share a store. One of them runs the released version, if {@code lock.released} names the folder
 * with its jars, as during a rolling deployment: see {@link ChildJvm#startReleased}.
 */
@Tag("faults")
@Tag("released")
@ResourceLock(ChildJvm.SEVERAL)
public interface MixedVersionTests {

    /** Longer than the test's own timeout, which expires first. */
    Duration TIMEOUT = Duration.ofMinutes(10);

    /** Returns the class whose {@code main} opens the store and calls {@link SharingProcess#run}. */
    Class<?> process();

    /** Returns the arguments of that {@code main}. */
    String[] store();

    @Test
    default void theReleasedVersionFollowsHoldersOfThisOne() throws IOException {
        try (ChildJvm earlier = ChildJvm.start(process(), store());
                ChildJvm later = ChildJvm.startReleased(process(), store())) {
            follow(earlier, later);
        }
    }

    @Test
    default void thisVersionFollowsHoldersOfTheReleasedOne() throws IOException {
        try (ChildJvm earlier = ChildJvm.startReleased(process(), store());
                ChildJvm later = ChildJvm.start(process(), store())) {
            follow(earlier, later);
        }
    }

    @Test
    default void bothVersionsReadAndFenceTheSameNotes() throws IOException {
        try (ChildJvm current = ChildJvm.start(process(), store());
                ChildJvm released = ChildJvm.startReleased(process(), store())) {
            String lock = "notes-" + UUID.randomUUID();
            for (ChildJvm process : List.of(current, released)) {
                process.say("notes");
                process.say(lock);
            }
            assertNote(released, "10 page 1, 50%+", "replaced nothing");
            assertNote(current, "20 page 2", "replaced 10 page 1, 50%+");
            assertNote(released, "10 stale", "kept 20 page 2");
            assertNote(released, "30 page 3", "replaced 20 page 2");
            assertNote(current, "20 stale", "kept 30 page 3");
        }
    }

    private static void assertNote(ChildJvm process, String tokenAndText, String outcome) {
        process.say(tokenAndText);
        assertNext(process, "NOTE " + outcome);
    }

    private static void follow(ChildJvm earlier, ChildJvm later) {
        earlier.say("hold");
        assertNext(earlier, "JOINED", "HOLDS");
        later.say("hold");
        assertNext(later, "JOINED []");
        earlier.say("release");
        assertNext(later, "HOLDS");
        later.say("release");
        assertNext(later, "RELEASED");
    }

    /** Asserts on the process's next line of output, which may instead show why it exited. */
    private static void assertNext(ChildJvm process, String... beginnings) {
        for (String beginning : beginnings) {
            assertThat(process.awaitLine(line -> line.matches("(JOINED|HOLDS|RELEASED|NOTE|Exception ).*"), TIMEOUT))
                    .startsWith(beginning);
        }
    }
}
