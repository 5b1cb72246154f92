package io.distributedlock.faults;

import static org.awaitility.Awaitility.await;

import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.Signal;
import io.distributedlock.testserver.TcpProxy;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A {@link JobProcess} across its restarts: the faults injected into it, and the runs that it reports. */
final class JobInstance implements AutoCloseable {

    static final Duration TIMEOUT = Duration.ofMinutes(3);

    /**
     * A call of the job that reached its method, as the outer aspect saw it. Times are real time, without the clock
     * offset.
     *
     * @param ended empty if the call has not returned, or its process died first
     * @param disturbed whether the call lost its lock, or a fault hit its instance during the call
     */
    record Run(Instant due, long token, Duration offset, Instant began, Optional<Instant> ended, boolean disturbed) {

        boolean repeats(Run earlier) {
            return due.equals(earlier.due)
                    && (token == earlier.token ? began.isAfter(earlier.began) : token > earlier.token);
        }

        /** A run that takes longer than the period skips the due times that pass on its clock while it runs. */
        boolean skips(Instant other) {
            Instant then = other.minus(offset);
            return ended.filter(end -> !end.isBefore(began.plus(JobProcess.PERIOD)))
                    .filter(end -> !then.isBefore(began) && !then.isAfter(end))
                    .isPresent();
        }
    }

    private record Outage(Instant from, Instant to) {}

    private final TcpProxy proxy;
    private final Duration offset;
    private final List<String> arguments;
    private final List<Run> earlierRuns = new ArrayList<>();
    private final List<String> earlierLines = new ArrayList<>();

    /** The outages of the current process. */
    private final List<Outage> outages = new ArrayList<>();

    private ChildJvm process;

    /** @param proxy the proxy between the instance and the lock store */
    JobInstance(TcpProxy proxy, Duration offset, List<String> arguments) throws IOException {
        this.proxy = proxy;
        this.offset = offset;
        this.arguments = new ArrayList<>(arguments);
        this.arguments.add("--clock.offset=" + offset);
        this.process = start();
    }

    private ChildJvm start() throws IOException {
        return ChildJvm.start(JobProcess.class, arguments.toArray(String[]::new));
    }

    Instant clock() {
        return Instant.now().plus(offset);
    }

    boolean isUp() {
        return healthySince().isPresent();
    }

    void awaitStart() {
        await().atMost(TIMEOUT).until(() -> isUp() || !process.isAlive());
        if (!isUp()) {
            throw new AssertionError("The instance did not start: " + String.join("\n", process.lines()));
        }
    }

    /** The time, on the instance's clock, since which it has seen every due time; empty during startup. */
    Optional<Instant> healthySince() {
        return process.lines().stream()
                .filter(line -> line.startsWith("READY "))
                .map(line -> time(line.split(" ", -1)[1]))
                .findFirst()
                .map(ready -> outages.stream()
                        .map(outage -> outage.to().plusSeconds(1))
                        .reduce(ready, (one, other) -> one.isAfter(other) ? one : other)
                        .plus(offset));
    }

    /** The due time of the run in progress. */
    Optional<Instant> running() {
        return currentRuns().stream()
                .filter(run -> run.ended().isEmpty())
                .map(Run::due)
                .findFirst();
    }

    /**
     * Whether the scheduler has passed this due time without calling the job, because the instance was down, busy or
     * stalled for a whole period.
     */
    boolean hasNotFired(Instant due) {
        Instant from = due.minus(offset);
        Instant to = from.plus(JobProcess.PERIOD);
        List<Instant> takeovers = runs().stream()
                .filter(run -> !run.due().equals(due))
                .map(Run::began)
                .toList();
        return Instant.now().isAfter(to.plus(JobProcess.PERIOD))
                && lines().filter(line -> line.startsWith("CALL "))
                        .map(line -> time(line.substring("CALL ".length())))
                        .filter(call -> takeovers.stream().noneMatch(call::equals))
                        .noneMatch(call -> !call.isBefore(from) && call.isBefore(to));
    }

    /** The output of all processes of this instance. */
    Stream<String> lines() {
        return Stream.concat(earlierLines.stream(), process.lines().stream());
    }

    List<Run> runs() {
        List<Run> runs = new ArrayList<>(earlierRuns);
        runs.addAll(currentRuns());
        return runs;
    }

    private List<Run> currentRuns() {
        List<String[]> starts = new ArrayList<>();
        Map<Instant, Instant> ends = new HashMap<>();
        Set<Instant> lost = new HashSet<>();
        for (String line : process.lines()) {
            String[] words = line.split(" ", -1);
            switch (words[0]) {
                case "RUN" -> starts.add(words);
                case "END" -> ends.put(time(words[1]), time(words[2]));
                case "LOST" -> lost.add(time(words[1]));
                default -> {}
            }
        }
        List<Run> runs = new ArrayList<>();
        for (String[] words : starts) {
            Instant began = time(words[1]);
            boolean disturbed = lost.contains(began) || hadOutage(began, ends.getOrDefault(began, Instant.MAX));
            runs.add(new Run(
                    Instant.parse(words[2]),
                    Long.parseLong(words[3]),
                    offset,
                    began,
                    Optional.ofNullable(ends.get(began)),
                    disturbed));
        }
        return runs;
    }

    private boolean hadOutage(Instant from, Instant to) {
        return outages.stream()
                .anyMatch(outage -> !outage.from().isAfter(to) && !outage.to().isBefore(from));
    }

    private static Instant time(String millis) {
        return Instant.ofEpochMilli(Long.parseLong(millis));
    }

    /** Ends the process with this signal, and starts a new one. */
    void restart(Signal signal) throws IOException {
        inject(() -> {
            process.send(signal);
            await().atMost(TIMEOUT).until(() -> !process.isAlive());
        });
        process.close();
        earlierRuns.addAll(currentRuns());
        earlierLines.addAll(process.lines());
        outages.clear();
        process = start();
    }

    void pause(Duration time) {
        inject(() -> {
            process.send(Signal.STOP);
            pass(time);
            process.send(Signal.CONT);
        });
    }

    void resetConnections() {
        inject(proxy::cut);
    }

    void disconnect(Duration time) {
        inject(() -> {
            proxy.goDown();
            pass(time);
            proxy.restore();
        });
    }

    private void inject(Runnable fault) {
        Instant from = Instant.now().minusMillis(1); // the process truncates its times
        fault.run();
        outages.add(new Outage(from, Instant.now()));
    }

    /** Waits for a fixed time, because there is no event to wait for. */
    static void pass(Duration time) {
        await().timeout(time.plus(TIMEOUT)).pollDelay(time).until(() -> true);
    }

    @Override
    public void close() throws IOException {
        process.close();
        proxy.close();
    }
}
