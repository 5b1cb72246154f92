package io.distributedlock.testreport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Path;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

@SuppressWarnings("DoNotCallSuggester") // the examples always throw, and JUnit calls them
class FailureCheckTests {

    @TempDir
    Path root;

    @Test
    void anAfterAllThatAlwaysFailsIsAFailure() throws IOException {
        runWithRetries(FailingAfterAll.class);

        assertFails("FailingAfterAll: java.lang.AssertionError: always");
        assertThat(Summary.lines(root, 0, false))
                .containsSubsequence("Failed:", "    java.lang.AssertionError: always")
                .endsWith("Tests: 0 passed, 1 failed, 0 skipped");
    }

    @Test
    void aNestedSetupThatTimesOutInEveryRetryIsAFailure() {
        runWithRetries(FailingNestedSetup.class);

        assertFails("FailingNestedSetup.OnAServer: java.util.concurrent.TimeoutException");
    }

    @Test
    void aViolationInADynamicTestIsAFailureEvenIfItsRerunPasses() {
        runWithRetries(ViolationOnce.class);

        assertFails("ViolationOnce.cases().#1");
    }

    @Test
    void aSetupThatTimesOutOnceRecovers() throws IOException {
        runWithRetries(TimeoutOnce.class);

        assertThat(Journal.read(root)).extracting(Journal.Entry::event).contains(Journal.Event.FAILED);
        assertThatNoException().isThrownBy(() -> check("example"));
    }

    private void assertFails(String failure) {
        assertThatIllegalStateException().isThrownBy(() -> check("example")).withMessageContaining(failure);
        assertThatNoException().isThrownBy(() -> check("another-module"));
    }

    private void check(String module) throws IOException {
        FailureCheck.main(new String[] {root.toString(), module});
    }

    private void runWithRetries(Class<?> example) {
        for (int run = 0; run < 3; run++) {
            LauncherFactory.create()
                    .execute(LauncherDiscoveryRequestBuilder.request()
                            .selectors(selectClass(example))
                            .configurationParameter("examples", "true")
                            .configurationParameter("journal.root", root.toString())
                            .configurationParameter("journal.module", "example")
                            .build());
        }
    }

    static boolean isStartedByTheseTests(ExtensionContext context) {
        return context.getConfigurationParameter("examples").isPresent();
    }

    @Retention(RetentionPolicy.RUNTIME)
    @EnabledIf("io.distributedlock.testreport.FailureCheckTests#isStartedByTheseTests")
    @interface Example {}

    @Example
    static class FailingAfterAll {

        @Test
        void passes() {}

        @AfterAll
        static void check() {
            throw new AssertionError("always");
        }
    }

    @Example
    static class FailingNestedSetup {

        @Test
        void passes() {}

        @Nested
        class OnAServer {

            @BeforeAll
            static void start() throws TimeoutException {
                throw new TimeoutException();
            }

            @Test
            void neverRuns() {}
        }
    }

    @Example
    static class ViolationOnce {

        private static int runs;

        @TestFactory
        DynamicTest cases() {
            return dynamicTest("one", () -> assertThat(runs++).isPositive());
        }
    }

    @Example
    static class TimeoutOnce {

        private static int runs;

        @BeforeAll
        static void start() throws TimeoutException {
            if (runs++ == 0) {
                throw new TimeoutException();
            }
        }

        @Test
        void passes() {}
    }
}
