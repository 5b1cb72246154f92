package io.distributedlock.testreport;

import io.distributedlock.testreport.Journal.Entry;
import io.distributedlock.testreport.Journal.Event;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.TestExecutionResult.Status;
import org.junit.platform.engine.UniqueId;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Writes each failure to the {@link Journal}, and each permitted retry that passed. Unlike the {@link RetryGuard},
 * which is an extension, a listener also sees dynamic tests and every kind of container.
 */
public final class FailureRecorder implements TestExecutionListener {

    /** Whether all failures so far allow a retry. Static, because a rerun creates a new listener in the same JVM. */
    private static final Map<UniqueId, Boolean> RETRYABLE = new ConcurrentHashMap<>();

    private volatile @Nullable Path root;
    private volatile String module = "";

    /** Called by JUnit. */
    public FailureRecorder() {}

    @Override
    public void testPlanExecutionStarted(TestPlan plan) {
        root = plan.getConfigurationParameters().get("journal.root", Path::of).orElse(null);
        module = plan.getConfigurationParameters().get("journal.module").orElse("");
    }

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
        UniqueId id = test.getUniqueIdObject();
        if (result.getStatus() == Status.FAILED) {
            RETRYABLE.merge(
                    id, result.getThrowable().map(RetryPolicy::allowsRetry).orElse(false), Boolean::logicalAnd);
            append(
                    Event.FAILED,
                    id,
                    result.getThrowable().map(Throwable::toString).orElse(""));
        } else if (result.getStatus() == Status.SUCCESSFUL && RETRYABLE.remove(id, true)) {
            append(Event.RECOVERED, id, "");
        }
    }

    private void append(Event event, UniqueId id, String detail) {
        Path journalRoot = root;
        if (journalRoot != null) {
            String name = id.getSegments().stream()
                    .skip(1) // the engine
                    .map(segment -> segment.getValue().replaceAll("\\b([a-z0-9]+\\.)+", ""))
                    .collect(Collectors.joining("."));
            Journal.append(journalRoot, new Entry(event, module, name, detail));
        }
    }
}
