package io.distributedlock.web;

import io.distributedlock.LockException;
import org.slf4j.LoggerFactory;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;

/**
 * The library's HTTP responses, for an application whose catch-all exception handler would otherwise reply with 500.
 *
 * <pre>{@code
 * @ExceptionHandler(LockException.class)
 * ResponseEntity<?> onLockException(LockException e) {
 *     return LockResponses.of(e);
 * }
 * }</pre>
 */
public final class LockResponses {

    private static final UnavailableLog UNAVAILABLE = new UnavailableLog();

    private LockResponses() {}

    /**
     * Creates the response to a lock exception. It names neither the lock nor its holder.
     *
     * @param failure the exception
     * @return 409 for contention or a deadlock, and 503 if the store failed, each with {@code Retry-After}; otherwise
     *     500, and the exception is logged
     */
    public static ResponseEntity<ProblemDetail> of(LockException failure) {
        LockUnavailableException unavailable = LockUnavailableException.of(failure, UNAVAILABLE);
        if (unavailable == null) {
            LoggerFactory.getLogger(LockResponses.class).error("Replied with 500", failure);
            return ResponseEntity.internalServerError().body(ProblemDetail.forStatus(HttpStatus.INTERNAL_SERVER_ERROR));
        }
        return ResponseEntity.status(unavailable.getStatusCode())
                .headers(headers -> unavailable.getHeaders().forEach(headers::put))
                .body(ProblemDetail.forStatusAndDetail(unavailable.getStatusCode(), unavailable.getReason()));
    }
}
