package io.distributedlock.observe.internal;

import io.distributedlock.LeaseInfo;
import io.distributedlock.LockException;
import io.distributedlock.LockListener;
import io.distributedlock.LockLostException;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.LossReason;
import io.distributedlock.ReleaseOutcome;
import io.distributedlock.internal.lease.CallOptions;
import io.distributedlock.internal.lease.EngineDiagnostics;
import io.distributedlock.internal.lease.EngineWiring;
import io.distributedlock.internal.name.NameTemplate;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Micrometer metrics of this instance's locks. Their tag {@code lock.name} is the name template in the annotation,
 * for example {@code order:#{#id}}, never the resolved name, whose cardinality is too high.
 *
 * <ul>
 *   <li>{@code lock.acquire}, timer: duration of an attempt to acquire a lock, by {@code outcome}: {@code acquired},
 *       {@code contended} (another holder had it), {@code deadlock} (waiting would have deadlocked), {@code error} (the
 *       store failed, or the caller was interrupted)
 *   <li>{@code lock.hold}, timer: from the grant to the release, including lost leases
 *   <li>{@code lock.releases}, counter by {@code outcome}: {@code released}, {@code deferred} (the lock stays held for
 *       its minimum hold time), {@code already-lost}, {@code unknown} (the store did not reply; the lock expires with
 *       its lease)
 *   <li>{@code lock.renewals}, counter by {@code outcome}: {@code renewed}, {@code failed} (will be retried),
 *       {@code lost} (the store no longer had the lease)
 *   <li>{@code lock.lost}, counter by {@code reason}. {@code after-commit} additionally counts the losses that
 *       were detected after the transaction had committed
 *   <li>{@code lock.bypassed}, counter: calls without the lock, because its condition was false or with
 *       {@code onOutage = RUN}
 *   <li>{@code lock.standby}, counter: grants that a job or a candidate for leadership has waited for
 *   <li>{@code lock.held}, untagged gauge: open leases
 *   <li>{@code lock.held.oldest}, untagged gauge: the age of the oldest lease, ignoring jobs and leaders
 *   <li>{@code lock.suspect}, untagged gauge: open leases whose last renewal failed
 *   <li>{@code lock.waiting}, untagged gauge: callers that wait for a lock
 * </ul>
 *
 * <p>Timers and counters appear with their first event.
 */
public final class LockMetrics implements LockListener, MeterBinder {

    /** The {@code lock.name} of all templates after the first {@value #MAX_NAMES}, except those of annotations. */
    public static final String OTHER = "other";

    /**
     * How many templates get separate meters, in addition to those of annotations. Limits the tag's cardinality,
     * because code can create any number of templates.
     */
    public static final int MAX_NAMES = 200;

    private static final int MAX_EARLY = 10_000;

    /** A shorter wait is the round trip to the store. */
    private static final Duration SHORTEST_STANDBY = Duration.ofMillis(500);

    private static final Logger log = LoggerFactory.getLogger(LockMetrics.class);

    private final Supplier<MeterRegistry> registry;
    private final Supplier<Stream<LockManager>> managers;
    private final Predicate<String> isDeclared;
    private final Set<String> names = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean warned = new AtomicBoolean();

    /** The events that occurred before the registry was available. */
    private final Queue<Consumer<TaggedMeters>> early = new LinkedBlockingQueue<>(MAX_EARLY);

    private volatile @Nullable TaggedMeters meters;

    /**
     * Creates the listener. Its dependencies are resolved lazily, because it is created before the lock managers.
     *
     * @param registry supplies the registry at the first event; events are buffered while it supplies {@code null}
     * @param managers supplies the lock managers whenever a gauge is read
     * @param isDeclared whether a template is the name in an annotation. Those do not count towards {@link #MAX_NAMES}
     */
    public LockMetrics(
            Supplier<MeterRegistry> registry, Supplier<Stream<LockManager>> managers, Predicate<String> isDeclared) {
        this.isDeclared = isDeclared;
        this.registry = registry;
        this.managers = managers;
    }

    @Override
    public void bindTo(MeterRegistry target) {
        measureEarlyEvents(new TaggedMeters(target));
        Gauge.builder("lock.held", this, LockMetrics::held)
                .strongReference(true)
                .description("Leases that this instance holds")
                .baseUnit("leases")
                .register(target);
        TimeGauge.builder("lock.held.oldest", this, TimeUnit.MILLISECONDS, LockMetrics::oldestMillis)
                .strongReference(true)
                .description("Age of the oldest lease, except those of jobs and leaders")
                .register(target);
        Gauge.builder("lock.suspect", this, LockMetrics::suspect)
                .strongReference(true)
                .description("Leases whose last renewal failed")
                .baseUnit("leases")
                .register(target);
        Gauge.builder("lock.waiting", this, LockMetrics::waiting)
                .strongReference(true)
                .description("Callers of this instance that wait for a lock")
                .baseUnit("callers")
                .register(target);
    }

    private double held() {
        return managers.get().mapToInt(manager -> manager.held().size()).sum();
    }

    private double oldestMillis() {
        return engines()
                .mapToLong(engine -> engine.longestHold().toMillis())
                .max()
                .orElse(0);
    }

    private Stream<EngineDiagnostics> engines() {
        return managers.get().flatMap(manager -> EngineWiring.diagnosticsOf(manager).stream());
    }

    private double suspect() {
        return managers.get()
                .flatMap(manager -> manager.held().stream())
                .filter(LeaseInfo::suspect)
                .count();
    }

    private double waiting() {
        return managers.get()
                .flatMap(manager -> manager.waiting().values().stream())
                .mapToInt(Integer::intValue)
                .sum();
    }

    @Override
    public void acquired(LeaseInfo lease, Duration waited) {
        measure(to -> to.acquire(name(lease.template()), "acquired").record(waited));
        if (waited.compareTo(SHORTEST_STANDBY) >= 0 && CallOptions.isJobOrElection(lease.thread())) {
            measure(to -> to.standby(name(lease.template())).increment());
        }
    }

    @Override
    public void notAcquired(LockRequest request, Duration waited, LockException cause) {
        measure(to -> to.acquire(name(request.template()), Outcomes.of(cause)).record(waited));
    }

    @Override
    public void bypassed(String template) {
        measure(to -> to.bypassed(name(template)).increment());
    }

    @Override
    public void renewed(LeaseInfo lease) {
        measure(to -> to.renewals(name(lease.template()), "renewed").increment());
    }

    @Override
    public void renewalFailed(LeaseInfo lease, Throwable cause) {
        measure(to -> to.renewals(name(lease.template()), "failed").increment());
    }

    @Override
    public void lost(LeaseInfo lease, LossReason reason, Duration late) {
        String name = name(lease.template());
        measure(to -> to.lost(name, reason).increment());
        if (reason == LossReason.NOT_HELD) {
            measure(to -> to.renewals(name, "lost").increment());
        }
    }

    @Override
    public void lostAfterCommit(LockRequest request, LockLostException loss) {
        measure(to -> to.lostAfterCommit(name(request.template())).increment());
    }

    @Override
    public void released(LeaseInfo lease, Duration held, ReleaseOutcome outcome) {
        String name = name(lease.template());
        measure(to -> to.hold(name).record(held));
        measure(to -> to.releases(name, outcome).increment());
    }

    /** Two threads may race to create the meters; the registry then returns the same ones to both. */
    private void measure(Consumer<TaggedMeters> event) {
        TaggedMeters known = meters;
        if (known == null) {
            MeterRegistry available = registry.get();
            if (available == null) {
                if (!early.offer(event)) {
                    log.debug("A lock event is not counted: {} are already waiting for the MeterRegistry", MAX_EARLY);
                }
                known = meters;
                if (known != null) { // another thread has just found the registry
                    measureEarlyEvents(known);
                }
                return;
            }
            known = new TaggedMeters(available);
            meters = known;
            measureEarlyEvents(known);
        }
        event.accept(known);
    }

    private void measureEarlyEvents(TaggedMeters to) {
        for (Consumer<TaggedMeters> event = early.poll(); event != null; event = early.poll()) {
            event.accept(to);
        }
    }

    private String name(@Nullable String template) {
        String name = template == null ? NameTemplate.UNDECLARED : template;
        if (names.contains(name) || isDeclared.test(name)) {
            return name;
        }
        if (names.size() < MAX_NAMES) {
            names.add(name);
            return name;
        }
        warnOnce(name);
        return OTHER;
    }

    private void warnOnce(String name) {
        if (!warned.getAndSet(true)) {
            log.warn(
                    "More than {} lock templates were used, the latest is '{}'. Metrics count further ones as lock.name={}."
                            + " Use a template that many locks share, like 'order:#{#id}', without their values.",
                    MAX_NAMES,
                    name,
                    OTHER);
        }
    }
}
