package io.distributedlock.simulation;

import io.distributedlock.redis.internal.connection.Script;
import io.distributedlock.redis.internal.connection.ScriptExecutor;
import io.distributedlock.redis.quorum.SimulatedQuorum;
import io.distributedlock.spi.queue.AskingBackend;
import io.lettuce.core.api.sync.RedisCommands;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A quorum of Redis servers, used by the real backend with the real script. A claim holds a lock while a majority of
 * the nodes has its token; on fewer nodes, it counts as waiting.
 */
final class QuorumStore extends Store implements Server.Observer {

    // The arguments of vote.lua.
    private static final int ACTION = 0;
    private static final int HOLDER = 3;
    private static final int TOKEN = 5;

    /** A run in which waiters poll at the default interval is many times slower. */
    private static final int DEFAULT_POLLS_ONE_IN = 50;

    private record Grant(String holder, long token) {}

    private final class Node {

        final Server server;

        /** Per lock, when each entry expires, in milliseconds by the node's clock. */
        final Map<String, Map<Grant, Long>> entries = new LinkedHashMap<>();

        /**
         * The entries that restarts have erased. They still count, because the node must not vote until they expire.
         */
        final Map<String, Map<Grant, Long>> erased = new HashMap<>();

        /** The value of the key in which clients record that the node may vote. */
        String admitted;

        Node(Server server) {
            this.server = server;
            this.admitted = server.runId();
        }

        Map<Grant, Long> promises(String lock) {
            Map<Grant, Long> all = new LinkedHashMap<>(erased.getOrDefault(lock, Map.of()));
            all.values().removeIf(end -> server.trueTimeOf(end) <= simulation.scheduler.now());
            all.putAll(entries.getOrDefault(lock, Map.of()));
            return all;
        }
    }

    private final Map<Server, Node> nodes = new LinkedHashMap<>();
    private final Duration maxLeaseTime;
    private final boolean slowPolls;
    private final Map<String, Host> hosts = new HashMap<>();
    private final Map<Grant, Long> firstAcceptedAt = new HashMap<>();
    private final Map<String, Long> tokens = new HashMap<>();
    private final Set<String> ended = new HashSet<>();

    /** The arguments of the requests that a backend submitted after it had released their claim. */
    private final Set<String[]> afterTheEnd = Collections.newSetFromMap(new IdentityHashMap<>());

    QuorumStore(Simulation simulation, ScriptRunner runner) {
        super(simulation);
        Dice dice = simulation.dice;
        this.maxLeaseTime = Duration.ofSeconds(dice.oneOf(10, 30));
        this.slowPolls = !dice.oneIn(DEFAULT_POLLS_ONE_IN);
        long count = dice.oneIn(8) ? 5 : 3;
        long maxSkewMicros = dice.oneOf(1_000, 500_000);
        for (int i = 0; i < count; i++) {
            Server server = new Server(this, runner, i, dice.nextLong(-maxSkewMicros, maxSkewMicros), this);
            nodes.put(server, new Node(server));
        }
    }

    /**
     * A quorum has no notes. Each request costs a script on every node, so runs are short, and few have an election.
     */
    static Scenario scenario(Dice dice) {
        Scenario scenario = Scenario.of(dice)
                .without(Scenario.Workload.NOTES)
                .withAtMost(3, 2)
                .shortenedTo(12);
        if (!dice.oneIn(10)) {
            scenario = scenario.without(Scenario.Workload.ELECTION);
        }
        return dice.oneIn(3) ? scenario.withRestarts() : scenario;
    }

    @Override
    AskingBackend connect(Host host) {
        return SimulatedQuorum.backend(
                nodes.size(),
                maxLeaseTime,
                slowPolls,
                (index, admission) -> connect(host, index, admission),
                host,
                host,
                host::wallMicros);
    }

    private ScriptExecutor connect(Host host, int index, Consumer<RedisCommands<String, String>> admission) {
        Node node = List.copyOf(nodes.values()).get(index);
        Commands commands = new Commands(host, node.server, simulation, () -> admission.accept(commandsOf(node)));
        return new ScriptExecutor() {

            @Override
            public <T> CompletableFuture<T> eval(
                    Duration silenceTimeout, Script script, String[] keys, Supplier<String[]> arguments) {
                String[] known = arguments.get();
                submitted(host, known);
                return commands.eval(silenceTimeout, script, keys, () -> known);
            }
        };
    }

    /** Replies to the commands with which a client detects a restart. */
    @SuppressWarnings("unchecked")
    private static RedisCommands<String, String> commandsOf(Node node) {
        return (RedisCommands<String, String>) Proxy.newProxyInstance(
                RedisCommands.class.getClassLoader(),
                new Class<?>[] {RedisCommands.class},
                (_, method, arguments) -> switch (method.getName()) {
                    case "info" -> "run_id:" + node.server.runId();
                    case "get" -> node.admitted;
                    case "set" -> {
                        node.admitted = (String) arguments[1];
                        yield "OK";
                    }
                    default -> throw new UnsupportedOperationException(method.getName() + " is not simulated");
                });
    }

