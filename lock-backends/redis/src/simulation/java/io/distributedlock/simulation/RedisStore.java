package io.distributedlock.simulation;

import io.distributedlock.redis.SimulatedRedis;
import io.distributedlock.redis.internal.connection.GracePeriod;
import io.distributedlock.redis.internal.connection.Script;
import io.distributedlock.redis.internal.connection.ScriptExecutor;
import io.distributedlock.redis.internal.connection.Subscription;
import io.distributedlock.redis.internal.server.RedisServers;
import io.distributedlock.spi.BackendStatus;
import io.distributedlock.spi.LockGrant;
import io.distributedlock.spi.queue.AskingBackend;
import io.lettuce.core.RedisConnectionException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** One Redis server, used by the real backend with the real scripts. */
final class RedisStore extends Store implements Server.Observer {

    private static final int HOLDER_ARGUMENT = 1;

    private final Server server;

    /** One in this many requests of waiters is followed by an outage of their commands. */
    private final int outageOneIn;

    private final Map<String, Host> hosts = new HashMap<>();
    private final Map<String, String> inboxes = new HashMap<>();
    private final Map<Host, Commands> connections = new HashMap<>();
    private final Map<Host, Long> refusedUntil = new HashMap<>();
    private final Set<String> locks = new TreeSet<>();

    /** The token of each shared claim whose entry has stayed in the store after it expired. */
    private final Map<String, Long> expiredTokens = new HashMap<>();

    /**
     * Claims that queued again before a clock that was set back revived their expired entry. They have two positions,
     * so their order is not checked.
     */
    private final Set<String> revived = new HashSet<>();

    /** Each lock and token that the store has ever listed. */
    private final Set<String> seenTokens = new HashSet<>();

    /** The greatest token that the present server has granted for each lock. */
    private final Map<String, Long> lastGranted = new HashMap<>();

    /** The claims that a stalled replica has; {@code null} if there is none. */
    private List<Claim> replicated;

    RedisStore(Simulation simulation, ScriptRunner runner) {
        super(simulation);
        this.server = new Server(this, runner, 0, 0, this);
        this.outageOneIn = (int) simulation.dice.oneOf(4, 30);
    }

    /** Each script costs a round trip to the real server, so most runs are short. */
    static Scenario scenario(Dice dice) {
        Scenario scenario = Scenario.of(dice);
        if (dice.oneIn(6)) {
            return contended(scenario);
        }
        if (!dice.oneIn(20)) {
            scenario = scenario.withAtMost(3, 2).shortenedTo(24);
        }
        if (dice.nextBoolean()) {
            scenario = scenario.without(Scenario.Workload.ELECTION);
        }
        return dice.oneIn(4) ? scenario.withRestarts() : scenario;
    }

    /** One lock that always has waiters and long holds, so that many hand-offs expire while the clock is set back. */
    private static Scenario contended(Scenario drawn) {
        return new Scenario(
                drawn.notifies(),
                /* instances= */ 4,
                /* callers= */ 1,
                /* names= */ 1,
                /* thinkNanos= */ 30 * Scheduler.MILLIS,
                /* longHoldOneIn= */ 2,
                /* lockDelay= */ Duration.ZERO,
                /* workloads= */ List.of(),
                List.of(Faults.Kind.STORE_CLOCK_BACK),
                drawn.networkFaultOneIn(),
                /* aimOneIn= */ 60,
                /* crowdPermits= */ -1,
                /* calls= */ 40);
    }

    @Override
    AskingBackend connect(Host host) {
        Commands commands = new Commands(host, server, simulation, () -> admit(host));
        connections.put(host, commands);
        Subscriptions subscriptions = new Subscriptions(host, server, simulation);
        return SimulatedRedis.backend(
                settings -> {
                    GracePeriod grace = settings.gracePeriod(commands, true, () -> true);
                    commands.setListener(grace);
                    return new Connections(grace.guard(commands), subscriptions, grace);
                },
                host,
                host);
    }

