package io.distributedlock.benchmarks.scenario;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Properties;
import org.springframework.boot.convert.DurationStyle;

/**
 * What to measure, and for how long.
 *
 * @param scenarios the scenario names, or empty for all
 * @param adapters the adapter names, or empty for all
 * @param rounds the number of measured turns per adapter
 * @param seconds the duration of a turn
 * @param network the simulated one-way latency between clients and stores; zero for a direct connection
 * @param output the directory for the results
 */
public record Options(
        List<String> scenarios, List<String> adapters, int rounds, double seconds, Duration network, Path output) {

    private static final Path OUTPUT = Path.of("verification", "benchmarks", "target", "performance");

    /** Reads the {@code bench.*} properties. A blank value counts as unset. */
    public static Options from(Properties properties) {
        String output = properties.getProperty("bench.output", "").strip();
        return new Options(
                list(properties, "bench.scenarios"),
                list(properties, "bench.adapters"),
                wholeNumber(properties, "bench.rounds", 5),
                number(properties, "bench.seconds", 0.8),
                duration(properties, "bench.network"),
                output.isEmpty() ? OUTPUT : Path.of(output));
    }

    /** Returns whether {@code bench.scenarios=list} was given, which only prints the names. */
    public boolean isList() {
        return scenarios.contains("list");
    }

    /** Reads a comma-separated property, without blank entries. */
    public static List<String> list(Properties properties, String key) {
        return Arrays.stream(properties.getProperty(key, "").split(","))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
    }

    private static Duration duration(Properties properties, String key) {
        String text = properties.getProperty(key, "").strip();
        if (text.isEmpty()) {
            return Duration.ZERO;
        }
        try {
            Duration value = DurationStyle.SIMPLE.parse(text);
            if (!value.isNegative()) {
                return value;
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(key + " must be a duration such as 200us, but was '" + text + "'", e);
        }
        throw new IllegalArgumentException(key + " must not be negative, but was " + text);
    }

    private static int wholeNumber(Properties properties, String key, int defaultValue) {
        double value = number(properties, key, defaultValue);
        if (value != (int) value) {
            throw new IllegalArgumentException(key + " must be a whole number, but was " + value);
        }
        return (int) value;
    }

    private static double number(Properties properties, String key, double defaultValue) {
        String text = properties.getProperty(key, "").strip();
        if (text.isEmpty()) {
            return defaultValue;
        }
        try {
            double value = Double.parseDouble(text);
            if (value > 0) {
                return value;
            }
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(key + " must be a number, but was '" + text + "'", e);
        }
        throw new IllegalArgumentException(key + " must be greater than 0, but was " + text);
    }
}
