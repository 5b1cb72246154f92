package io.distributedlock.redis;

import io.distributedlock.testserver.RedisServerExtension;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Starts one Redis per test class, because classes run concurrently. */
final class ServerOfClass implements BeforeAllCallback, BeforeEachCallback, AfterAllCallback {

    /** Marks a test class that runs on the embedded Redis even if another one is on the PATH. */
    interface Embedded {}

    private final Map<Class<?>, RedisServerExtension> servers = new ConcurrentHashMap<>();
    private final BiConsumer<Object, RedisServerExtension> inject;

    /** @param inject gets each test instance, and the server of its class */
    ServerOfClass(BiConsumer<Object, RedisServerExtension> inject) {
        this.inject = inject;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws Exception {
        RedisServerExtension server = Embedded.class.isAssignableFrom(context.getRequiredTestClass())
                ? RedisServerExtension.embedded()
                : RedisServerExtension.own();
        servers.put(context.getRequiredTestClass(), server);
        server.beforeAll(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        inject.accept(context.getRequiredTestInstance(), servers.get(context.getRequiredTestClass()));
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        servers.remove(context.getRequiredTestClass()).afterAll(context);
    }
}
