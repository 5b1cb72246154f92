package io.distributedlock.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.UUID;

/**
 * Encodes a holder id for a node name. All node names of a session must fit into one transaction (see {@link
 * SessionSize}), so the engine's UUIDs are shortened from 36 characters to 22.
 */
final class HolderId {

    /** Precedes a holder that is not a UUID. */
    private static final char TEXT = ':';

    private HolderId() {}

    static String write(String holder) {
        try {
            UUID id = UUID.fromString(holder);
            if (id.toString().equals(holder)) {
                ByteBuffer bytes = ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(id.getMostSignificantBits())
                        .putLong(id.getLeastSignificantBits());
                return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
            }
        } catch (IllegalArgumentException _) {
            // Not a UUID: encoded as a string below.
        }
        return TEXT + LockPaths.encode(holder);
    }

    /** Returns the id unchanged if it is not in this encoding. */
    static String read(String id) {
        try {
            if (id.charAt(0) == TEXT) {
                return URLDecoder.decode(id.substring(1), UTF_8);
            }
            ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(id));
            return bytes.remaining() == 2 * Long.BYTES ? new UUID(bytes.getLong(), bytes.getLong()).toString() : id;
        } catch (IllegalArgumentException _) {
            return id;
        }
    }
}
