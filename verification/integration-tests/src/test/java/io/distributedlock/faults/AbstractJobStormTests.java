package io.distributedlock.faults;

import static io.distributedlock.faults.JobInstance.TIMEOUT;
import static io.distributedlock.faults.JobProcess.PAGES;
import static io.distributedlock.faults.JobProcess.PERIOD;
import static java.util.Comparator.naturalOrder;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.faults.JobInstance.Run;
import io.distributedlock.testserver.Signal;
import io.distributedlock.testserver.TcpProxy;
import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/**
 * Instances whose clocks differ by up to 20 s share a job that is due every two seconds. They are killed, paused,
 * stopped and disconnected, mostly while they run it, and are replaced in rolling restarts. Each due time must be
 * completed once, with all its pages and under the outer aspect.
 *
 * <p>A fault always spares an instance that has been up for every open due time, so none may be lost. {@code
 * -Djob.seconds} sets the duration, {@code -Djob.instances} the number of instances, {@code -Djob.seed} selects other
 * faults, and {@code -Djob.offset=0} makes the clocks agree.
 */
@Tag("faults")
@SuppressWarnings("SystemOut") // also reports measurements
abstract class AbstractJobStormTests {

    private static final int SECONDS = Integer.getInteger("job.seconds", 30);
    private static final int INSTANCES = Integer.getInteger("job.instances", 4);
    private static final Duration BETWEEN_ROLLING_RESTARTS = Duration.ofSeconds(Math.min(SECONDS * 2 / 3, 60));

    /** The maximum clock offset in either direction, in milliseconds. */
    private static final int MAX_OFFSET = Integer.getInteger("job.offset", 10_000);

    /** The number of attempts after which the library abandons a due time. */
    private static final int MAX_ATTEMPTS = 3;

    private enum Fault {
        KILL,
        PAUSE,
        STOP,
        RESET,
        DISCONNECT,
        ROLLING_RESTART
    }

    /** @param run the start time of the call that wrote the page */
    private record Page(Instant due, int number, String tenant, Instant run, Instant began, Instant ended) {

        static Page of(ResultSet row, int index) throws SQLException {
            return new Page(
                    row.getTimestamp("due").toInstant(),
                    row.getInt("number"),
                    row.getString("tenant"),
                    Instant.ofEpochMilli(row.getLong("run")),
                    row.getTimestamp("began").toInstant(),
                    row.getTimestamp("ended").toInstant());
        }

        boolean isLast() {
            return number == PAGES - 1;
        }
    }

    private final long seed = Long.getLong("job.seed", 1);
    private final Random random = new Random(seed);
    private final List<JobInstance> instances = new ArrayList<>();
    private final List<Fault> upcoming = new ArrayList<>();
    private final Map<Fault, Integer> faults = new EnumMap<>(Fault.class);

    private SingleConnectionDataSource connection;
    private JdbcTemplate jdbc;

    /** Only due times after this instant are verified. */
    private Instant start;

    /** JDBC URL of the application's database. */
    abstract String database();

    /** Port of the lock store. */
    abstract int port();

    /** Properties that configure the lock store at the given port. */
    abstract List<String> store(int port);

    /** How long the store keeps the lock of a dead instance. */
    abstract Duration lease();

    @BeforeEach
    void startAll() throws IOException {
        connection = new SingleConnectionDataSource(database(), true);
        jdbc = new JdbcTemplate(connection);
        jdbc.execute("drop table if exists page");
        jdbc.execute("drop table if exists lock_fence");
        jdbc.execute("create table page (due timestamptz, number int, tenant text, run bigint,"
                + " began timestamptz, ended timestamptz)");
        startInstance();
        instances.get(0).awaitStart(); // it has created the tables
        while (instances.size() < INSTANCES) {
            startInstance();
        }
        instances.forEach(JobInstance::awaitStart);
        start = clocks().max(naturalOrder()).orElseThrow();
    }

    private void startInstance() throws IOException {
        TcpProxy proxy = new TcpProxy(port());
        List<String> arguments = new ArrayList<>(List.of(
                "--spring.datasource.url=" + database(),
                "--spring.datasource.hikari.maximum-pool-size=2",
                "--spring.main.banner-mode=off",
                "--logging.level.root=warn",
                "--lock.namespace=jobs",
                "--lock.lease-time=" + lease().toMillis() + "ms",
                "--lock.fencing.jdbc.initialize-schema=" + (instances.isEmpty() ? "always" : "never")));
        arguments.addAll(store(proxy.port()));
        Duration offset = Duration.ofMillis(random.nextInt(-MAX_OFFSET, MAX_OFFSET + 1));
        instances.add(new JobInstance(proxy, offset, arguments));
    }

