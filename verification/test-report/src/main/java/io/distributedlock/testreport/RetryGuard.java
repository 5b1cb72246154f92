package io.distributedlock.testreport;

import io.distributedlock.testreport.Journal.Event;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.TestWatcher;

/**
 * Fails Surefire's rerun of a test unless the {@link RetryPolicy} allows it, and writes each outcome to the
 * {@link Journal}. JUnit registers it for all tests of the modules that depend on this one.
 */
public final class RetryGuard
        implements BeforeAllCallback, AfterAllCallback, BeforeEachCallback, TestWatcher, InvocationInterceptor {

    /** Earlier failures by unique id. Static, because a rerun creates new extensions in the same JVM. */
    private static final Map<String, Throwable> FAILURES = new ConcurrentHashMap<>();

    /** Called by JUnit. */
    public RetryGuard() {}

    @Override
    public void beforeAll(ExtensionContext context) {
        checkRetry(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        checkRetry(context);
    }

    private static void checkRetry(ExtensionContext context) {
        Throwable earlier = FAILURES.get(context.getUniqueId());
        if (earlier == null) {
            return;
        }
        if (!RetryPolicy.allowsRetry(earlier)) {
            throw new AssertionError("Not retried, because the earlier failure was no timeout: " + earlier, earlier);
        }
        Journal.append(Event.RETRIED, nameOf(context), earlier.toString());
    }

    @Override
    public void afterAll(ExtensionContext context) {
        context.getExecutionException().ifPresent(cause -> {
            if (cause.getClass().getSimpleName().equals("TestAbortedException")) {
                testAborted(context, cause);
            } else {
                testFailed(context, cause);
            }
        });
    }

    @Override
    public void testFailed(ExtensionContext context, @Nullable Throwable cause) {
        if (cause != null) {
            FAILURES.merge(
                    context.getUniqueId(),
                    cause,
                    (earlier, later) -> RetryPolicy.allowsRetry(earlier) ? later : earlier);
        }
    }

    @Override
    public void testSuccessful(ExtensionContext context) {
        Journal.append(Event.PASSED, nameOf(context), "");
    }

    /** JUnit does not tell a {@link TestWatcher} about dynamic tests. */
    @Override
    public void interceptDynamicTest(
            Invocation<@Nullable Void> invocation, DynamicTestInvocationContext test, ExtensionContext context)
            throws Throwable {
        invocation.proceed();
        ExtensionContext factory = context;
        while (factory.getTestMethod().isEmpty()) {
            factory = factory.getParent().orElseThrow();
        }
        testSuccessful(factory);
    }

    @Override
    public void testAborted(ExtensionContext context, @Nullable Throwable cause) {
        Journal.append(Event.SKIPPED, nameOf(context), cause == null ? "" : String.valueOf(cause.getMessage()));
    }

    @Override
    public void testDisabled(ExtensionContext context, Optional<String> reason) {
        Journal.append(Event.SKIPPED, nameOf(context), reason.orElse(""));
    }

    /** Returns {@code Outer$Nested.method}. */
    private static String nameOf(ExtensionContext context) {
        List<String> names = new ArrayList<>();
        Stream.concat(context.getEnclosingTestClasses().stream(), context.getTestClass().stream())
                .forEach(type ->
                        names.add(names.isEmpty() ? type.getName().replaceFirst(".*\\.", "") : type.getSimpleName()));
        return String.join("$", names)
                + context.getTestMethod().map(method -> "." + method.getName()).orElse("");
    }
}
