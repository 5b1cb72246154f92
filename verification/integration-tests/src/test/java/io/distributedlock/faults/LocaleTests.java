package io.distributedlock.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.MariaDbServerExtension;
import io.distributedlock.testserver.PostgresServerExtension;
import io.distributedlock.testserver.RedisServerExtension;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Arabic has its own digits, and Turkish its own rules for the case of the letter I. */
@Tag("stores")
class LocaleTests {

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.own();

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.own();

    @RegisterExtension
    static final MariaDbServerExtension mariaDb = MariaDbServerExtension.own();

    private static ChildJvm start(String language, String country) throws IOException {
        List<String> options =
                List.of("-XX:TieredStopAtLevel=1", "-Duser.language=" + language, "-Duser.country=" + country);
        return ChildJvm.start(options, LocaleProcess.class, language, redis.uri(), postgres.url(), mariaDb.url());
    }

    /** Both run concurrently, because each waits about a minute for its first cleanups. */
    @Test
    void ordinaryApplicationWorksInArabicAndTurkish() throws IOException {
        try (ChildJvm arabic = start("ar", "EG");
                ChildJvm turkish = start("tr", "TR")) {
            assertThat(arabic.awaitLine(line -> line.startsWith("Passed"), Duration.ofMinutes(4)))
                    .endsWith("ar_EG");
            assertThat(turkish.awaitLine(line -> line.startsWith("Passed"), Duration.ofMinutes(1)))
                    .endsWith("tr_TR");
        }
    }
}
