package io.distributedlock.spi;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of a health check.
 *
 * @param roundTrip how long the store took to reply
 * @param clockDifference the store's clock minus this JVM's; {@code null} if the store does not report its time
 * @param deadHolderForgottenAfter the session timeout after which the store releases all locks of a dead holder;
 *     {@code null} if each lock expires after its own lease time
 * @param findings problems with the store's configuration, one sentence per problem, with its fix; empty if there are
 *     none
 */
public record BackendStatus(
        Duration roundTrip,
        @Nullable Duration clockDifference,
        @Nullable Duration deadHolderForgottenAfter,
        List<String> findings) {

    /** Copies the list. */
    public BackendStatus {
        findings = List.copyOf(findings);
    }
}
