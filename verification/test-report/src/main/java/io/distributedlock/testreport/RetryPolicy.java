package io.distributedlock.testreport;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Decides which failures allow a retry: timeouts, and servers that did not start. Every other failure is final, so a
 * safety violation needs no marker to be recognized.
 */
final class RetryPolicy {

    /**
     * Matches the class name and message of the root cause. By name, because this module depends on none of these
     * libraries.
     */
    private static final Pattern TIMEOUT = Pattern.compile(
            String.join(
                    "|",
                    "\\S*TimeoutException.*",
                    "\\S*LockNotAcquiredException.*",
                    "\\S*LockBackendException.* no reply within .*",
                    "\\S*LockLostException.*\\((PAUSED|EXPIRED)\\).*",
                    // AssertJ's succeedsWithin has the cause in its message.
                    "\\S*AssertionError.*to be completed within.*future result: \\S*TimeoutException.*"),
            Pattern.DOTALL);

    /** With {@code await("progress")}, a test declares that its assertion only waits for something to happen. */
    private static final String WAIT_FOR_PROGRESS = "Condition with alias 'progress' ";

    private RetryPolicy() {}

    static boolean allowsRetry(Throwable failure) {
        boolean hidesAnAssertion = Stream.of(failure.getSuppressed())
                .anyMatch(suppressed -> suppressed instanceof AssertionError && !allowsRetry(suppressed));
        // Awaitility reports an assertion that kept failing as a timeout.
        String message = String.valueOf(failure.getMessage());
        if (hidesAnAssertion) {
            return false;
        }
        if (message.matches("(?s)(Condition with alias .*)?[Aa]ssertion condition.*")) {
            return message.startsWith(WAIT_FOR_PROGRESS);
        }
        if (failure instanceof ServerStartException) {
            return true;
        }
        Throwable cause = failure.getCause();
        return cause == null ? TIMEOUT.matcher(failure.toString()).matches() : allowsRetry(cause);
    }
}
