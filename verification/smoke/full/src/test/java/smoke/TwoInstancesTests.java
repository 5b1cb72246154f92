package smoke;

import static org.assertj.core.api.Assertions.assertThat;
import static smoke.Applications.eventually;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.context.ConfigurableApplicationContext;

/** Two JVMs. With {@code -Dsmoke.peer=VERSION}, the other one runs an earlier build of this test with that version. */
@ExtendWith(Applications.class)
class TwoInstancesTests {

    private static final String PEER = System.getProperty("smoke.peer", System.getProperty("smoke.boot"));
    private static final Path OUTPUT = Applications.BUILD.resolve("peer.log");

    @Test
    void excludeEachOtherAndTakeOverAJob() throws Exception {
        Files.writeString(Applications.BUILD.resolve("classpath"), System.getProperty("java.class.path"));
        try (ConfigurableApplicationContext shop =
                        Applications.shop().properties(Applications.redis()).run();
                Lease held = shop.getBean(LockManager.class)
                        .acquire(Peer.request("of-the-test").waitTime(Duration.ofMinutes(1)))) {
            Process peer = startPeer();
            try {
                eventually()
                        .until(() -> !peer.isAlive() || Files.readString(OUTPUT).contains("Peer is at page 7"));
                assertThat(Files.readString(OUTPUT))
                        .contains("Peer on " + PEER, "Peer acquired the test's lock: false", "Peer is at page 7");
                assertThat(shop.getBean(LockManager.class).tryAcquire(Peer.request("of-the-peer")))
                        .isEmpty();
            } finally {
                peer.destroyForcibly().waitFor();
            }
        }

        // The job is not due again, so it runs only if this instance takes over the run of the killed one.
        try (ConfigurableApplicationContext successor = Applications.shop(Peer.Job.class)
                .properties(Applications.redis())
                .run()) {
            assertThat(Peer.Job.RESUMED_AT)
                    .succeedsWithin(Duration.ofMinutes(2))
                    .isEqualTo("page 7");
        }
    }

    private static Process startPeer() throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-Dsmoke.boot=" + PEER, "-cp", Files.readString(Path.of("target", PEER, "classpath"))));
        command.add(Peer.class.getName());
        Stream.of(Applications.redis()).forEach(property -> command.add("--" + property));
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(OUTPUT.toFile())
                .start();
    }
}
