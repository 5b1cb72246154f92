package io.distributedlock.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;

/** The paths of locks: {@code /<root>/<namespace>/<lock>}. No two locks share one. */
final class LockPaths {

    private final String base;

    LockPaths(String root, String namespace) {
        base = (root.equals("/") ? "" : root) + "/" + encode(namespace);
    }

    /** Returns the parent of all locks. */
    String base() {
        return base;
    }

    /** Returns the parent of a lock's claims. */
    String lock(String name) {
        return base + "/" + encode(name);
    }

    /** Returns the ancestors of a lock's node, topmost first. */
    List<String> parents() {
        List<String> parents = new ArrayList<>();
        for (int end = base.indexOf('/', 1); end > 0; end = base.indexOf('/', end + 1)) {
            parents.add(base.substring(0, end));
        }
        parents.add(base);
        return parents;
    }

    /** Escapes what ZooKeeper forbids in a node name: slashes, control characters, and the names '.' and '..'. */
    static String encode(String name) {
        String encoded = URLEncoder.encode(name, UTF_8).replace("%3A", ":");
        return encoded.equals(".") || encoded.equals("..") ? encoded.replace(".", "%2E") : encoded;
    }
}
