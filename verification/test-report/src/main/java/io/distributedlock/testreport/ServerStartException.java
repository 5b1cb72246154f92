package io.distributedlock.testreport;

import org.jspecify.annotations.Nullable;

/** A server that a test needs did not start. A slow test may be retried after it. */
public final class ServerStartException extends IllegalStateException {

    /**
     * Creates the exception.
     *
     * @param message the message, which names the server
     * @param cause the cause; {@code null} if there is none
     */
    public ServerStartException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
