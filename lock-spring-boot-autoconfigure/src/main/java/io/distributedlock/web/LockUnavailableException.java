package io.distributedlock.web;

import io.distributedlock.LockBackendException;
import io.distributedlock.LockDeadlockException;
import io.distributedlock.LockNotAcquiredException;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;

/** The HTTP error for a request that did not get its lock. It reveals neither the lock nor its holder to clients. */
final class LockUnavailableException extends ResponseStatusException {

    private static final long serialVersionUID = 1L;

    private static final String RETRY_AFTER_SECONDS = "1";

    /** Exceptions that only wrap another one. Listed by name, because these libraries are optional. */
    private static final Set<String> WRAPPERS = Set.of(
            "java.util.concurrent.CompletionException",
            "java.util.concurrent.ExecutionException",
            "org.springframework.core.retry.RetryException",
            "reactor.core.Exceptions$RetryExhaustedException");

    private LockUnavailableException(HttpStatus status, String reason, Throwable cause) {
        super(status, reason, cause);
    }

    /** @return {@code null} for other failures, and for a lost lock, because the request has already done work */
    static @Nullable LockUnavailableException of(Throwable failure, UnavailableLog log) {
        Throwable cause = failure.getCause();
        if (cause != null && WRAPPERS.contains(failure.getClass().getName())) {
            return of(cause, log);
        }
        if (failure instanceof LockNotAcquiredException || failure instanceof LockDeadlockException) {
            return new LockUnavailableException(
                    HttpStatus.CONFLICT, "Another request is working on this. Try again later.", failure);
        }
        if (failure instanceof LockBackendException store) {
            log.replied(store);
            return new LockUnavailableException(
                    HttpStatus.SERVICE_UNAVAILABLE,
                    "The resource cannot be locked at the moment. Try again later.",
                    failure);
        }
        return null;
    }

    @Override
    public HttpHeaders getHeaders() {
        HttpHeaders headers = new HttpHeaders();
        headers.set(HttpHeaders.RETRY_AFTER, RETRY_AFTER_SECONDS);
        return headers;
    }
}
