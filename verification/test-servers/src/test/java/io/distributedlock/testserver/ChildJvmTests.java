package io.distributedlock.testserver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class ChildJvmTests {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Says hello, then replies to every line. */
    static final class Echo {
        private Echo() {}

        @SuppressWarnings("SystemOut") // the parent reads the output
        public static void main(String[] arguments) throws IOException {
            System.out.println("hello " + arguments[0]);
            try (BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
                lines.lines().forEach(line -> System.out.println("heard " + line));
            }
        }
    }

    @Test
    void aChildTalksToItsParent() throws IOException {
        try (ChildJvm child = ChildJvm.start(Echo.class, "wörld")) {
            assertThat(child.awaitLine(line -> line.startsWith("hello"), TIMEOUT))
                    .startsWith("hello w");
            child.say("one");
            child.say("two");
            child.awaitLine("heard two"::equals, TIMEOUT);
            assertThat(child.lines()).hasSize(3);
        }
    }

    @Test
    void aPausedChildRepliesWhenItIsResumed() throws IOException {
        try (ChildJvm child = ChildJvm.start(Echo.class, "world")) {
            child.awaitLine(line -> line.startsWith("hello"), TIMEOUT);
            child.send(Signal.STOP);
            child.say("one");
            assertThatThrownBy(() -> child.awaitLine(_ -> true, Duration.ofMillis(500)))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContaining("hello world");
            child.send(Signal.CONT);
            child.awaitLine("heard one"::equals, TIMEOUT);
        }
    }

    @Test
    void awaitingALineOfADeadChildFailsImmediately() throws IOException {
        try (ChildJvm child = ChildJvm.start(Echo.class, "world")) {
            child.awaitLine(line -> line.startsWith("hello"), TIMEOUT);
            child.send(Signal.KILL);
            for (int time = 0; time < 2; time++) {
                assertThatThrownBy(() -> child.awaitLine("heard one"::equals, Duration.ofDays(1)))
                        .isInstanceOf(AssertionError.class)
                        .hasMessageContaining("has ended")
                        .hasMessageContaining("hello world");
            }
        }
    }

    @Test
    void aKilledOrClosedChildIsDead() throws IOException {
        ChildJvm killed = ChildJvm.start(Echo.class, "world");
        ChildJvm closed = ChildJvm.start(Echo.class, "world");

        killed.send(Signal.KILL);
        closed.close();

        assertThat(killed.isAlive()).isFalse();
        assertThat(closed.isAlive()).isFalse();
        killed.close();
    }
}
