package io.distributedlock.web;

import io.distributedlock.LockBackendException;
import io.distributedlock.LockDeadlockException;
import io.distributedlock.LockNotAcquiredException;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpHeaders;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.reactive.result.method.annotation.ResponseEntityExceptionHandler;
import org.springframework.web.server.ServerWebExchange;
import reactor.core.publisher.Mono;

/**
 * Replies with 409 or 503 in Spring WebFlux if a request did not get its lock. The application's exception handlers run
 * first. If the application uses problem details, so does this reply.
 */
@ControllerAdvice
@Order(Ordered.LOWEST_PRECEDENCE)
public final class ReactiveLockExceptionHandler {

    private final UnavailableLog log = new UnavailableLog();
    private final ObjectProvider<ResponseEntityExceptionHandler> problemDetails;

    /**
     * Creates the handler, which applies to all controllers.
     *
     * @param problemDetails the handlers that write problem details; empty if the application does not use them
     */
    public ReactiveLockExceptionHandler(ObjectProvider<ResponseEntityExceptionHandler> problemDetails) {
        this.problemDetails = problemDetails;
    }

    /**
     * Replies with problem details.
     *
     * @param failure the exception; passed on unchanged if the application does not use problem details, or has wrapped
     *     it in its own exception
     * @param exchange the exchange whose response gets the headers
     * @return the response
     */
    @ExceptionHandler({LockNotAcquiredException.class, LockDeadlockException.class, LockBackendException.class})
    public Mono<ResponseEntity<Object>> handle(Exception failure, ServerWebExchange exchange) {
        // Any handler will do: an application can have one for each group of controllers.
        ResponseEntityExceptionHandler details =
                problemDetails.orderedStream().findFirst().orElse(null);
        if (details != null) {
            LockUnavailableException unavailable = LockUnavailableException.of(failure, log);
            if (unavailable != null) {
                return details.handleException(unavailable, exchange);
            }
        }
        return Mono.error(failure);
    }

    /**
     * Maps a lock exception that no controller advice has handled to an HTTP status. Advice does not apply to
     * exceptions from functional endpoints and filters.
     *
     * @param exchange the exchange whose response gets the headers
     * @param failure the exception; passed on unchanged if it is not one of the lock exceptions
     * @return an error with the status, for the handler that writes error responses
     */
    public Mono<Void> handleUncaught(ServerWebExchange exchange, Throwable failure) {
        LockUnavailableException unavailable = LockUnavailableException.of(failure, log);
        if (unavailable == null) {
            return Mono.error(failure);
        }
        // That handler takes the status from the exception, but not always the headers.
        HttpHeaders headers = exchange.getResponse().getHeaders();
        // Not putAll, whose signature differs between Spring 6 and 7.
        Runnable copy = () -> unavailable.getHeaders().forEach(headers::put);
        exchange.getResponse().beforeCommit(() -> Mono.fromRunnable(copy));
        return Mono.error(unavailable);
    }
}
