package io.distributedlock.redis.quorum;

import io.distributedlock.testserver.RedisNodesExtension;
import java.util.List;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Five nodes for all classes of a test run, which never restart. */
final class OldNodes implements BeforeAllCallback {

    private static final int NODES = 5;

    /** Closed by JUnit when all classes are done. */
    private record Running(RedisNodesExtension nodes, ExtensionContext context) implements AutoCloseable {

        @Override
        public void close() throws Exception {
            nodes.afterAll(context);
        }
    }

    private List<String> uris = List.of();

    List<String> uris() {
        return uris;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        uris = context.getRoot()
                .getStore(ExtensionContext.Namespace.GLOBAL)
                .computeIfAbsent(OldNodes.class, _ -> start(context), Running.class)
                .nodes()
                .uris();
    }

    private static Running start(ExtensionContext context) {
        RedisNodesExtension nodes = new RedisNodesExtension(NODES);
        try {
            nodes.beforeAll(context);
        } catch (Exception e) {
            throw new IllegalStateException("The nodes did not start", e);
        }
        return new Running(nodes, context);
    }
}
