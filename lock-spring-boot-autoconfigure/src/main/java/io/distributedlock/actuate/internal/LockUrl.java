package io.distributedlock.actuate.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.util.StringUtils;

/**
 * The URL of a request as the client sent it, still percent-encoded. Spring drops empty path segments, matrix
 * parameters and spaces, and splits query parameters at commas, so its arguments may name another lock.
 */
record LockUrl(String path, @Nullable String query) {

    private static final String PARAMETER = "name=";
    private static final char REPLACEMENT_CHARACTER = 0xFFFD;

    boolean hasNameParameter() {
        return query != null && ("&" + query).contains("&" + PARAMETER);
    }

    /**
     * Returns the name in the query or the path.
     *
     * @param segments the path segments after the endpoint's root, as parsed by Spring
     * @param root the endpoint's own path, such as {@code /actuator/locks}
     * @throws InvalidEndpointRequestException if the request is ambiguous
     */
    String name(List<String> segments, @Nullable String root) {
        if (query == null || !hasNameParameter()) {
            return inPath(segments);
        }
        // Spring Boot 3.5 replaces the segments with the query parameter of the same name.
        if (!segments.isEmpty() && !endsAt(root)) {
            throw ambiguous("it has a name in the path and one in the query");
        }
        return inQuery(query);
    }

    private boolean endsAt(@Nullable String root) {
        return root != null && path.endsWith(root) && !path.contains(root + "/");
    }

    private String inQuery(String parameters) {
        if (parameters.contains("&")) {
            throw ambiguous("it has more than one parameter");
        }
        if (parameters.contains("+")) {
            throw ambiguous("'+' can mean a space (%20) or a plus sign (%2B)");
        }
        return decode(parameters.substring(PARAMETER.length()));
    }

    private String inPath(List<String> segments) {
        List<String> sent = List.of(path.split("/", -1));
        int root = sent.size() - segments.size() - 1;
        if (root < 0 || !isUnchanged(sent.subList(root, sent.size()), segments)) {
            throw ambiguous("a path loses semicolons, outer spaces, and leading, trailing or repeated slashes");
        }
        return String.join("/", segments);
    }

    /** @param sent the raw segments, starting one earlier: at the endpoint's own, unless Spring has dropped one */
    private boolean isUnchanged(List<String> sent, List<String> segments) {
        List<String> decoded = sent.stream().map(this::decode).toList();
        return sent.stream().noneMatch(segment -> segment.contains(";"))
                && !decoded.getFirst().trim().isEmpty()
                && decoded.subList(1, decoded.size()).equals(segments);
    }

    private String decode(String encoded) {
        String decoded;
        try {
            decoded = StringUtils.uriDecode(encoded, UTF_8);
        } catch (IllegalArgumentException _) {
            throw ambiguous("a '%' is not followed by two hexadecimal digits");
        }
        if (decoded.indexOf(REPLACEMENT_CHARACTER) >= 0
                && !encoded.toUpperCase(Locale.ROOT).contains("%EF%BF%BD")) {
            throw ambiguous("it is not UTF-8");
        }
        return decoded;
    }

    private InvalidEndpointRequestException ambiguous(String cause) {
        String reason = "The request '" + path + (query == null ? "" : "?" + query)
                + "' does not name one lock exactly: " + cause
                + ". Send the percent-encoded name as the only parameter, and none in the path,"
                + " as in /actuator/locks?name=s3%3A%2F%2Fbucket%2Fa";
        return new InvalidEndpointRequestException(reason, reason);
    }
}
