package io.distributedlock;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** A lane that the workflow lacks would never run for a pull request. */
class WorkflowTests {

    @Test
    void workflowHasAJobForEachLane() throws IOException {
        String script = Files.readString(Path.of("../../.ci/lanes.sh"));
        String workflow = Files.readString(Path.of("../../.github/workflows/build.yml"));
        String listed = first("^lanes=\\((.*)\\)", script)
                .replace("\"${lanes_with_servers[@]}\"", first("^lanes_with_servers=\\((.*)\\)", script));
        List<String> defined = all("^lane_([\\w-]+)\\(\\)", script);

        assertThat(listed.split(" ")).containsExactlyInAnyOrderElementsOf(defined);
        assertThat(first("^ +lane: \\[(.*)]", workflow).split(", ")).containsExactlyInAnyOrderElementsOf(defined);
    }

    private static String first(String pattern, String text) {
        return all(pattern, text).get(0);
    }

    private static List<String> all(String pattern, String text) {
        return Pattern.compile(pattern, Pattern.MULTILINE)
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .toList();
    }
}
