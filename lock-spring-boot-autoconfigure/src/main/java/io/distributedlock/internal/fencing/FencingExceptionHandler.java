package io.distributedlock.internal.fencing;

import io.distributedlock.fencing.StaleTokenException;
import io.distributedlock.fencing.web.FencingTokenException;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.http.HttpStatus;
import org.springframework.http.ProblemDetail;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;

/**
 * Replies with problem details to requests without a fencing token (428), with an invalid one (400), or with a stale
 * one (412). The application's exception handlers run first.
 */
@RestControllerAdvice
@Order(Ordered.LOWEST_PRECEDENCE)
public final class FencingExceptionHandler {

    /**
     * Handles a missing or invalid header.
     *
     * @param invalid the exception that describes the problem
     * @return problem details with status 400 or 428
     */
    @ExceptionHandler
    public ProblemDetail invalid(FencingTokenException invalid) {
        return invalid.getBody();
    }

    /**
     * Handles a token that the fence rejected.
     *
     * @param stale the rejection, with the lock and the resource
     * @return problem details with status 412
     */
    @ExceptionHandler
    public ProblemDetail stale(StaleTokenException stale) {
        ProblemDetail problem =
                ProblemDetail.forStatusAndDetail(HttpStatus.PRECONDITION_FAILED, String.valueOf(stale.getMessage()));
        problem.setTitle("Stale fencing token");
        problem.setProperty("lock", stale.lockName());
        problem.setProperty("resource", stale.resource());
        return problem;
    }
}
