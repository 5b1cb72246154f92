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

    private static final Duration PATIENCE = Duration.ofSeconds(40);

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
    void killedHolderIsFollowedWithinTheLease() {
        Said held = take(first);
        second.say("lock");
        Said killed = now();
        first.send(Signal.KILL);
        Said next = await(second, "HELD");
        assertThat(next.after(killed)).isLessThan(LEASE.plus(SLACK));
        assertThat(next.token()).isGreaterThan(held.token());
    }

    @Test
    void killedHolderIsFollowedAfterTheLockDelay() throws IOException {
        Duration delay = LEASE.multipliedBy(2);
        try (ChildJvm delaying = start(delay)) {
            Said held = take(delaying);
            second.say("lock");
            Said killed = now();
            delaying.send(Signal.KILL);
            Said next = await(second, "HELD");
            assertThat(next.after(killed)).isBetween(delay, delay.plus(LEASE).plus(SLACK));
            assertThat(next.token()).isGreaterThan(held.token());
        }
    }

    @Test
    void pausedHolderWithLockDelayLearnsOfItsLossBeforeTheNextHolder() throws IOException {
        try (ChildJvm delaying = start(LEASE.multipliedBy(2))) {
            Said held = take(delaying);
            second.say("lock");
            Said paused = now();
            delaying.send(Signal.STOP);
            Throughout.check(
                    LEASE.plusSeconds(1),
                    () -> assertThat(hasHeld(second)).as("a second holder").isFalse());
            delaying.send(Signal.CONT);
            Said over = await(delaying, "OVER");
            Said next = await(second, "HELD");
            assertThat(next.after(over)).isPositive();
            assertThat(next.after(paused)).isGreaterThanOrEqualTo(LEASE.multipliedBy(2));
            assertThat(next.token()).isGreaterThan(held.token());
        }
    }

    @Test
    void killedProcessWithHandOffsIsFollowedWithAGreaterToken() {
        first.say("chain");
        for (int i = 0; i < 100; i++) {
            await(first, "PASSED");
        }
        Said killed = now();
        first.send(Signal.KILL);
        Said next = take(second);
        assertThat(next.after(killed)).isLessThan(LEASE.plus(SLACK));
        assertThat(first.lines())
                .filteredOn(line -> line.startsWith("PASSED"))
                .allSatisfy(line -> assertThat(Said.parse(line).token()).isLessThan(next.token()));
    }

    @Test
    void lockGrantedToAKilledWaiterExpires() {
        Said held = take(first);
        second.say("lock");
        awaitWaiters(1);
        first.say("finish");
        await(first, "RELEASED");
        Said killed = now();
        second.send(Signal.KILL);
        Said next = take(first);
        assertThat(next.after(killed)).isLessThan(LEASE.plus(SLACK));
        assertThat(next.token()).isGreaterThan(held.token());
    }

    @Test
    void killedWaiterDoesNotBlockTheQueue() throws IOException {
        Said held = take(first);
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
            Said released = await(first, "RELEASED");
            Said next = await(third, "HELD");
            assertThat(next.after(released)).isLessThan(LEASE);
            assertThat(next.token()).isGreaterThan(held.token());
        }
    }

    @Test
    void pausedHolderLearnsOfItsLoss() {
        Said held = take(first);
        second.say("lock");
        first.send(Signal.STOP);
        Said next = await(second, "HELD");
        assertThat(next.token()).isGreaterThan(held.token());
        first.say("finish");
        first.send(Signal.CONT);
        Said lost = awaitLoss(first);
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
        Said released = await(first, "RELEASED");
        assertThat(await(second, "HELD").after(released)).isLessThan(LEASE.plus(SLACK));
    }

    @Test
    void outageBeyondTheDeadlineLosesTheLockBeforeTheNextHolder() throws Exception {
        Said held = take(first);
        second.say("lock");
        stopServer();
        Said over = await(first, "OVER");
        startServer();
        Said next = await(second, "HELD");
        assertThat(next.micros()).isGreaterThanOrEqualTo(over.micros());
        assertThat(next.token()).isGreaterThan(held.token());
        first.say("finish");
        assertThat(awaitLoss(first).token()).isEqualTo(held.token());
    }

    private Said take(ChildJvm process) {
        process.say("lock");
        return await(process, "HELD");
    }

    private void awaitWaiters(int waiters) {
        Awaitility.await().atMost(PATIENCE).until(() -> {
            first.say("waiters");
            return await(first, "WAITERS").token() == waiters;
        });
    }

    private static Said await(ChildJvm process, String word) {
        return Said.parse(process.awaitLine(line -> line.startsWith(word), PATIENCE));
    }

    /** A holder that does not notice its loss fails the assertion instead of causing a timeout. */
    private static Said awaitLoss(ChildJvm process) {
        String end = process.awaitLine(line -> line.startsWith("LOST") || line.startsWith("RELEASED"), PATIENCE);
        assertThat(end).startsWith("LOST");
        return Said.parse(end);
    }

    private static boolean hasHeld(ChildJvm process) {
        return process.lines().stream().anyMatch(line -> line.startsWith("HELD"));
    }

    private static Said now() {
        return new Said(0, System.currentTimeMillis() * 1000);
    }

    /** The token and timestamp of a line that a process printed. Both processes use the same clock. */
    private record Said(long token, long micros) {

        static Said parse(String line) {
            String[] words = line.split(" ", -1);
            String last = words[words.length - 1];
            boolean hasToken = words.length > 2 && words[1].chars().allMatch(Character::isDigit);
            return new Said(hasToken ? Long.parseLong(words[1]) : 0, Long.parseLong(last.substring(1)));
        }

        Duration after(Said earlier) {
            return Duration.ofNanos((micros - earlier.micros) * 1000);
        }
    }
}
