package io.distributedlock.benchmarks.trial;

import io.distributedlock.benchmarks.adapter.Adapter;
import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.report.Row;
import io.distributedlock.benchmarks.scenario.Bench;
import io.distributedlock.benchmarks.scenario.Scenario;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** Two instances contend for the same locks while a fault is injected. All stores are tested concurrently. */
public final class Trial implements Scenario {

    /** Longer than the lease time, which is 15 s for all adapters. */
    private static final long WORK_MILLIS = 22_000;

    /** Long enough for every caller to acquire a lock that can still become free. */
    private static final int TIMEOUT_SECONDS = 30;

    private static final Set<String> COMPARED = Set.of(
            "ours-redis",
            "redisson",
            "redisson-fenced",
            "integration-pubsub",
            "shedlock",
            "ours-zookeeper",
            "curator",
            "ours-etcd",
            "jetcd",
            "ours-postgresql",
            "integration-postgresql",
            "shedlock-postgresql");

    private final Fault fault;

    private Trial(Fault fault) {
        this.fault = fault;
    }

    /** Returns one trial per fault, in declaration order. */
    public static List<Trial> all() {
        return Arrays.stream(Fault.values()).map(Trial::new).toList();
    }

    @Override
    public String name() {
        return "trial-" + fault.title();
    }

    @Override
    public String description() {
        return ("%s Each adapter uses %d locks. The holders in one JVM read a counter, work for %d s"
                        + " and write it back incremented; callers in another JVM do the same without the work.")
                .formatted(fault.description(), Site.LOCKS, WORK_MILLIS / 1_000);
    }

    /** Empty, because a trial starts its own stores. */
    @Override
    public Set<Store> stores() {
        return Set.of();
    }

    @Override
    public List<Row> run(Bench bench) throws Exception {
        ExecutorService stores = Executors.newCachedThreadPool();
        try {
            List<Future<List<Row>>> running = new ArrayList<>();
            for (Store store : Store.values()) {
                List<Adapter> adapters = bench.adapters(store, adapter -> COMPARED.contains(adapter.name()));
                if (!adapters.isEmpty() && fault.appliesTo(store)) {
                    running.add(stores.submit(() -> run(store, adapters, bench)));
                }
            }
            List<Row> rows = new ArrayList<>();
            for (Future<List<Row>> each : running) {
                rows.addAll(each.get());
            }
            return rows;
        } finally {
            stores.shutdownNow();
        }
    }

    private List<Row> run(Store store, List<Adapter> adapters, Bench bench) throws Exception {
        try (Site site = new Site(FailingStore.start(store, fault == Fault.FAILOVER), adapters)) {
            site.prepare();
            fault.prepare(site);
            site.first().request("stay");
            for (int i = 0;
                    i < TIMEOUT_SECONDS && !site.first().request("undecided").equals("0");
                    i++) {
                Pause.millis(1_000);
            }
            fault.settle(site);
            long faultTime = System.nanoTime();
            site.second().request("pass");
            fault.inject(site);
            Pause.millis(WORK_MILLIS - TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - faultTime));
            fault.repair(site);
            site.first().request("leave " + TIMEOUT_SECONDS);
            site.second().request("leave " + TIMEOUT_SECONDS);
            List<Row> rows = new ArrayList<>();
            for (Adapter adapter : adapters) {
                rows.add(row(site, adapter, faultTime, bench));
            }
            return rows;
        }
    }

    private Row row(Site site, Adapter adapter, long faultTime, Bench bench) throws Exception {
        Site.Visits holders = site.visits(site.first(), adapter);
        Site.Visits others = site.visits(site.second(), adapter);
        bench.progress().accept("  %s: %s %s".formatted(adapter.name(), holders.failure(), others.failure()));
        Count count = new Count();
        for (int lock = 0; lock < Site.LOCKS; lock++) {
            count.add(holders.all().get(lock), others.all().get(lock), site.ledger(adapter, lock), faultTime);
        }
        return count.row(adapter);
    }
}
