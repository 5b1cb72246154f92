package io.distributedlock.benchmarks.growth;

import io.distributedlock.benchmarks.adapter.Store;
import java.util.Locale;

/**
 * One row of the table, without its store.
 *
 * @param load the size and what it counts
 * @param requests requests per call or grant
 * @param bytes bytes per call or grant, or bytes left in the store
 * @param result the remaining figures, as text
 * @param violations how often mutual exclusion or the order of tokens was broken
 * @param failed whether a call failed unexpectedly, a lock was lost, or the row could not be measured
 */
record Line(String load, String requests, String bytes, String result, long violations, boolean failed) {

    static final String HEADER = "| store | load | requests | bytes | result |\n| --- | --- | --- | --- | --- |";

    private static final String MARK = "row\t";

    static Line withoutFigures(String load, String reason, boolean failed) {
        return new Line(load, "", "", reason.replaceAll("[\\s|]+", " "), 0, failed);
    }

    static String load(Part part, long size) {
        return count(size) + " " + part.word();
    }

    static String count(long value) {
        return String.format(Locale.ROOT, "%,d", value);
    }

    static String decimal(double value) {
        return String.format(Locale.ROOT, "%,.1f", value);
    }

    static String size(double bytes) {
        return Math.abs(bytes) < 1e6 ? decimal(bytes / 1e3) + " kB" : decimal(bytes / 1e6) + " MB";
    }

    String markdown(Store store) {
        String title = switch (store) {
            case REDIS -> "Redis";
            case ZOOKEEPER -> "ZooKeeper";
            case ETCD -> "etcd";
            case POSTGRESQL -> "PostgreSQL";
            case MARIADB -> "MariaDB";
            case MYSQL -> "MySQL";
            case MONGODB -> "MongoDB";
        };
        String caught = violations == 0 ? "" : "; **" + violations + " violations**";
        return "| %s | %s | %s | %s | %s%s |".formatted(title, load, requests, bytes, result, caught);
    }

    /** Encodes the row for sending from the measuring JVM to its parent. */
    String encode() {
        return MARK + String.join("\t", load, requests, bytes, result, "" + violations, "" + failed);
    }

    static boolean isEncoded(String text) {
        return text.startsWith(MARK);
    }

    static Line decode(String text) {
        String[] cells = text.split("\t", -1);
        return new Line(
                cells[1], cells[2], cells[3], cells[4], Long.parseLong(cells[5]), Boolean.parseBoolean(cells[6]));
    }
}