    private void admit(Host host) {
        if (isRefused(host)) {
            throw new RedisConnectionException("Unable to connect to " + server);
        }
    }

    /** Keys expire by themselves. */
    @Override
    void cleanUp(Host host) {}

    @Override
    void stepClock(long nanos) {
        super.stepClock(nanos);
        server.clockStepped();
    }

    /** Fails over instead if a replica has stalled. */
    @Override
    void restart(long nanos) {
        loseData(nanos, replicated != null, simulation.dice.nextBoolean());
        if (simulation.dice.nextBoolean()) {
            simulation.scheduler.after(nanos + simulation.dice.nextLong(4 * Scheduler.SECONDS), () -> {
                if (simulation.faults.areOn()) {
                    stallReplica();
                }
            });
        }
    }

    void stallReplica() {
        simulation.history.add("", "FAULT the replica stalls");
        server.stallReplica();
        replicated = allClaims();
    }

    /**
     * Other faults can keep a holder from reclaiming its lock in time, so the lost claims may overlap with later ones.
     * Tokens must still increase.
     *
     * @param isNoticed whether the hosts learn at once that their connections have ended
     */
    void loseData(long nanos, boolean isFailover, boolean isNoticed) {
        simulation.safety.excuseCurrentClaims();
        if (isNoticed) {
            server.closeConnections();
        }
        if (isFailover) {
            replicated.forEach(claim -> simulation.safety.excuse(claim.holder()));
            server.failOver(nanos);
        } else {
            server.restart(nanos);
        }
        replicated = null;
        lastGranted.clear();
        locks.forEach(this::lost);
    }

    @Override
    void runTrials() {
        if (simulation.dice.oneIn(3)) {
            new ReclaimTrial(simulation, this).run();
        }
    }

    /** A holder must learn that this server has granted its lock again. */
    private void checkNoLossIsHidden(Script script, String lock, List<Claim> holders) {
        for (Claim held : holders) {
            if (seenTokens.add(lock + " " + held.token())) {
                lastGranted.merge(lock, held.token(), Math::max);
            } else if (script == Script.RECLAIM
                    && find(lock, held.holder()).isEmpty()
                    && held.token() < lastGranted.getOrDefault(lock, 0L)) {
                simulation.history.violation(lock, "%s was reclaimed after token %d", held, lastGranted.get(lock));
            }
        }
    }

    @Override
    public void ran(Server same, Server.Request request, LockDump lock) {
        if (request.script() == Script.ACQUIRE) {
            hosts.put(request.arguments()[HOLDER_ARGUMENT], request.by());
        }
        locks.add(lock.name());
        // Redis drops a waiter that has no subscription.
        expire(lock.name(), claim -> claim.waits() && !server.hasSubscriber(inboxes.get(claim.holder())));
        List<Claim> claims = holders(lock);
        checkNoLossIsHidden(request.script(), lock.name(), claims);
        claims.stream().filter(held -> isRevived(lock.name(), held)).forEach(held -> revived.add(held.holder()));
        for (Claim waiter : waiters(lock)) {
            if (claims.stream().noneMatch(held -> held.holder().equals(waiter.holder()))) {
                claims.add(waiter);
            }
        }
        expire(lock.name(), claim -> revived.contains(claim.holder()));
        claims.removeIf(claim -> claim.host() == null); // kept after its release
        List<Claim> before = claimsOf(lock.name());
        changed(lock.name(), request.by(), claims);
        if (request.script() == Script.ACQUIRE
                && find(lock.name(), request.arguments()[HOLDER_ARGUMENT])
                        .filter(Claim::waits)
                        .isPresent()) {
            aimAtWaiter(request.by());
        }
        before.forEach(claim -> aimAtExpiredHandOff(lock.name(), claim));
    }

    private boolean isRevived(String lock, Claim held) {
        return expiredTokens.getOrDefault(held.holder(), 0L) == held.token()
                && find(lock, held.holder()).filter(Claim::waits).isPresent();
    }

