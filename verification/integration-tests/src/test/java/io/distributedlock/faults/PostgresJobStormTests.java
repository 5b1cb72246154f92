package io.distributedlock.faults;

import io.distributedlock.testserver.PostgresServerExtension;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("pauses and kills processes, which need the processors for themselves")
class PostgresJobStormTests extends AbstractJobStormTests {

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.any();

    @Override
    String database() {
        return postgres.url();
    }

    private URI address() {
        return URI.create(database().substring("jdbc:".length()));
    }

    @Override
    int port() {
        return address().getPort();
    }

    @Override
    List<String> store(int port) {
        return List.of(
                "--lock.backend=jdbc",
                "--lock.jdbc.initialize-schema=always",
                "--locks.url=" + database().replace(address().getAuthority(), "127.0.0.1:" + port));
    }

    @Override
    Duration lease() {
        return Duration.ofSeconds(3);
    }
}
