package io.distributedlock.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs TLC on each model and variant. The broken variants must fail, or the passing checks would prove nothing. */
class ProtocolModelTests {

    private static final boolean NIGHTLY = "nightly".equals(System.getProperty("model"));
    private static final String ONLY = System.getProperty("model.only", "");
    private static final int TIMEOUT_MINUTES = NIGHTLY ? 240 : 10;

    private final Tlc tlc =
            new Tlc(Path.of("").toAbsolutePath(), Path.of("target", "tlc").toAbsolutePath(), TIMEOUT_MINUTES);

    @ParameterizedTest(name = "{0}")
    @MethodSource("checks")
    @Timeout(value = 5, unit = TimeUnit.HOURS)
    void eachCheckHasItsExpectedResult(Check check) throws IOException, InterruptedException {
        Tlc.Result result = tlc.run(check);
        System.out.printf(
                "%-12s  %-21s  %9d states %5d s  %s%n",
                check.model(), result.verdict(), result.states(), result.seconds(), check.about());
        assertThat(result.verdict()).as("%s; see %s", check, result.output()).isEqualTo(check.expected());
    }

    static Stream<Check> checks() {
        Stream<List<Check>> lists = NIGHTLY
                ? Stream.of(
                        HandOffChecks.all(),
                        LocalHandOffChecks.all(),
                        QuorumChecks.all(),
                        HandOffChecks.nightly(),
                        LocalHandOffChecks.nightly(),
                        QuorumChecks.nightly())
                : Stream.of(HandOffChecks.all(), LocalHandOffChecks.all(), QuorumChecks.all());
        return lists.flatMap(List::stream).filter(check -> check.toString().contains(ONLY));
    }
}
