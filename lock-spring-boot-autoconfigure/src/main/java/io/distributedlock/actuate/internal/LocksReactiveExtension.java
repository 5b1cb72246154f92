package io.distributedlock.actuate.internal;

import io.distributedlock.actuate.LocksEndpoint;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.Selector.Match;
import org.springframework.boot.actuate.endpoint.web.PathMappedEndpoints;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.EndpointWebExtension;
import org.springframework.web.filter.reactive.ServerWebExchangeContextFilter;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;
import reactor.util.context.ContextView;

/** The endpoint in WebFlux. It takes the name from the URL that {@link ServerWebExchangeContextFilter} provides. */
@EndpointWebExtension(endpoint = LocksEndpoint.class)
public final class LocksReactiveExtension {

    private final WebOperations operations;

    public LocksReactiveExtension(LocksEndpoint endpoint, ObjectProvider<PathMappedEndpoints> paths) {
        this.operations = new WebOperations(endpoint, paths);
    }

    @ReadOperation
    public Mono<WebEndpointResponse<Object>> leases() {
        return blocking(context -> operations.leases(url(context)));
    }

    @ReadOperation
    public Mono<WebEndpointResponse<Object>> lock(@Selector(match = Match.ALL_REMAINING) String... name) {
        return blocking(context -> operations.lock(url(context), name));
    }

    @DeleteOperation
    public Mono<WebEndpointResponse<Object>> release(@Selector(match = Match.ALL_REMAINING) String... name) {
        return blocking(context -> operations.release(url(context), name));
    }

    private static Mono<WebEndpointResponse<Object>> blocking(
            Function<ContextView, WebEndpointResponse<Object>> operation) {
        return Mono.deferContextual(context -> Mono.just(operation.apply(context)))
                .subscribeOn(Schedulers.boundedElastic());
    }

    private static @Nullable LockUrl url(ContextView context) {
        return ServerWebExchangeContextFilter.getExchange(context)
                .map(exchange -> exchange.getRequest().getURI())
                .map(uri -> new LockUrl(uri.getRawPath(), uri.getRawQuery()))
                .orElse(null);
    }
}