    /** Sets the clock back, so that the hand-off looks new, and lets its waiter send commands again. */
    private void aimAtExpiredHandOff(String lock, Claim claim) {
        boolean isGone = isExpired(claim) && find(lock, claim.holder()).isEmpty();
        if (isGone && !claim.waits() && isRefused(claim.host())) {
            simulation.faults.strikeIfAllowed(claim.host(), Faults.Kind.STORE_CLOCK_BACK, 2 * Scheduler.SECONDS);
            refusedUntil.remove(claim.host());
        }
    }

    private boolean isExpired(Claim claim) {
        return claim.keptUntil() <= simulation.scheduler.now();
    }

    private boolean isRefused(Host host) {
        return simulation.scheduler.now() < refusedUntil.getOrDefault(host, 0L);
    }

    /** Sometimes keeps a waiter from sending commands. It stays subscribed, so Redis still hands it the lock. */
    private void aimAtWaiter(Host host) {
        if (simulation.faults.areOn() && simulation.dice.oneIn(outageOneIn)) {
            long nanos = simulation.dice.nextLong(8 * Scheduler.SECONDS);
            simulation.history.add("", "FAULT %s cannot send commands, %d ms", host, nanos / Scheduler.MILLIS);
            refusedUntil.put(host, simulation.scheduler.now() + nanos);
            host.after(0, connections.get(host)::disconnect);
        }
    }

    private List<Claim> holders(LockDump dump) {
        List<Claim> holders = new ArrayList<>();
        if (dump.lock().content().isEmpty()) {
            return holders;
        }
        long expiry = dump.lock().expiryMillis();
        String[] field = dump.lock().content().get(0).split(" ", -1);
        if (field[0].equals("*")) {
            Map<String, String> entries = dump.holders().pairs();
            dump.leases()
                    .pairs()
                    .forEach((holder, end) -> holders.add(claim(
                            holder, entries.get(holder).split(" ", -1)[0], Math.min(expiry, LockDump.number(end)))));
            holders.stream().filter(this::isExpired).forEach(old -> expiredTokens.put(old.holder(), old.token()));
            holders.removeIf(this::isExpired); // the scripts ignore these, and remove them later
            holders.sort(Comparator.comparingLong(Claim::token));
        } else {
            holders.add(claim(field[0], field[1], expiry));
        }
        return holders;
    }

    private List<Claim> waiters(LockDump dump) {
        List<Claim> waiters = new ArrayList<>();
        dump.queue().pairs().forEach((member, arrivalMicros) -> {
            String[] field = member.split(" ", -1);
            inboxes.put(field[0], field[1]);
            long end = LockDump.number(arrivalMicros) / 1000 + Long.parseLong(field[4]);
            waiters.add(claim(field[0], "0", Math.min(dump.queue().expiryMillis(), end)));
        });
        return waiters;
    }

    private Claim claim(String holder, String token, long endMillis) {
        return new Claim(holder, hosts.get(holder), Long.parseLong(token), server.trueTimeOf(endMillis));
    }

    /** A standalone server. */
    record Connections(ScriptExecutor scripts, Subscription.Source subscriptions, GracePeriod grace)
            implements RedisServers {

        @Override
        public CompletableFuture<LockGrant> replicated(LockGrant grant) {
            return CompletableFuture.completedFuture(grant);
        }

        @Override
        public GracePeriod gracePeriodOf(String name) {
            return grace;
        }

        @Override
        public void onStaleSubscription(Runnable action) {}

        @Override
        public CompletableFuture<BackendStatus> check() {
            throw new UnsupportedOperationException("health checks are not simulated");
        }

        @Override
        public CompletableFuture<List<String>> nameAtEachServer(String prefix) {
            throw new UnsupportedOperationException("health checks are not simulated");
        }

        @Override
        public boolean allowsCrossSlot() {
            return true;
        }

        @Override
        public boolean isCluster() {
            return false;
        }

        @Override
        public void close() {}
    }
}
