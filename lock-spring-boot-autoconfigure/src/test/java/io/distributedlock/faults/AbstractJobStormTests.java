package io.distributedlock.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.Signal;
import io.distributedlock.testserver.TcpProxy;
import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Four instances have one job, which is due every two seconds. They are killed, paused, stopped and cut off, preferably while they
 * run it, and their clocks differ by up to 20 s. Each due time is run once. {@code -Djob.seconds} sets the duration, {@code
 * -Djob.seed} selects other faults, and {@code -Djob.offset=0} lets the clocks agree, to see how long it takes to take a run over.
 */
@Tag("faults")
@SuppressWarnings("SystemOut") // it measures, too
abstract class AbstractJobStormTests {

    private static final int SECONDS = Integer.getInteger("job.seconds", 30);
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    /** How many milliseconds a clock may be ahead or behind. */
    private static final int MOST_OFFSET = Integer.getInteger("job.offset", 10_000);

    private final long seed = Long.getLong("job.seed", 1);
    private final Random random = new Random(seed);
    private final List<Instance> instances = new ArrayList<>();
    private final List<Presence> presences = new ArrayList<>();
    private final List<String> faults = new ArrayList<>();

    /** When an instance may have done its work, but not left the record of it. */
    private final List<Instant> interruptions = new ArrayList<>();

    /** When an instance was killed while it ran the job. */
    private final List<Instant> kills = new ArrayList<>();

    private JdbcTemplate jdbc;

    /** JDBC URL of the data. */
    abstract String database();

    /** Port of the lock store. */
    abstract int port();

    /** Properties of the lock store, whose port is this one. */
    abstract List<String> store(int port);

    /** How long the store keeps the lock of an instance that is gone. */
    abstract Duration lease();

    private record Run(Instant due, Instant began, Instant ended, Instant clock) {

        static Run of(ResultSet row, int number) throws SQLException {
            return new Run(time(row, "due"), time(row, "began"), time(row, "ended"), time(row, "clock"));
        }

        private static Instant time(ResultSet row, String column) throws SQLException {
            return row.getTimestamp(column).toInstant();
        }

        /** Due times that pass during a run which takes longer than the period are skipped. */
        boolean skips(Instant other) {
            Duration took = Duration.between(began, ended).plusMillis(200);
            return took.compareTo(JobProcess.PERIOD) >= 0 && other.isAfter(clock.minus(took)) && !other.isAfter(clock);
        }
    }

    /** An instance was up all this time. */
    private record Presence(Duration offset, Instant from, Instant to) {

        /** Whether it saw the due time, and was there for long enough to take its run over. */
        boolean covers(Instant due, Duration patience) {
            Instant then = due.minus(offset);
            return then.isAfter(from) && then.isBefore(to.minus(patience));
        }
    }

    private final class Instance {

        private final TcpProxy line;
        private final Duration offset = Duration.ofMillis(random.nextInt(-MOST_OFFSET, MOST_OFFSET + 1));
        private ChildJvm process;
        private Instant resumed = Instant.MIN;

        Instance() throws IOException {
            line = new TcpProxy(port());
            start();
        }

        void start() throws IOException {
            List<String> arguments = new ArrayList<>(List.of(
                    "--spring.datasource.url=" + database(),
                    "--spring.datasource.hikari.maximum-pool-size=2",
                    "--spring.main.banner-mode=off",
                    "--logging.level.root=warn",
                    "--clock.offset=" + offset,
                    "--lock.namespace=jobs",
                    "--lock.lease-time=" + lease().toMillis() + "ms",
                    "--lock.fencing.jdbc.initialize-schema=" + (instances.isEmpty() ? "always" : "never")));
            arguments.addAll(store(line.port()));
            process = ChildJvm.start(JobProcess.class, arguments.toArray(String[]::new));
            resumed = Instant.MIN;
        }

        boolean isRunning() {
            List<String> steps = process.lines().stream()
                    .filter(text -> text.startsWith("RUN ") || text.startsWith("END "))
                    .toList();
            return !steps.isEmpty() && steps.get(steps.size() - 1).startsWith("RUN ");
        }

        /** Since when it has been up without a pause; {@code null} if it still starts. */
        Instant up() {
            return process.lines().stream()
                    .filter(text -> text.startsWith("READY "))
                    .map(text -> Instant.ofEpochMilli(Long.parseLong(text.substring("READY ".length()))))
                    .map(ready -> ready.isAfter(resumed) ? ready : resumed)
                    .findFirst()
                    .orElse(null);
        }

        void awaitStart() {
            await().atMost(PATIENCE).until(() -> up() != null);
        }

        void isDown() {
            Instant now = Instant.now();
            interruptions.add(now);
            Instant up = up();
            if (up != null) {
                presences.add(new Presence(offset, up, now));
            }
        }

        void end() throws IOException {
            process.close();
            line.close();
        }
    }

    @BeforeEach
    void startAll() throws IOException {
        jdbc = new JdbcTemplate(new DriverManagerDataSource(database()));
        jdbc.execute("drop table if exists run");
        jdbc.execute("drop table if exists lock_fence");
        jdbc.execute("create table run (due timestamptz, began timestamptz, ended timestamptz, clock timestamptz)");
        instances.add(new Instance());
        instances.get(0).awaitStart(); // it has made the tables
        for (int i = 1; i < 4; i++) {
            instances.add(new Instance());
        }
        instances.forEach(Instance::awaitStart);
    }

    @AfterEach
    void endAll() throws IOException {
        for (Instance instance : instances) {
            instance.end();
        }
    }

