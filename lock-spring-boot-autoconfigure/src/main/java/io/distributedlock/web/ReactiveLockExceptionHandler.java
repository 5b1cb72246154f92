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

    private final ObjectProvider<ResponseEntityExceptionHandler> problemDetails;

    /**
     * Handles the exceptions of all controllers.
     *
     * @param problemDetails empty if the application does not use problem details
     */
    public ReactiveLockExceptionHandler(ObjectProvider<ResponseEntityExceptionHandler> problemDetails) {
        this.problemDetails = problemDetails;
    }

    /**
     * Replies with problem details.
     *
     * @param failure passed on unchanged if the application does not use them, or has wrapped one of these in its own exception
     * @param exchange receives the headers
     * @return the reply
     */
    @ExceptionHandler({LockNotAcquiredException.class, LockDeadlockException.class, LockBackendException.class})
    public Mono<ResponseEntity<Object>> handle(Exception failure, ServerWebExchange exchange) {
        // Any of them: an application can have one for each of its groups of controllers.
        ResponseEntityExceptionHandler details =
                problemDetails.orderedStream().findFirst().orElse(null);
        if (details != null) {
            LockUnavailableException unavailable = LockUnavailableException.of(failure);
            if (unavailable != null) {
                return details.handleException(unavailable, exchange);
            }
        }
        return Mono.error(failure);
    }

    /**
     * Gives an HTTP status to what no controller advice has handled. Functional endpoints that throw, and filters, are past all
     * advice.
     *
     * @param exchange receives the headers
     * @param failure passed on unchanged if it is another one
     * @return an error with the status, for the writer of error replies
     */
    public Mono<Void> handleUncaught(ServerWebExchange exchange, Throwable failure) {
        LockUnavailableException unavailable = LockUnavailableException.of(failure);
        if (unavailable == null) {
            return Mono.error(failure);
        }
        // That writer takes the status from the exception, but not always the headers.
        HttpHeaders headers = exchange.getResponse().getHeaders();
        // Not putAll, whose signature differs between Spring 6 and 7.
        Runnable copy = () -> unavailable.getHeaders().forEach(headers::put);
        exchange.getResponse().beforeCommit(() -> Mono.fromRunnable(copy));
        return Mono.error(unavailable);
    }
}
