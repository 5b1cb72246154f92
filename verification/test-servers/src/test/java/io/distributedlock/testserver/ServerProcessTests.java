package io.distributedlock.testserver;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ServerProcessTests {

    @Test
    void serverThatDiesKeepsItsLog() throws IOException {
        ServerProcess server = new ServerProcess("dying") {
            @Override
            ProcessBuilder program() {
                return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(), "--unknown-option");
            }

            @Override
            boolean isReady() {
                return true;
            }
        };
        Path kept =
                Path.of("target", "surefire-reports", server.directory.path().getFileName() + ".log");
        server.launch();
        server.running().onExit().join();

        server.close();

        assertThat(server.log()).doesNotExist();
        assertThat(kept).content().contains("--unknown-option");
        Files.delete(kept);
    }
}
