package io.distributedlock.fencing.web;

import java.util.List;
import org.springframework.core.MethodParameter;
import org.springframework.web.reactive.BindingContext;
import org.springframework.web.reactive.result.method.HandlerMethodArgumentResolver;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/**
 * Passes the fencing tokens of a request to handlers in Spring WebFlux, as a {@code FencingToken} or a {@code List} of
 * them.
 */
public final class ReactiveTokenResolver implements HandlerMethodArgumentResolver {

    private final int epoch;

    /**
     * Creates the resolver.
     *
     * @param epoch this service's epoch
     */
    public ReactiveTokenResolver(int epoch) {
        this.epoch = epoch;
    }

    @Override
    public boolean supportsParameter(MethodParameter parameter) {
        return TokenParameter.isOne(parameter) || TokenParameter.isAll(parameter);
    }

    @Override
    public Mono<Object> resolveArgument(MethodParameter parameter, BindingContext context, ServerWebExchange exchange) {
        return Mono.fromSupplier(() -> {
            // Not get or getOrEmpty, whose signatures differ between Spring 6 and 7.
            List<String> all = exchange.getRequest().getHeaders().headerSet().stream()
                    .filter(header -> header.getKey().equalsIgnoreCase(FencingTokenHeader.NAME))
                    .flatMap(header -> header.getValue().stream())
                    .toList();
            return TokenParameter.isOne(parameter)
                    ? FencingTokenHeader.parseOne(all, epoch)
                    : FencingTokenHeader.parseAll(all, epoch);
        });
    }
}
