package io.distributedlock.benchmarks.growth;

import io.distributedlock.benchmarks.adapter.Store;
import io.distributedlock.benchmarks.scenario.Options;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;

/**
 * The options {@code bench.growth.*}.
 *
 * @param stores the stores to measure
 * @param parts the parts to measure
 * @param sizes the sizes of each part, ascending
 * @param namesSeconds how long a store may take for all names; a slower store is measured with fewer
 */
record GrowthOptions(List<Store> stores, List<Part> parts, Map<Part, List<Integer>> sizes, int namesSeconds) {

    private static final String PREFIX = "bench.growth.";
    private static final int NAMES_SECONDS = 600;

    static GrowthOptions from(Properties properties) {
        Map<Part, List<Integer>> sizes = new TreeMap<>();
        for (Part part : Part.values()) {
            String key = PREFIX + part.word();
            List<Integer> given = Options.list(properties, key).stream()
                    .map(word -> positive(key, word))
                    .distinct()
                    .sorted()
                    .toList();
            sizes.put(part, given.isEmpty() ? part.defaultSizes() : given);
        }
        String seconds = properties.getProperty(PREFIX + "names-seconds", "").strip();
        return new GrowthOptions(
                chosen(
                        properties,
                        PREFIX + "stores",
                        List.of(Store.REDIS, Store.ZOOKEEPER, Store.ETCD, Store.POSTGRESQL, Store.MONGODB)),
                chosen(properties, PREFIX + "parts", List.of(Part.values())),
                sizes,
                seconds.isEmpty() ? NAMES_SECONDS : positive(PREFIX + "names-seconds", seconds));
    }

    List<Integer> sizesOf(Part part) {
        return sizes.getOrDefault(part, List.of());
    }

    static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static <E extends Enum<E>> List<E> chosen(Properties properties, String key, List<E> all) {
        List<String> known = all.stream().map(GrowthOptions::word).toList();
        List<String> given = Options.list(properties, key);
        if (!known.containsAll(given)) {
            throw new IllegalArgumentException("%s must be one or more of %s, but was %s".formatted(key, known, given));
        }
        return all.stream()
                .filter(each -> given.isEmpty() || given.contains(word(each)))
                .toList();
    }

    private static int positive(String key, String word) {
        if (!word.matches("[1-9]\\d{0,8}")) {
            throw new IllegalArgumentException(
                    "%s takes whole numbers from 1 to 999999999, but was '%s'".formatted(key, word));
        }
        return Integer.parseInt(word);
    }
}
