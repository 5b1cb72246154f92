package smoke;

import static org.assertj.core.api.Assertions.assertThat;

import java.security.Permission;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Records the ports that this JVM connects to, and blocks the default ports of the stores before anything is sent.
 * Only a security manager sees the connections of all clients, so these tests need a JDK before 24.
 */
@SuppressWarnings("removal")
final class Connections extends SecurityManager {

    private static final Set<Integer> DEFAULT_PORTS = Set.of(2181, 2379, 6379, 9092, 27017);
    private static final Connections INSTANCE = new Connections();

    private final Set<Integer> ports = ConcurrentHashMap.newKeySet();

    static void watch() {
        INSTANCE.ports.clear();
        System.setSecurityManager(INSTANCE);
    }

    static void assertNoneToADefaultPort() {
        assertThat(INSTANCE.ports).as("ports connected to").doesNotContainAnyElementsOf(DEFAULT_PORTS);
    }

    static void assertOneTo(int port) {
        assertThat(INSTANCE.ports).as("ports connected to").contains(port);
    }

    @Override
    public void checkConnect(String host, int port) {
        ports.add(port);
        if (DEFAULT_PORTS.contains(port)) {
            throw new SecurityException("Connection to the default address " + host + ":" + port);
        }
    }

    @Override
    public void checkPermission(Permission permission) {}

    @Override
    public void checkPermission(Permission permission, Object context) {}
}
