package io.distributedlock.simulation;

import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The keys of one lock on one server. The stores read them without the product's parsers. */
record LockDump(String key, Key lock, Key queue, Key holders, Key leases) {

    /**
     * One key.
     *
     * @param expiryMillis by the server's clock
     * @param content a string's value, a hash's fields and values, or a sorted set's members and scores; empty if the
     *     key does not exist
     */
    record Key(long expiryMillis, List<String> content) {

        Map<String, String> pairs() {
            Map<String, String> pairs = new LinkedHashMap<>();
            for (int i = 0; i < content.size(); i += 2) {
                pairs.put(content.get(i), content.get(i + 1));
            }
            return pairs;
        }
    }

    String name() {
        return nameOf(key);
    }

    static String nameOf(String key) {
        return key.substring(key.indexOf(':') + 1, key.length() - 1);
    }

    /** Redis may write a score in scientific notation. */
    static long number(String score) {
        return new BigDecimal(score).longValueExact();
    }
}
