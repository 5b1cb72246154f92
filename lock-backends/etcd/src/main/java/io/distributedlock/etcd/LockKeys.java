package io.distributedlock.etcd;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;

/**
 * Builds key prefixes of the form {@code <root>/<namespace>/<lock>/}. A claim's key continues with the etcd lease of
 * its instance and a number.
 *
 * @param prefix root and namespace, with a slash at the end
 */
record LockKeys(String prefix) {

    static LockKeys of(String root, String namespace) {
        if (root.isBlank() || root.endsWith("/")) {
            throw new IllegalArgumentException(
                    "The root of locks in etcd must be a prefix like '/locks', but was '%s'".formatted(root));
        }
        if (namespace.isBlank()) {
            throw new IllegalArgumentException(
                    "The namespace of locks must not be blank; name the application, like 'orders'");
        }
        return new LockKeys(root + "/" + URLEncoder.encode(namespace, UTF_8) + "/");
    }

    /** Returns the key prefix of all claims of this lock. */
    String of(String lock) {
        return prefix + URLEncoder.encode(lock, UTF_8) + "/";
    }

    /** Returns the key of a lock's note, which lies outside the claim prefix of every lock. */
    String note(String lock) {
        return prefix + URLEncoder.encode(lock, UTF_8) + "!note";
    }
}
