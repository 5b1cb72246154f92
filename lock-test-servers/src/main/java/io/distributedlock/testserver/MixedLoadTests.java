package io.distributedlock.testserver;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.testkit.MixedLoad;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Several processes share a store. Half of them run the released version, if {@code lock.released} names the folder
 * with its jars, as during a rolling deployment: see {@link ChildJvm#startReleased}.
 */
@Tag("faults")
@Tag("released")
public interface MixedLoadTests {

    /** Longer than the test's own timeout, which expires first. */
    Duration TIMEOUT = Duration.ofMinutes(10);

    /** Returns the class whose {@code main} opens the store and calls {@link SharingProcess#run}. */
    Class<?> process();

    /** Returns the arguments of that {@code main}. */
    String[] store();

    /** Returns the total number of turns across all callers. */
    default int turns() {
        return 5_000;
    }

    /** Four processes contend for one lock: exclusively, shared, and with three permits. */
    @Test
    @Timeout(value = 5, unit = TimeUnit.MINUTES) // five busy JVMs, on a machine that runs other tests too
    @SuppressWarnings("SystemOut") // the CI log records the result of the rolling deployment
    default void everyCallerIsServedAndMeetsOnlyThoseItMay(@TempDir Path directory) throws IOException {
        try (ChildJvm one = ChildJvm.start(process(), store());
                ChildJvm two = ChildJvm.start(process(), store());
                ChildJvm three = ChildJvm.startReleased(process(), store());
                ChildJvm four = ChildJvm.startReleased(process(), store())) {
            List<ChildJvm> all = List.of(one, two, three, four);
            all.forEach(child -> {
                child.say("load");
                child.say(directory.resolve("occupancy").toString());
                child.say("" + turns());
            });
            List<String> results = all.stream()
                    .map(child -> child.awaitLine(MixedLoad::isResult, TIMEOUT))
                    .toList();
            assertThat(MixedLoad.served(results)).isEqualTo(turns());
            if (System.getProperty("lock.released") != null) {
                System.out.println(
                        getClass().getSimpleName() + ", this build twice, then the released one: " + results);
                assertThat(handOvers(results.subList(0, 2)))
                        .as("from the released version")
                        .isPositive();
                assertThat(handOvers(results.subList(2, 4)))
                        .as("to the released version")
                        .isPositive();
            }
        }
    }

    /** Sums over a version's processes: in a FIFO queue, one of them may always follow the other. */
    private static int handOvers(List<String> results) {
        return results.stream().mapToInt(MixedLoad::handOvers).sum();
    }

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
