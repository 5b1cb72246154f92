package io.distributedlock.actuate.internal;

import io.distributedlock.actuate.LocksEndpoint;
import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.Selector.Match;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** The endpoint in a servlet application. It takes the name from the URL as it was sent. */
@EndpointWebExtension(endpoint = LocksEndpoint.class)
public final class LocksServletExtension {

    private final WebOperations operations;

    public LocksServletExtension(LocksEndpoint endpoint, ObjectProvider<PathMappedEndpoints> paths) {
        this.operations = new WebOperations(endpoint, paths);
    }

    @ReadOperation
    public WebEndpointResponse<Object> leases() {
        return operations.leases(url());
    }

    @ReadOperation
    public WebEndpointResponse<Object> lock(@Selector(match = Match.ALL_REMAINING) String... name) {
        return operations.lock(url(), name);
    }

    @DeleteOperation
    public WebEndpointResponse<Object> release(@Selector(match = Match.ALL_REMAINING) String... name) {
        return operations.release(url(), name);
    }

    private static @Nullable LockUrl url() {
        if (!(RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes attributes)) {
            return null;
        }
        HttpServletRequest request = attributes.getRequest();
        return new LockUrl(request.getRequestURI(), request.getQueryString());
    }
}
