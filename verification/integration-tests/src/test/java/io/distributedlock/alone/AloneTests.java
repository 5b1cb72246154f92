package io.distributedlock.alone;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The table for all kinds of method that Java has. */
class AloneTests extends AloneTable {

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES) // each stalled scenario waits for its timeout
    void aloneTheLockIsInvisible(@TempDir Path classes) throws Exception {
        Beans beans = new Beans(classes);
        use(beans.called, beans.jobs);

        assertOnlyAcceptedDifferences();
    }

    @Test
    void manualListsExactlyTheAcceptedDifferences() throws IOException {
        String page =
                Files.readString(Path.of(System.getProperty("docs", "../../docs"), "what-the-annotation-changes.md"));

        assertThat(Pattern.compile("(?m)^\\*\\*(.*?)\\.\\*\\*")
                        .matcher(page)
                        .results()
                        .map(found -> found.group(1)))
                .containsExactlyElementsOf(
                        Stream.of(Accepted.values()).map(rule -> rule.heading).toList());
    }
}
