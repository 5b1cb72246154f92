package io.distributedlock.actuate.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.util.StringUtils;

/**
 * The URL of a request as the client sent it, still percent-encoded. Spring drops empty path segments, matrix parameters
 * and spaces, and splits query parameters at commas, so its arguments may name another lock.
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
     * @param segments of the path after the endpoint's own, as Spring has parsed them
     * @throws InvalidEndpointRequestException if the request is ambiguous
     */
    String name(List<String> segments) {
        if (query == null || !hasNameParameter()) {
            return inPath(segments);
        }
        if (!segments.isEmpty()) {
            throw ambiguous("it has a name in the path and one in the query");
        }
        return inQuery(query);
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
        List<String> sent = Arrays.stream(path.split("/", -1)).map(this::decode).toList();
        int first = sent.size() - segments.size();
        if (first < 1 || !sent.subList(first, sent.size()).equals(segments) || isDropped(sent.get(first - 1))) {
            throw ambiguous("a path loses semicolons, outer spaces, and leading, trailing or repeated slashes");
        }
        return String.join("/", segments);
    }

    private static boolean isDropped(String segment) {
        return segment.trim().isEmpty() || segment.contains(";");
    }

    private String decode(String encoded) {
        String decoded;
        try {
            decoded = StringUtils.uriDecode(encoded, UTF_8);
        } catch (IllegalArgumentException e) {
            throw ambiguous("a '%' is not followed by two hexadecimal digits");
        }
        if (decoded.indexOf(REPLACEMENT_CHARACTER) >= 0
                && !encoded.toUpperCase(Locale.ROOT).contains("%EF%BF%BD")) {
            throw ambiguous("it is not UTF-8");
        }
        return decoded;
    }

    private InvalidEndpointRequestException ambiguous(String cause) {
        String reason = "The request '" + path + (query == null ? "" : "?" + query) + "' does not name one lock exactly: "
                + cause + ". Send the percent-encoded name as the only parameter, and none in the path,"
                + " as in /actuator/locks?name=s3%3A%2F%2Fbucket%2Fa";
        return new InvalidEndpointRequestException(reason, reason);
    }
}
