package io.distributedlock.engine;

import static io.distributedlock.engine.Interleavings.atOnce;
import static io.distributedlock.engine.Interleavings.explore;
import static io.distributedlock.engine.Interleavings.require;

import io.distributedlock.spi.support.Alarms;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Nested calls that arrive, end and withdraw at once, in reproducible interleavings. */
@Tag("interleavings")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class TurnRaceTests {

    private static final int INVOCATIONS = Integer.getInteger("lincheck.invocations", 300);

    private static final class Race {

        private final Alarms alarms = new Alarms(new FrozenTime(), () -> 0);
        private final Turn outermost = new Turn(alarms);
        private final AtomicInteger inside = new AtomicInteger();
        private final AtomicBoolean hasOverlapped = new AtomicBoolean();
        private final AtomicInteger runs = new AtomicInteger();

        void call(Turn around) {
            Turn turn = around.nest();
            turn.begun().thenAccept(mayRun -> {
                if (mayRun) {
                    if (inside.incrementAndGet() > 1) {
                        hasOverlapped.set(true);
                    }
                    runs.incrementAndGet();
                    inside.decrementAndGet();
                    turn.end();
                }
            });
        }

        void hasRun(int calls) {
            require(!hasOverlapped.get(), "two calls ran at once");
            require(runs.get() == calls, "a call never ran");
            require(alarms.size() == 0, "an alarm is left");
        }
    }

    @Test
    void callIsNestedWhileItsParentEnds() {
        explore(INVOCATIONS, () -> {
            Race race = new Race();
            Turn parent = race.outermost.nest();
            atOnce(() -> race.call(parent), parent::end, () -> race.call(race.outermost));
            race.hasRun(2);
        });
    }

    @Test
    void callWithdrawsWhileItsTurnBegins() {
        explore(INVOCATIONS, () -> {
            Race race = new Race();
            Turn first = race.outermost.nest();
            Turn withdrawn = race.outermost.nest();
            race.call(race.outermost);
            atOnce(first::end, withdrawn::end, () -> race.call(race.outermost));
            race.hasRun(2);
        });
    }

    @Test
    void offeredTurnEndsWhileSiblingsArrive() {
        explore(INVOCATIONS, () -> {
            Race race = new Race();
            Turn stream = race.outermost.nest();
            stream.offer();
            atOnce(stream::end, () -> race.call(race.outermost), () -> race.call(stream));
            race.hasRun(2);
        });
    }
}
