package io.distributedlock.benchmarks;

import io.distributedlock.benchmarks.adapter.Adapter;
import io.distributedlock.benchmarks.adapter.Adapters;
import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.growth.Growth;
import io.distributedlock.benchmarks.report.Report;
import io.distributedlock.benchmarks.report.Row;
import io.distributedlock.benchmarks.report.Section;
import io.distributedlock.benchmarks.scenario.Bench;
import io.distributedlock.benchmarks.scenario.Contenders;
import io.distributedlock.benchmarks.scenario.Options;
import io.distributedlock.benchmarks.scenario.Scenario;
import io.distributedlock.benchmarks.scenario.Scenarios;
import io.distributedlock.benchmarks.server.Servers;
import io.distributedlock.benchmarks.trial.Trial;
import java.time.Duration;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Entry point of the benchmarks: starts servers, runs scenarios and writes the report. */
public final class Benchmarks {

    private Benchmarks() {}

    /**
     * Exits with status 1, which fails the build, after a safety violation or a failure of our locks or of a scenario.
     *
     * @param arguments none: see {@link Options}
     * @throws Exception if the benchmarks cannot run
     */
    public static void main(String... arguments) throws Exception {
        Options options = Options.from(System.getProperties());
        List<Scenario> scenarios = chosen(options);
        if (options.isList()) {
            all().forEach(each -> Console.print("%-16s %s".formatted(each.name(), each.description())));
            Console.print("adapters: "
                    + String.join(
                            ", ", Adapters.all().stream().map(Adapter::name).toList()));
            return;
        }
        options.adapters().forEach(Adapters::named);
        Report report = new Report();
        long start = System.nanoTime();
        try (Servers servers = new Servers(options.network());
                Contenders contenders = new Contenders()) {
            Bench bench = new Bench(options, servers, contenders, Console::print);
            for (Scenario scenario : scenarios) {
                Console.print("== " + scenario.name() + ": " + scenario.description());
                long begin = System.nanoTime();
                Section section = new Section(scenario.name(), scenario.description(), rows(scenario, bench));
                report.add(section);
                Console.print(Report.text(section));
                Console.print("  took " + TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - begin) + " s");
            }
            Duration took = Duration.ofNanos(System.nanoTime() - start);
            report.write(options.output(), header(options, servers.versions(), took));
            Console.print("Measured in %s, written to %s".formatted(formatDuration(took), options.output()));
        }
        boolean failed = report.violations() > 0 || report.hasFailed();
        if (failed) {
            Console.print("FAILED: mutual exclusion was violated, a token did not increase, one of our locks failed,"
                    + " or a scenario was aborted; see the columns 'violations' and 'remark'");
        }
        // Other libraries' clients leave threads running that would keep this JVM alive.
        System.exit(failed ? 1 : 0);
    }

    /** Runs a scenario. An unavailable store or a failure is reported in the rows, never omitted. */
    private static List<Row> rows(Scenario scenario, Bench bench) {
        try {
            for (Store store : scenario.stores()) {
                Optional<String> missing = bench.servers().missing(store);
                if (missing.isPresent()) {
                    return Adapters.all().stream()
                            .filter(adapter -> adapter.store() == store)
                            .map(adapter -> Row.notMeasured(adapter.name(), missing.get()))
                            .toList();
                }
            }
            if (!scenario.usesContenders()) {
                bench.contenders().close();
            }
            return scenario.run(bench);
        } catch (Exception e) {
            Console.print("  failed: " + e);
            e.printStackTrace();
            return List.of(Row.failed(e));
        }
    }

    private static List<Scenario> all() {
        List<Scenario> all = new ArrayList<>(Scenarios.all());
        all.add(new Growth());
        all.addAll(Trial.all());
        return all;
    }

    static List<Scenario> chosen(Options options) {
        List<String> unknown = options.scenarios().stream()
                .filter(pattern -> !options.isList() && all().stream().noneMatch(each -> matches(each, pattern)))
                .toList();
        if (!unknown.isEmpty()) {
            throw new IllegalArgumentException("Unknown scenario " + unknown + "; choose from "
                    + all().stream().map(Scenario::name).toList());
        }
        return all().stream()
                .filter(scenario -> options.scenarios().isEmpty()
                        || options.scenarios().stream().anyMatch(pattern -> matches(scenario, pattern)))
                .toList();
    }

    /** A pattern that ends in {@code *}, such as {@code trial-*}, matches by prefix. */
    private static boolean matches(Scenario scenario, String pattern) {
        return pattern.endsWith("*")
                ? scenario.name().startsWith(pattern.substring(0, pattern.length() - 1))
                : scenario.name().equals(pattern);
    }

    /** The report's header: date, environment, settings and duration of the run. */
    static List<String> header(Options options, List<String> servers, Duration took) {
        List<String> header = new ArrayList<>();
        header.add("Date: " + LocalDate.now(ZoneId.of("UTC")));
        header.add("Cores: " + Runtime.getRuntime().availableProcessors() + ", " + System.getProperty("os.name") + " "
                + System.getProperty("os.arch"));
        header.add("JDK: " + Runtime.version());
        header.add("Servers: " + String.join(", ", servers));
        if (!options.network().isZero()) {
            header.add("Network: " + options.network().toNanos() / 1_000 + " µs in each direction");
        }
        header.add("Rounds: " + options.rounds() + " after a warm-up, " + options.seconds() + " s per adapter");
        header.add("Took: " + formatDuration(took) + " from the first scenario to the last");
        return header;
    }

    private static String formatDuration(Duration took) {
        return "%d min %d s".formatted(took.toMinutes(), took.toSecondsPart());
    }
}
