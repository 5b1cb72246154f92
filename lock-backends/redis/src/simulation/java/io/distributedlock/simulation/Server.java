package io.distributedlock.simulation;

import io.distributedlock.redis.internal.connection.Script;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** One simulated Redis process: a database of the real server, with its own clock, sockets and subscribers. */
final class Server {

    /** A script as its client sent it. */
    @SuppressWarnings("ArrayRecordComponent") // requests are never compared
    record Request(Host by, Script script, String[] keys, String[] arguments) {}

    /** Watches what clients do to the server. */
    interface Observer {

        /** Called for each lock of a script that has changed anything. */
        void ran(Server server, Request request, LockDump lock);
    }

    private record Subscriber(Wire wire, Consumer<String> messages) {}

    private static final int REPLICA_DATABASE = 15;

    private final Observer observer;
    private final Store store;
    private final ScriptRunner runner;
    private final int database;
    private final long skewMicros;
    private final List<Wire> wires = new ArrayList<>();
    private final Map<String, List<Subscriber>> subscribers = new HashMap<>();
    private final Set<List<String>> usedSinceClockStep = new HashSet<>();
    private int restarts;
    private long startedMicros;
    private long downUntil;

    /** @param skewMicros how far its clock is ahead of the store's */
    Server(Store store, ScriptRunner runner, int database, long skewMicros, Observer observer) {
        this.store = store;
        this.runner = runner;
        this.database = database;
        this.skewMicros = skewMicros;
        this.observer = observer;
        this.startedMicros = store.micros();
        runner.erase(database);
    }

    String runId() {
        return "node%drun%d".formatted(database, restarts);
    }

    boolean isUp() {
        return store.simulation.scheduler.now() >= downUntil;
    }

    /** Returns the true time at which this server's clock will show this value, unless it steps. */
    long trueTimeOf(long millis) {
        return store.trueTimeOf(1000 * millis - skewMicros);
    }

    /** A step changes when claims expire, so the observer must also see the locks that stay unchanged. */
    void clockStepped() {
        usedSinceClockStep.clear();
    }

    void accept(Wire wire) {
        wires.add(wire);
    }

    void subscribe(String channel, Wire wire, Consumer<String> messages) {
        subscribers.computeIfAbsent(channel, _ -> new ArrayList<>()).add(new Subscriber(wire, messages));
    }

    boolean hasSubscriber(String channel) {
        return subscribers.containsKey(channel);
    }

    /** Loses all data and connections, and is down for this long. */
    void restart(long nanos) {
        startedMicros = store.micros() + nanos / 1000;
        runner.erase(database);
        goDown(nanos);
    }

    /** Gives the replica the current data, and no later writes. */
    void stallReplica() {
        runner.copy(database, REPLICA_DATABASE);
    }

    /** Loses all connections, and is replaced by the replica after this time. */
    void failOver(long nanos) {
        runner.copy(REPLICA_DATABASE, database);
        goDown(nanos);
    }

    /** Tells the hosts at once that their connections have ended, as the operating system of a crashed server does. */
    void closeConnections() {
        wires.forEach(Wire::closeByServer);
    }

    private void goDown(long nanos) {
        restarts++;
        downUntil = Math.max(downUntil, store.simulation.scheduler.now() + nanos);
        wires.forEach(Wire::resetByServer);
        wires.clear();
    }

    /** A script that fails ends the run, so that its seed is reported. */
    Object run(Request request) {
        try {
            return runAndPublish(request);
        } catch (IllegalStateException failure) {
            store.simulation.history.violation("", "%s failed on %s: %s", request.script(), this, failure.getMessage());
            return null;
        }
    }

    private Object runAndPublish(Request request) {
        subscribers.values().forEach(all -> all.removeIf(one -> !one.wire().isOpenAtServer()));
        subscribers.values().removeIf(List::isEmpty);
        ScriptRunner.Outcome outcome = runner.run(
                database,
                "run_id:%s uptime_in_seconds:%d"
                        .formatted(runId(), Math.max(0, store.micros() - startedMicros) / 1_000_000),
                store.micros() + skewMicros,
                subscribers.keySet(),
                usedSinceClockStep.add(List.of(request.keys())),
                request);
        for (int i = 0; i < outcome.published().size(); i += 2) {
            String message = outcome.published().get(i + 1);
            for (Subscriber subscriber :
                    subscribers.getOrDefault(outcome.published().get(i), List.of())) {
                subscriber.wire().notifyHost(() -> subscriber.messages().accept(message));
            }
        }
        outcome.locks().forEach(lock -> observer.ran(this, request, lock));
        return outcome.result();
    }

    @Override
    public String toString() {
        return "node-" + database;
    }
}
