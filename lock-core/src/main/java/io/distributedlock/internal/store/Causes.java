package io.distributedlock.internal.store;

import io.distributedlock.internal.Printable;
import io.distributedlock.spi.LockBackend;
import java.io.EOFException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/** Extracts and describes the causes of failed futures. */
public final class Causes {

    /** Causes can form a cycle. */
    private static final int MAX_DEPTH = 20;

    private Causes() {}

    /** Returns the exception without the wrappers that futures add. */
    public static Throwable unwrap(Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }

    /** Returns the root cause, which is often the only exception in which a client names the problem. */
    @SuppressWarnings("ReferenceEquality")
    public static Throwable root(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null && root.getCause() != root) {
            root = root.getCause();
        }
        return root;
    }

    /** Whether the exception, one of its causes or one that they suppress matches. */
    public static boolean contain(Throwable failure, Predicate<Throwable> test) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_DEPTH)
                .anyMatch(cause -> test.test(cause)
                        || Stream.of(cause.getSuppressed()).map(Causes::root).anyMatch(test));
    }

    /** Whether a TLS handshake was rejected, as opposed to interrupted by the network. */
    public static boolean isTlsRejection(Throwable failure) {
        return contain(failure, SSLException.class::isInstance) && !isNetworkError(root(failure));
    }

    /** Whether a request failed because of a timeout or a network error of the JDK. */
    public static boolean isNetworkFailure(Throwable failure) {
        return contain(failure, Causes::isNetworkError) && !isTlsRejection(failure);
    }

    private static boolean isNetworkError(Throwable cause) {
        return cause instanceof TimeoutException
                || cause instanceof SocketException
                || cause instanceof SocketTimeoutException
                || cause instanceof UnknownHostException
                || cause instanceof ClosedChannelException
                || cause instanceof EOFException;
    }

    /** Describes why a request to the store failed, followed by the backend's suggested fix. */
    public static String explain(Throwable failure, LockBackend backend) {
        String remedy = backend.remedy(failure);
        return remedy.isEmpty() ? reasons(failure) : reasons(failure).replaceAll("\\.$", "") + ". " + remedy;
    }

    /**
     * Joins the messages of an exception and its root cause: the first often says only what failed, and the second why.
     */
    public static String reasons(Throwable failure) {
        String first = messageOf(failure);
        String last = messageOf(root(failure));
        return first.contains(last) ? first : first + ": " + last;
    }

    /**
     * Returns the message as one line, since databases and some clients use several. Strips the C function name that
     * Netty adds.
     */
    private static String messageOf(Throwable failure) {
        String message = failure.getMessage();
        return message == null
                ? failure.getClass().getSimpleName()
                : Printable.of(message.strip()
                        .replaceAll("\\s+", " ")
                        .replaceAll("\\w+\\(\\.\\.\\) failed with error\\(-\\d+\\): ", ""));
    }
}
