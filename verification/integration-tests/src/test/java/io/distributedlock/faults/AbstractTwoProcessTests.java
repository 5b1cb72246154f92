package io.distributedlock.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.Throughout;
import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.Signal;
import java.io.IOException;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two instances in two JVMs share one lock, while a process or the server fails. */
@Tag("faults")
abstract class AbstractTwoProcessTests {

    /** The lease time in Redis, or the session timeout in ZooKeeper. */
    static final Duration LEASE = Duration.ofSeconds(4);

    /** The allowance on upper time limits for a busy machine. */
    private static final Duration SLACK = Duration.ofSeconds(10);

    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    private ChildJvm first;
    private ChildJvm second;

    abstract String kind();

    abstract String address();

    abstract void stopServer() throws Exception;

    abstract void startServer() throws Exception;

    @BeforeEach
    void startBoth() throws IOException {
        first = start(Duration.ZERO);
        second = start(Duration.ZERO);
        await(first, "READY");
        await(second, "READY");
    }

    private ChildJvm start(Duration lockDelay) throws IOException {
        return ChildJvm.start(LockProcess.class, kind(), address(), LEASE.toString(), lockDelay.toString());
    }

    @AfterEach
    void endBoth() {
        first.close();
        second.close();
    }

    @Test
    void killedHolderIsReplacedWithinTheLease() {
        Event held = take(first);
        second.say("lock");
        Event killed = now();
        first.send(Signal.KILL);
        Event next = await(second, "HELD");
        assertThat(next.after(killed)).isLessThan(LEASE.plus(SLACK));
        assertThat(next.token()).isGreaterThan(held.token());
    }

    @Test
    void killedHolderIsReplacedAfterTheLockDelay() throws IOException {
        Duration delay = LEASE.multipliedBy(2);
        try (ChildJvm delaying = start(delay)) {
            Event held = take(delaying);
            second.say("lock");
            Event killed = now();
            delaying.send(Signal.KILL);
            Event next = await(second, "HELD");
            assertThat(next.after(killed)).isBetween(delay, delay.plus(LEASE).plus(SLACK));
            assertThat(next.token()).isGreaterThan(held.token());
        }
    }

    @Test
    void pausedHolderWithLockDelayLearnsOfItsLossBeforeTheNextHolder() throws IOException {
        try (ChildJvm delaying = start(LEASE.multipliedBy(2))) {
            Event held = take(delaying);
            second.say("lock");
            Event paused = now();
            delaying.send(Signal.STOP);
            Throughout.check(
                    LEASE.plusSeconds(1),
                    () -> assertThat(hasHeld(second)).as("a second holder").isFalse());
            delaying.send(Signal.CONT);
            Event ended = await(delaying, "OVER");
            Event next = await(second, "HELD");
            assertThat(next.after(ended)).isPositive();
            assertThat(next.after(paused)).isGreaterThanOrEqualTo(LEASE.multipliedBy(2));
            assertThat(next.token()).isGreaterThan(held.token());
        }
    }

    @Test
    void successorOfAKilledProcessWithHandOffsHasAGreaterToken() {
        first.say("chain");
        for (int i = 0; i < 100; i++) {
            await(first, "PASSED");
        }
        Event killed = now();
        first.send(Signal.KILL);
        Event next = take(second);
        assertThat(next.after(killed)).isLessThan(LEASE.plus(SLACK));
        assertThat(first.lines())
                .filteredOn(line -> line.startsWith("PASSED"))
                .allSatisfy(line -> assertThat(Event.parse(line).token()).isLessThan(next.token()));
    }

    @Test
    void lockGrantedToAKilledWaiterExpires() {
        Event held = take(first);
        second.say("lock");
        awaitWaiters(1);
        first.say("finish");
        await(first, "RELEASED");
        Event killed = now();
        second.send(Signal.KILL);
        Event next = take(first);
        assertThat(next.after(killed)).isLessThan(LEASE.plus(SLACK));
        assertThat(next.token()).isGreaterThan(held.token());
    }