    @AfterEach
    void endAll() throws IOException {
        for (JobInstance instance : instances) {
            instance.close();
        }
        connection.destroy();
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void eachDueTimeIsCompletedOnce() throws Exception {
        Optional<Instant> end = Optional.empty();
        try {
            end = Optional.of(storm());
        } finally {
            // A violation takes precedence over any other failure. After a timeout, the latest runs may still be in
            // progress.
            verifyOrPrintOutput(end.orElseGet(() -> Instant.now().minus(TIMEOUT.dividedBy(2))));
        }
        requireProgress(end.orElseThrow());
    }

    private void verifyOrPrintOutput(Instant end) {
        try {
            verify(end);
        } catch (AssertionError violation) {
            for (JobInstance instance : instances) {
                System.out.println("Instance whose clock shows " + instance.clock() + " at " + Instant.now());
                instance.lines().forEach(System.out::println);
            }
            throw violation;
        }
    }

    /** Injects faults, and returns the time up to which due times are verified. */
    private Instant storm() throws IOException {
        Instant deadline = Instant.now().plusSeconds(SECONDS);
        Instant rollingRestart = Instant.now().plus(BETWEEN_ROLLING_RESTARTS);
        while (Instant.now().isBefore(deadline)) {
            if (Instant.now().isBefore(rollingRestart)) {
                strike(nextFault());
                JobInstance.pass(Duration.ofMillis(1_000 + random.nextInt(3_000)));
            } else {
                restartInTurn(deadline);
                rollingRestart = Instant.now().plus(BETWEEN_ROLLING_RESTARTS);
            }
        }
        Instant end = clocks().max(naturalOrder()).orElseThrow();
        // The instance whose clock is furthest behind must have had a chance to repeat these due times.
        await().atMost(TIMEOUT).until(() -> clocks().allMatch(end::isBefore) && isSettledUntil(end));
        return end;
    }

    /** Each kind of fault occurs once before any is repeated. */
    private Fault nextFault() {
        if (upcoming.isEmpty()) {
            upcoming.addAll(List.of(Fault.PAUSE, Fault.STOP, Fault.RESET, Fault.DISCONNECT));
            Collections.shuffle(upcoming, random);
            upcoming.add(0, Fault.KILL);
        }
        return upcoming.remove(0);
    }

    private void strike(Fault fault) throws IOException {
        // A busy machine starts instances slowly. With more than one down, the test would exercise little.
        await().atMost(TIMEOUT)
                .until(() -> instances.stream().filter(JobInstance::isUp).count() >= INSTANCES - 1);
        boolean atRandom = random.nextInt(4) == 0;
        JobInstance any = instances.get(random.nextInt(INSTANCES));
        Duration pause = lease().plusMillis(random.nextInt(3_000));
        JobInstance victim = awaitVictim(atRandom ? List.of(any) : instances, !atRandom);
        faults.merge(fault, 1, Integer::sum);
        switch (fault) {
            case KILL -> victim.restart(Signal.KILL);
            case PAUSE -> victim.pause(pause);
            case RESET -> victim.resetConnections();
            case DISCONNECT -> victim.disconnect(lease().dividedBy(3));
            case STOP, ROLLING_RESTART -> victim.restart(Signal.TERM);
        }
    }

    /** Replaces the instances one by one, each as soon as the previous one is up. */
    private void restartInTurn(Instant deadline) throws IOException {
        faults.merge(Fault.ROLLING_RESTART, 1, Integer::sum);
        for (JobInstance instance : instances) {
            await().atMost(TIMEOUT)
                    .until(() -> Instant.now().isAfter(deadline)
                            || instances.stream().allMatch(JobInstance::isUp));
            if (Instant.now().isAfter(deadline)) {
                return;
            }
            awaitVictim(List.of(instance), false).restart(Signal.TERM);
        }
    }

    private JobInstance awaitVictim(List<JobInstance> candidates, boolean mustBeRunning) {
        return await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(50))
                .until(
                        () -> candidates.stream()
                                // Creating a table at startup fails, as it should, while the store is unreachable.
                                .filter(JobInstance::isUp)
                                .filter(instance -> instance.running()
                                        .map(this::hasAttemptsLeft)
                                        .orElse(!mustBeRunning))
                                .filter(this::isDispensable)
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private boolean hasAttemptsLeft(Instant due) {
        return runs().stream().filter(run -> run.due().equals(due)).count() < MAX_ATTEMPTS;
    }

    /** Whether another instance has seen every due time that is still open. */
    private boolean isDispensable(JobInstance victim) {
        return instances.stream()
                .filter(other -> !other.equals(victim))
                .flatMap(other -> other.healthySince().stream())
                .min(naturalOrder())
                .filter(this::isSettledUntil)
                .isPresent();
    }

    private boolean isSettledUntil(Instant end) {
        Set<Instant> completed = completions(pages()).keySet();
        List<Run> runs = runs();
        return dueTimes(end).stream().allMatch(due -> completed.contains(due) || isSkipped(due, runs));
    }

    private boolean isSkipped(Instant due, List<Run> runs) {
        return runs.stream().anyMatch(run -> run.skips(due))
                || instances.stream().allMatch(instance -> instance.hasNotFired(due));
    }

    private Stream<Instant> clocks() {
        return instances.stream().map(JobInstance::clock);
    }

    private List<Instant> dueTimes(Instant end) {
        long period = PERIOD.toSeconds();
        Instant first = Instant.ofEpochSecond(start.getEpochSecond() / period * period + period);
        return Stream.iterate(first, due -> !due.isAfter(end), due -> due.plus(PERIOD))
                .toList();
    }

    private List<Run> runs() {
        return instances.stream().flatMap(instance -> instance.runs().stream()).toList();
    }

    private List<Page> pages() {
        return jdbc.query("select * from page order by began", Page::of);
    }

    /** The commits of the last page of each due time, oldest first. */
    private static Map<Instant, List<Page>> completions(List<Page> pages) {
        return pages.stream().filter(Page::isLast).collect(groupingBy(Page::due));
    }

    private void verify(Instant end) {
        List<Page> pages = pages();
        List<Run> runs = runs();
        List<Instant> due = dueTimes(end);
        Map<Instant, List<Page>> completions = completions(pages);
        List<Instant> notRun =
                due.stream().filter(time -> !completions.containsKey(time)).toList();
        List<Instant> twice = due.stream()
                .filter(time -> completions.getOrDefault(time, List.of()).size() > 1)
                .toList();
        long missing = completions.keySet().stream()
                .mapToLong(time -> PAGES - distinctPages(pages, time))
                .sum();
        long resumed = due.stream()
                .filter(time ->
                        runs.stream().filter(run -> run.due().equals(time)).count() > 1)
                .count();
        String summary = ("%d due times, %d completed once, %d twice %s, %d not run %s, %d pages missing;"
                        + " %d due times needed several attempts; seed %d, faults %s")
                .formatted(
                        due.size(),
                        due.size() - twice.size() - notRun.size(),
                        twice.size(),
                        twice,
                        notRun.size(),
                        notRun,
                        missing,
                        resumed,
                        seed,
                        faults);
        System.out.println(getClass().getSimpleName() + ": " + summary);

        assertThat(missing).as("pages missing; %s", summary).isZero();
        assertThat(pages)
                .filteredOn(page -> !page.tenant().equals(JobProcess.TENANT))
                .as("pages written outside the outer aspect; %s", summary)
                .isEmpty();
        for (int i = 1; i < pages.size(); i++) {
            assertThat(pages.get(i).began())
                    .as("overlap with %s; %s", pages.get(i - 1), summary)
                    .isAfter(pages.get(i - 1).ended());
        }
        assertThat(repeatedWithoutCause(due, runs, completions))
                .as("undisturbed runs that completed and were run again; %s", summary)
                .isEmpty();
        assertThat(notRun)
                .filteredOn(time -> !isSkipped(time, runs))
                .as("due times that were fired, but neither run nor skipped; %s", summary)
                .isEmpty();
    }

    /**
     * Each skipped due time has a legitimate cause by now, a long run or a stalled scheduler. Many of them mean that
     * the storm tested little, which is a timeout and no violation. A paused instance blocks its successor at the fence
     * for up to 3 s.
     */
    private void requireProgress(Instant end) throws TimeoutException {
        List<Instant> due = dueTimes(end);
        Set<Instant> completed = completions(pages()).keySet();
        long skipped = due.stream().filter(time -> !completed.contains(time)).count();
        long limit = 2L * faults.getOrDefault(Fault.PAUSE, 0) + Math.max(3, due.size() / 50);
        if (skipped > limit) {
            throw new TimeoutException("Runs were so slow that %d of %d due times were skipped; the limit is %d"
                    .formatted(skipped, due.size(), limit));
        }
    }

    private static long distinctPages(List<Page> pages, Instant due) {
        return pages.stream()
                .filter(page -> page.due().equals(due))
                .map(Page::number)
                .distinct()
                .count();
    }

    /**
     * Only a disturbed run may have committed its last page without recording its completion. Counts method calls,
     * because the checkpoint would hide a second run in the data.
     */
    private static List<Run> repeatedWithoutCause(
            List<Instant> due, List<Run> runs, Map<Instant, List<Page>> completions) {
        return runs.stream()
                .filter(run -> due.contains(run.due()) && !run.disturbed())
                .filter(run -> completions.getOrDefault(run.due(), List.of()).stream()
                        .anyMatch(page -> page.run().equals(run.began())))
                .filter(run -> runs.stream().anyMatch(other -> other.repeats(run)))
                .toList();
    }
}