    /** Keys expire by themselves. */
    @Override
    void cleanUp(Host host) {}

    @Override
    long grantedNanos(long leaseNanos) {
        return Math.min(
                leaseNanos, maxLeaseTime.minus(simulation.scenario.lockDelay()).toNanos());
    }

    @Override
    boolean hasQueue() {
        return false;
    }

    /** The clocks of all nodes step together. */
    @Override
    void stepClock(long nanos) {
        super.stepClock(nanos);
        nodes.keySet().forEach(Server::clockStepped);
    }

    /** Excuses nothing: any number of nodes may restart. */
    @Override
    void restart(long nanos) {
        Node node = simulation.dice.oneOf(List.copyOf(nodes.values()));
        simulation.history.add("", "%s restarts", node.server);
        node.server.restart(nanos);
        node.admitted = null;
        node.entries.keySet().forEach(lock -> node.erased.put(lock, node.promises(lock)));
        node.entries.clear();
    }

    /** A minHoldTime runs on each node from its own vote. */
    @Override
    long grantedAt(String holder) {
        return firstAcceptedAt.get(new Grant(holder, tokens.get(holder)));
    }

    private void submitted(Host by, String[] arguments) {
        if (arguments.length <= HOLDER) {
            return;
        }
        hosts.put(arguments[HOLDER], by);
        if (ended.contains(arguments[HOLDER])) {
            afterTheEnd.add(arguments);
        } else if (arguments[ACTION].equals("remove") && arguments.length <= TOKEN) {
            ended.add(arguments[HOLDER]);
        }
    }

    @Override
    public void ran(Server server, Server.Request request, LockDump lock) {
        Node node = nodes.get(server);
        Map<Grant, Long> before = node.entries.getOrDefault(lock.name(), Map.of());
        Map<Grant, Long> after = entries(lock);
        node.entries.put(lock.name(), after);
        simulation.history.add(lock.name(), "%s runs %s for %s", server, request.arguments()[ACTION], request.by());
        after.keySet().forEach(grant -> firstAcceptedAt.putIfAbsent(grant, simulation.scheduler.now()));
        changed(lock.name(), request.by(), claims(lock.name()));
        if (request.arguments()[ACTION].equals("offer")) {
            aimAtSplitVote(request.by(), lock.name());
        }
        if (afterTheEnd.contains(request.arguments()) && !before.keySet().containsAll(after.keySet())) {
            simulation.history.violation(
                    lock.name(), "%s added an entry on %s for a claim that it had released", request.by(), server);
        }
    }

    /**
     * Sometimes cuts the network when nodes have voted for different claims, so that replies and withdrawals are lost.
     */
    private void aimAtSplitVote(Host host, String lock) {
        long now = simulation.scheduler.now();
        List<Claim> live =
                claimsOf(lock).stream().filter(claim -> claim.keptUntil() > now).toList();
        boolean isSplit = live.stream().anyMatch(claim -> claim.host() == host && !claim.waits())
                && live.stream().anyMatch(Claim::waits);
        if (isSplit && simulation.faults.areOn() && simulation.dice.nextBoolean()) {
            simulation.history.add(lock, "FAULT PARTITION at %s, during a split vote", host);
            host.link.partition(simulation.dice.nextLong(Scheduler.SECONDS / 2));
        }
    }

    private static Map<Grant, Long> entries(LockDump dump) {
        Map<Grant, Long> entries = new LinkedHashMap<>();
        dump.lock().pairs().forEach((entry, end) -> {
            String[] field = entry.split(" ", -1);
            if (!field[1].equals("-")) { // kept after its release
                long endMillis = Math.min(dump.lock().expiryMillis(), LockDump.number(end));
                entries.put(new Grant(field[1], Long.parseLong(field[2])), endMillis);
            }
        });
        return entries;
    }

    /** Returns the holders first. */
    private List<Claim> claims(String lock) {
        Map<Grant, List<Long>> ends = new LinkedHashMap<>();
        for (Node node : nodes.values()) {
            node.promises(lock)
                    .forEach((grant, end) ->
                            ends.computeIfAbsent(grant, _ -> new ArrayList<>()).add(node.server.trueTimeOf(end)));
        }
        int majority = nodes.size() / 2 + 1;
        List<Claim> claims = new ArrayList<>();
        ends.forEach((grant, times) -> {
            times.sort(Comparator.reverseOrder());
            Host host = hosts.get(grant.holder());
            claims.add(
                    times.size() >= majority
                            ? new Claim(grant.holder(), host, grant.token(), times.get(majority - 1))
                            : new Claim(grant.holder(), host, 0, times.get(0)));
        });
        claims.sort(Comparator.comparingLong(Claim::token).reversed());
        claims.stream().filter(claim -> !claim.waits()).forEach(claim -> tokens.put(claim.holder(), claim.token()));
        return claims;
    }
}