    @Test
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void eachDueTimeIsRunOnce() throws Exception {
        Instant first = Instant.now().plusMillis(MOST_OFFSET);
        try {
            verifyNoneMissed(first, storm());
        } finally {
            verifySafety(first); // a violation replaces any other failure
        }
    }

    /** Returns the time at which all instances were up again. */
    private Instant storm() throws Exception {
        Instant end = Instant.now().plusSeconds(SECONDS);
        while (Instant.now().isBefore(end)) {
            // A busy machine starts them slowly. With more of them away, there would be little to see.
            await().atMost(PATIENCE).until(() -> up() >= 3);
            strike();
            pass(Duration.ofMillis(1_000 + random.nextInt(3_000)));
        }
        instances.forEach(Instance::awaitStart);
        Instant last = Instant.now();
        pass(Duration.ofMillis(MOST_OFFSET).plus(patience())); // until the last clock has come there
        instances.forEach(Instance::isDown);
        return last;
    }

    private long up() {
        return instances.stream().filter(instance -> instance.up() != null).count();
    }

    private Duration patience() {
        return lease().multipliedBy(3);
    }

    private void strike() throws Exception {
        int fault = random.nextInt(5);
        Instance instance = random.nextInt(4) == 0 ? instances.get(random.nextInt(instances.size())) : runner();
        faults.add(String.valueOf(fault));
        switch (fault) {
            case 0 -> kill(instance);
            case 1 -> pause(instance);
            case 2 -> stop(instance);
            case 3 -> instance.line.cut();
            default -> cutOff(instance);
        }
    }

    /** One that runs the job now. */
    private Instance runner() {
        return await().atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(20))
                .until(() -> instances.stream().filter(Instance::isRunning).findFirst(), Optional::isPresent)
                .orElseThrow();
    }

    private void kill(Instance instance) throws IOException {
        instance.isDown();
        instance.process.send(Signal.KILL);
        if (instance.isRunning()) {
            kills.add(Instant.now());
        }
        instance.process.close();
        instance.start();
    }

    private void pause(Instance instance) {
        instance.isDown();
        instance.process.send(Signal.STOP);
        pass(lease().plusMillis(random.nextInt(3_000)));
        instance.process.send(Signal.CONT);
        instance.resumed = Instant.now().plusSeconds(1);
    }

    private void stop(Instance instance) throws IOException {
        instance.isDown();
        instance.process.send(Signal.TERM);
        await().atMost(PATIENCE).until(() -> !instance.process.isAlive());
        instance.process.close();
        instance.start();
    }

    /** For less than its lease. */
    private void cutOff(Instance instance) {
        instance.line.breakDown();
        pass(lease().dividedBy(3));
        instance.line.mend();
    }

    private List<Run> runs() {
        return jdbc.query("select * from run order by began", Run::of);
    }

    private void verifyNoneMissed(Instant first, Instant last) {
        List<Run> runs = runs();
        List<Instant> missed = new ArrayList<>();
        List<Instant> twice = new ArrayList<>();
        int due = 0;
        int skipped = 0;
        List<Instant> unseen = new ArrayList<>();
        long seconds = JobProcess.PERIOD.toSeconds();
        for (long second = first.getEpochSecond() / seconds * seconds + seconds;
                second <= last.getEpochSecond();
                second += seconds) {
            Instant time = Instant.ofEpochSecond(second);
            List<Run> its = runs.stream().filter(run -> run.due.equals(time)).toList();
            due++;
            if (its.isEmpty()) {
                if (runs.stream().anyMatch(run -> run.skips(time))) {
                    skipped++;
                } else if (presences.stream().noneMatch(instance -> instance.covers(time, patience()))) {
                    unseen.add(time);
                } else {
                    missed.add(time);
                }
            } else if (its.size() > 1) {
                twice.add(time);
            }
        }
        List<Long> takeOvers = kills.stream()
                .flatMap(kill -> runs.stream()
                        .filter(run -> run.began.isAfter(kill))
                        .limit(1)
                        .map(run -> Duration.between(kill, run.began).toMillis()))
                .sorted()
                .toList();
        String story =
                "%d due, %d skipped by a long run, no instance for %s, run twice %s, missed %s; next run %s ms after a kill; seed %d, faults %s"
                        .formatted(due, skipped, unseen, twice, missed, takeOvers, seed, faults);
        System.out.println(story);
        assertThat(missed).as(story).isEmpty();
    }

    private void verifySafety(Instant first) {
        List<Run> runs = runs();
        String story = "seed %d, faults %s".formatted(seed, faults);
        List<Instant> due = runs.stream().map(Run::due).filter(first::isBefore).toList();
        assertThat(due)
                .filteredOn(time -> Collections.frequency(due, time) > 1)
                .as("due times that were run twice; %s", story)
                .allMatch(time -> wasInterrupted(runs, time));
        for (int i = 1; i < runs.size(); i++) {
            assertThat(runs.get(i).began).as("%s; %s", runs.get(i - 1), story).isAfter(runs.get(i - 1).ended);
        }
    }

    /** Between its commit and the record of its run, which takes some milliseconds. */
    private boolean wasInterrupted(List<Run> runs, Instant due) {
        return runs.stream()
                .filter(run -> run.due.equals(due))
                .limit(1)
                .anyMatch(run -> interruptions.stream()
                        .anyMatch(
                                then -> Duration.between(run.ended, then).abs().toMillis() < 500));
    }

    /** Lets time pass: there is no event to wait for. */
    private static void pass(Duration time) {
        await().timeout(time.plusSeconds(10)).pollDelay(time).until(() -> true);
    }
}
