package io.distributedlock.redis.internal.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Duration;

/** Encodes the fields of stored values, which are separated by spaces. */
public final class FieldCodec {

    /** Longer durations are capped, so that their sums cannot overflow. */
    private static final Duration LONGEST = Duration.ofDays(365);

    private FieldCodec() {}

    public static String encode(String text) {
        return isPlain(text) ? text : URLEncoder.encode(text, UTF_8);
    }

    /** True for the ids of holders, and for the names of most instances and threads. */
    private static boolean isPlain(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c <= ' ' || c > '~' || c == '%' || c == '+') {
                return false;
            }
        }
        return true;
    }

    public static String decode(String field) {
        return URLDecoder.decode(field, UTF_8);
    }

    /** Returns milliseconds, rounded up: Redis never keeps a lock for less time than the client assumes. */
    public static long millis(Duration duration) {
        if (duration.compareTo(LONGEST) > 0) {
            return LONGEST.toMillis();
        }
        return Math.ceilDiv(duration.toNanos(), 1_000_000);
    }
}
