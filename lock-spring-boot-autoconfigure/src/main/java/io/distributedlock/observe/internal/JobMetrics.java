package io.distributedlock.observe.internal;

import io.distributedlock.internal.job.ScheduledJobs;
import io.distributedlock.job.JobStatus;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The gauge {@code lock.job.overdue} of each scheduled job, by {@code method}: 1 if a run is missing, failed or hung.
 * All instances report the same value, because it comes from the store.
 *
 * <p>Reading the gauge never blocks: it returns the cached value and polls the store in the background, at most every
 * 30 s and only for jobs whose due time has passed. If the store does not reply, the value stays unchanged.
 */
public final class JobMetrics implements MeterBinder {

    private static final long POLL_INTERVAL_NANOS = Duration.ofSeconds(30).toNanos();

    private final Supplier<ScheduledJobs> jobs;
    private final Executor background;
    private final AtomicLong lastPoll = new AtomicLong(System.nanoTime() - POLL_INTERVAL_NANOS);
    private volatile Set<String> overdue = Set.of();

    /**
     * Creates the gauges of one application.
     *
     * @param jobs supplies the jobs; first called when a registry is bound
     * @param background runs the requests that may block on the store
     */
    public JobMetrics(Supplier<ScheduledJobs> jobs, Executor background) {
        this.jobs = jobs;
        this.background = background;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        // A job can be announced more than once, and Micrometer warns of a second registration.
        Set<String> registered = ConcurrentHashMap.newKeySet();
        jobs.get().onJob(method -> {
            if (registered.add(method)) {
                Gauge.builder("lock.job.overdue", this, all -> all.overdue(method))
                        .strongReference(true)
                        .tag("method", method)
                        .description("Whether a run of this scheduled job is missing or failed")
                        .register(registry);
            }
        });
    }

    private double overdue(String method) {
        long now = System.nanoTime();
        long last = lastPoll.get();
        if (now - last >= POLL_INTERVAL_NANOS && lastPoll.compareAndSet(last, now)) {
            background.execute(this::poll);
        }
        return overdue.contains(method) ? 1 : 0;
    }

    private void poll() {
        Set<String> before = overdue;
        overdue = jobs.get().possiblyOverdue().stream()
                .filter(job -> job.error() == null ? job.overdue() : before.contains(job.method()))
                .map(JobStatus::method)
                .collect(Collectors.toUnmodifiableSet());
    }
}
