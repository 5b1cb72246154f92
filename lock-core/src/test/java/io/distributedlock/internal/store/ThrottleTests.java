package io.distributedlock.internal.store;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.internal.Environment;
import io.distributedlock.simulation.SimulatedCpu;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ThrottleTests {

    private long now;
    private final SimulatedCpu cpu = new SimulatedCpu(() -> now);
    private final List<Runnable> polls = new ArrayList<>();
    private final Throttle throttle =
            new Throttle(Environment.withClocks(() -> now, () -> 0, cpu), (_, poll) -> polls.add(poll));
    private final List<CompletableFuture<String>> sent = new ArrayList<>();

    private CompletableFuture<String> send(String name) {
        return throttle.send(name, () -> {
            sent.add(new CompletableFuture<>());
            return sent.getLast();
        });
    }

    private void send(int requests) {
        IntStream.range(0, requests).forEach(i -> send("order:" + i));
    }

    private void pass(Duration time) {
        now += time.toNanos();
        List<Runnable> due = List.copyOf(polls);
        polls.clear();
        due.forEach(Runnable::run);
    }

    private void congest() {
        cpu.reportShortage(ofMinutes(10));
        send(4);
        pass(ofSeconds(1));
    }

    @Test
    void fastStoreGetsAllRequestsWithoutAMeasurement() {
        send(1_000);

        assertThat(sent).hasSize(1_000);
        assertThat(cpu.measurements()).isZero();
    }

    @Test
    void slowStoreGetsAllRequestsOnceAShortageIsRuledOut() {
        send(4);
        pass(ofSeconds(1));
        send(100);

        pass(Duration.ofMillis(25));

        assertThat(sent).hasSize(104);
        assertThat(throttle.delays("order:99")).isFalse();
    }

    @Test
    void eachReplyOrFailureLetsOneRequestPassInAShortage() {
        congest();
        CompletableFuture<String> first = send("first");
        send(10);
        assertThat(sent).hasSize(4);

        sent.get(0).complete("granted");
        sent.get(1).completeExceptionally(new IOException("the connection was reset"));

        assertThat(sent).hasSize(6);
        assertThat(throttle.delays("first")).isTrue();
        sent.get(4).complete("its reply");
        assertThat(first).isCompletedWithValue("its reply");
        assertThat(throttle.delays("first")).isFalse();
    }

    @Test
    void unansweredRequestsDoNotBlockTheOthersForGood() {
        congest();
        send(10);

        pass(ofSeconds(5));
        assertThat(sent).hasSize(5);

        cpu.reportShortage(ZERO);
        pass(ofSeconds(1));
        assertThat(sent).hasSize(14);
        assertThat(polls).isEmpty();
    }

    @Test
    void callerMayTimeOutAfterAMinute() {
        congest();
        send(10);

        pass(ofMinutes(1));

        assertThat(throttle.delays("order:9")).isFalse();
    }

    @Test
    void withdrawnRequestsDoNotOverflowTheStack() {
        congest();
        IntStream.range(0, 50_000)
                .forEach(_ -> throttle.send("gone", () -> CompletableFuture.failedFuture(new IOException("not sent"))));
        send("last");

        sent.getFirst().complete("granted");

        assertThat(sent).hasSize(5);
    }
}
