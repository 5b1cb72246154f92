package smoke;

import static net.bytebuddy.matcher.ElementMatchers.named;
import static net.bytebuddy.matcher.ElementMatchers.takesArgument;
import static org.assertj.core.api.Assertions.assertThat;

import java.net.ConnectException;
import java.util.List;
import net.bytebuddy.agent.ByteBuddyAgent;
import net.bytebuddy.agent.builder.AgentBuilder;
import net.bytebuddy.asm.Advice;

/**
 * Records the ports that this JVM connects to, and blocks the default ports of the stores before anything is sent. All
 * sockets of the JDK connect through one method, which an agent intercepts.
 */
final class Connections {

    /** The JDK's classes cannot see this one, so the ports are recorded as system properties. */
    private static final String PROPERTY = "smoke.connected.";

    private static final String DEFAULT_PORTS = " 2181 2379 6379 9092 27017 ";

    static {
        new AgentBuilder.Default()
                .disableClassFormatChanges()
                .with(AgentBuilder.RedefinitionStrategy.RETRANSFORMATION)
                .ignore(type -> false)
                .type(named("sun.nio.ch.Net"))
                .transform((builder, _, _, _, _) -> builder.visit(
                        Advice.to(Connections.class).on(named("connect").and(takesArgument(3, int.class)))))
                .installOn(ByteBuddyAgent.install());
    }

    private Connections() {}

    @Advice.OnMethodEnter
    static void connecting(@Advice.Argument(3) int port) throws ConnectException {
        String number = Integer.toString(port);
        System.setProperty(PROPERTY.concat(number), "");
        if (DEFAULT_PORTS.contains(" ".concat(number).concat(" "))) {
            throw new ConnectException("Connection to the default port ".concat(number));
        }
    }

    static void watch() {
        ports().forEach(port -> System.clearProperty(PROPERTY + port));
    }

    private static List<String> ports() {
        return System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith(PROPERTY))
                .map(name -> name.substring(PROPERTY.length()))
                .toList();
    }

    static void assertNoneToADefaultPort() {
        assertThat(ports()).as("ports connected to").doesNotContain(DEFAULT_PORTS.strip().split(" "));
    }

    static void assertOneTo(int port) {
        assertThat(ports()).as("ports connected to").contains(Integer.toString(port));
    }
}