    @Test
    void killedWaiterDoesNotBlockTheQueue() throws IOException {
        Event held = take(first);
        second.say("lock");
        awaitWaiters(1);
        try (ChildJvm third = start(Duration.ZERO)) {
            third.say("lock");
            awaitWaiters(2);
            second.send(Signal.KILL);
            Throughout.check(
                    LEASE.plusSeconds(1),
                    () -> assertThat(hasHeld(third)).as("a second holder").isFalse());
            first.say("finish");
            Event released = await(first, "RELEASED");
            Event next = await(third, "HELD");
            assertThat(next.after(released)).isLessThan(LEASE);
            assertThat(next.token()).isGreaterThan(held.token());
        }
    }

    @Test
    void pausedHolderLearnsOfItsLoss() {
        Event held = take(first);
        second.say("lock");
        first.send(Signal.STOP);
        Event next = await(second, "HELD");
        assertThat(next.token()).isGreaterThan(held.token());
        first.say("finish");
        first.send(Signal.CONT);
        Event lost = awaitLoss(first);
        assertThat(lost.token()).isEqualTo(held.token());
        second.say("finish");
        await(second, "RELEASED");
    }

    @Test
    void outageWithinTheDeadlineKeepsTheLock() throws Exception {
        take(first);
        stopServer();
        startServer();
        second.say("lock");
        // Longer than the lease, so only renewals after the outage can have kept the lock.
        Throughout.check(LEASE.multipliedBy(2), () -> {
            if (hasHeld(second)) {
                assertThat(await(second, "HELD").micros())
                        .as("the second holder begins after the first has ended")
                        .isGreaterThanOrEqualTo(await(first, "OVER").micros());
                throw new ConditionTimeoutException(
                        "The lease was not renewed in time after the restart of the server");
            }
        });
        first.say("finish");
        Event released = await(first, "RELEASED");
        assertThat(await(second, "HELD").after(released)).isLessThan(LEASE.plus(SLACK));
    }

    @Test
    void outageBeyondTheDeadlineLosesTheLockBeforeTheNextHolder() throws Exception {
        Event held = take(first);
        second.say("lock");
        stopServer();
        Event ended = await(first, "OVER");
        startServer();
        Event next = await(second, "HELD");
        assertThat(next.micros()).isGreaterThanOrEqualTo(ended.micros());
        assertThat(next.token()).isGreaterThan(held.token());
        first.say("finish");
        assertThat(awaitLoss(first).token()).isEqualTo(held.token());
    }

    private Event take(ChildJvm process) {
        process.say("lock");
        return await(process, "HELD");
    }

    private void awaitWaiters(int waiters) {
        Awaitility.await().atMost(TIMEOUT).until(() -> {
            first.say("waiters");
            return await(first, "WAITERS").token() == waiters;
        });
    }

    private static Event await(ChildJvm process, String word) {
        return Event.parse(process.awaitLine(line -> line.startsWith(word), TIMEOUT));
    }

    /** A holder that does not notice its loss fails the assertion instead of causing a timeout. */
    private static Event awaitLoss(ChildJvm process) {
        String end = process.awaitLine(line -> line.startsWith("LOST") || line.startsWith("RELEASED"), TIMEOUT);
        assertThat(end).startsWith("LOST");
        return Event.parse(end);
    }

    private static boolean hasHeld(ChildJvm process) {
        return process.lines().stream().anyMatch(line -> line.startsWith("HELD"));
    }

    private static Event now() {
        return new Event(0, System.currentTimeMillis() * 1000);
    }

    /** The token and timestamp of a line that a process printed. Both processes use the same clock. */
    private record Event(long token, long micros) {

        static Event parse(String line) {
            String[] words = line.split(" ", -1);
            String last = words[words.length - 1];
            boolean hasToken = words.length > 2 && words[1].chars().allMatch(Character::isDigit);
            return new Event(hasToken ? Long.parseLong(words[1]) : 0, Long.parseLong(last.substring(1)));
        }

        Duration after(Event earlier) {
            return Duration.ofNanos((micros - earlier.micros) * 1000);
        }
    }
}
