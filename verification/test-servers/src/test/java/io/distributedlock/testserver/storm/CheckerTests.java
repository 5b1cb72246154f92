package io.distributedlock.testserver.storm;

import static io.distributedlock.testserver.storm.History.Kind.EXCLUSIVE;
import static io.distributedlock.testserver.storm.History.Kind.PERMIT;
import static io.distributedlock.testserver.storm.History.Kind.READ;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.testserver.storm.Checker.Loss;
import io.distributedlock.testserver.storm.History.Hold;
import io.distributedlock.testserver.storm.History.Kind;
import io.distributedlock.testserver.storm.History.NoteAccess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckerTests {

    private final List<Hold> holds = new ArrayList<>();
    private final List<NoteAccess> notes = new ArrayList<>();

    @Test
    void onlySharedHoldersMayOverlap() {
        hold(READ, 2, 0, 20);
        hold(READ, 1, 10, 30);
        hold(EXCLUSIVE, 3, 30, 40);
        assertThat(violations()).isEmpty();

        hold(READ, 4, 39, 50);
        hold(EXCLUSIVE, 5, 49, 60);
        assertThat(violations()).containsExactly("Overlap", "Overlap");
    }

    @Test
    void permitsAreCounted() {
        for (int token = 1; token <= Checker.PERMITS; token++) {
            hold(PERMIT, token, token, 100);
        }
        assertThat(violations()).isEmpty();

        hold(PERMIT, 50, 99, 100);
        assertThat(violations()).containsExactly("Surplus permit");
    }

    @Test
    void tokensAreUniqueAndIncreaseAcrossExclusiveHolds() {
        hold(READ, 9, 0, 1);
        hold(READ, 9, 1, 2);
        hold(EXCLUSIVE, 8, 2, 3);
        hold(READ, 7, 3, 4);

        assertThat(violations()).containsExactly("Repeated token", "Decreasing token", "Decreasing token");
    }

    @Test
    void onlyAConfirmedNoteMustBeRead() {
        notes.add(new NoteAccess("lock", 1, 0, 10, true));
        notes.add(new NoteAccess("lock", 2, 1, 20, false));
        notes.add(new NoteAccess("lock", 3, 1, 30, true));
        assertThat(violations()).isEmpty();

        notes.add(new NoteAccess("lock", 4, 2, 40, true));
        assertThat(violations()).containsExactly("Lost note");
    }

    @Test
    void aLossyFailoverExcusesOnlyWhatItCanCause() {
        hold(EXCLUSIVE, 1, 0, 30);
        hold(EXCLUSIVE, 2, 20, 30);
        notes.add(new NoteAccess("lock", 1, 0, 0, true));
        notes.add(new NoteAccess("lock", 2, 0, 20, true));

        assertThat(violations(new Loss(15, 25, Set.of("first")))).isEmpty();
        assertThat(violations(new Loss(15, 25, Set.of("second")))).containsExactly("Overlap");
        assertThat(violations(new Loss(5, 15, Set.of("first")))).containsExactly("Overlap");
        assertThat(violations(new Loss(21, 40, Set.of("first")))).containsExactly("Overlap", "Lost note");
    }

    @Test
    void theLastCompleteLineOfAHoldCounts(@TempDir Path directory) throws IOException {
        long now = System.nanoTime();
        Hold promised = new Hold("first", 1, "lock", EXCLUSIVE, 1, now - 20, now + 100);
        Hold released = promised.withEnd(now - 10);
        Files.writeString(directory.resolve("first"), promised.line() + "\n" + released.line() + "\nerror Bug\nhold 1");

        History history = History.read(directory);

        assertThat(history.holds()).containsExactly(released);
        assertThat(Checker.violations(history, List.of())).containsExactly("Unexpected exception in first: error Bug");
    }

    private void hold(Kind kind, long token, long from, long until) {
        holds.add(new Hold("first", holds.size(), "lock", kind, token, from, until));
    }

    private List<String> violations(Loss... losses) {
        return Checker.violations(new History(holds, notes, List.of()), List.of(losses)).stream()
                .map(violation -> violation.substring(0, violation.indexOf(':')))
                .toList();
    }
}
