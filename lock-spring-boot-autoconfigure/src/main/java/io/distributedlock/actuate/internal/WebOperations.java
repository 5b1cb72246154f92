package io.distributedlock.actuate.internal;

import io.distributedlock.actuate.LocksEndpoint;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.InvalidEndpointRequestException;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;

/** The HTTP operations of both web stacks. A URL is {@code null} if the server does not expose its request. */
record WebOperations(LocksEndpoint endpoint, ObjectProvider<PathMappedEndpoints> paths) {

    WebEndpointResponse<Object> leases(@Nullable LockUrl url) {
        return url != null && url.hasNameParameter() ? lock(url) : respond(endpoint::leases);
    }

    WebEndpointResponse<Object> lock(@Nullable LockUrl url, String... segments) {
        return respond(() -> endpoint.lock(name(url, segments)));
    }

    WebEndpointResponse<Object> release(@Nullable LockUrl url, String... segments) {
        return respond(() -> endpoint.release(name(url, segments)));
    }

    private String name(@Nullable LockUrl url, String... segments) {
        return url == null ? String.join("/", segments) : url.name(List.of(segments), root());
    }

    private @Nullable String root() {
        PathMappedEndpoints mapped = paths.getIfUnique();
        return mapped == null ? null : mapped.getPath(EndpointId.of("locks"));
    }

    /** Spring Boot's error page omits the message by default, and the message contains the fix. */
    private static WebEndpointResponse<Object> respond(Supplier<Object> operation) {
        try {
            return new WebEndpointResponse<>(operation.get());
        } catch (InvalidEndpointRequestException e) {
            int status = WebEndpointResponse.STATUS_BAD_REQUEST;
            return new WebEndpointResponse<>(
                    Map.of("status", status, "error", "Bad Request", "message", e.getReason()), status);
        }
    }
}
