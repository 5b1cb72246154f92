package io.distributedlock.fencing.web;

import io.distributedlock.Lease;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import reactor.core.publisher.Mono;

/**
 * Sends fencing tokens with the requests of a {@code WebClient}. Use it only for services that check them, because the
 * header contains lock names.
 */
public final class FencingExchangeFilter implements ExchangeFilterFunction {

    private final Supplier<? extends Collection<Lease>> leases;
    private final int epoch;

    /**
     * Creates the filter of one client. Add it before filters that retry requests on other threads.
     *
     * @param leases supplies the leases on the thread that sends the request; {@code lockManager::currentAll} for
     *     blocking callers
     * @param epoch this application's epoch, {@code lock.fencing.epoch}
     */
    public FencingExchangeFilter(Supplier<? extends Collection<Lease>> leases, int epoch) {
        this.leases = leases;
        this.epoch = epoch;
    }

    /**
     * Replaces the tokens of the request. If a lease is known to be lost, it fails with
     * {@link io.distributedlock.LockLostException} and sends nothing.
     */
    @Override
    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        List<Lease> held = List.copyOf(leases.get());
        return Mono.defer(() -> {
            ClientRequest fenced = ClientRequest.from(request)
                    .headers(headers -> FencingTokenHeader.put(headers, held, epoch))
                    .build();
            return next.exchange(fenced);
        });
    }
}
