package io.distributedlock.observe.internal;

import io.micrometer.tracing.TraceContext;
import io.micrometer.tracing.Tracer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The {@code traceparent} format, which identifies a span independently of the tracer.
 *
 * @see <a href="https://www.w3.org/TR/trace-context/#traceparent-header">W3C Trace Context</a>
 */
final class Traceparent {

    private static final Pattern FORMAT = Pattern.compile("[0-9a-f]{2}-([0-9a-f]{32})-([0-9a-f]{16})-([0-9a-f]{2})");

    /** Zipkin's older ids have 16 digits. */
    private static final String ZEROS = "0".repeat(32);

    private Traceparent() {}

    static String of(TraceContext span) {
        String trace = ZEROS.substring(Math.min(32, span.traceId().length())) + span.traceId();
        return "00-" + trace + "-" + span.spanId() + (Boolean.TRUE.equals(span.sampled()) ? "-01" : "-00");
    }

    /** @return {@code null} if the string is malformed: any program may have written it to the store */
    static @Nullable TraceContext read(@Nullable String text, Tracer tracer) {
        Matcher parts = FORMAT.matcher(text == null ? "" : text);
        return parts.matches()
                ? tracer.traceContextBuilder()
                        .traceId(parts.group(1))
                        .spanId(parts.group(2))
                        .sampled((Integer.parseInt(parts.group(3), 16) & 1) == 1)
                        .build()
                : null;
    }
}
