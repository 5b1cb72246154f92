package io.distributedlock.alone;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.alone.Scenario.Caller;
import io.distributedlock.alone.Scenario.Elsewhere;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.core.KotlinDetector;

/**
 * Plays each {@link Scenario} in an application without the library's auto-configuration, and in one with it. There are
 * no expected values: the first is the oracle. {@code lock.enabled=false} cannot be, because it only moves the locks
 * into memory. Each difference needs a rule in {@link Accepted}, and each rule has to be needed.
 */
@Isolated // a cancelled call also waits for the reactive commits of other tests
@Tag("integrations")
public abstract class AloneTable {

    private static final Logger log = LoggerFactory.getLogger(AloneTable.class);
    private static final int CALLERS = 16;

    private final Map<Declared, Class<?>> called = new LinkedHashMap<>();
    private Class<?> jobs = JobBean.class;

    /** Sets the beans, whose methods are named after their {@link Kind} or {@link Job}. */
    protected void use(Map<Declared, Class<?>> calledBeans, Class<?> jobBean) {
        called.putAll(calledBeans);
        jobs = jobBean;
    }

    private boolean isKotlin() {
        return KotlinDetector.isKotlinType(jobs);
    }

    protected void assertOnlyAcceptedDifferences() throws Exception {
        Map<Scenario, Map<String, String>> without = playAll(false);
        Map<Scenario, Map<String, String>> with = playAll(true);
        List<Difference> all = without.keySet().stream()
                .flatMap(scenario -> Difference.between(scenario, without.get(scenario), with.get(scenario)))
                .toList();
        List<Difference> unexplained = all.stream()
                .filter(difference -> Stream.of(Accepted.values()).noneMatch(rule -> rule.covers(difference)))
                .toList();
        log.info(
                "Of {} scenarios, {} differ, and {} of them without a rule",
                without.size(),
                scenariosOf(all),
                scenariosOf(unexplained));
        assertThat(unexplained.stream().map(Difference::toString).collect(Collectors.joining("\n")))
                .as("scenario | facet | without the library -> with it")
                .isEmpty();
        if (!isKotlin()) {
            assertThat(Accepted.values())
                    .as("rules that are needed")
                    .allMatch(rule -> all.stream().anyMatch(rule::covers));
        }
    }

    private static long scenariosOf(List<Difference> differences) {
        return differences.stream().map(Difference::scenario).distinct().count();
    }

    private Map<Scenario, Map<String, String>> playAll(boolean hasLibrary) throws Exception {
        Map<Scenario, Map<String, String>> traces = new LinkedHashMap<>();
        try (Application application = new Application()) {
            application.start(hasLibrary, called.values());
            for (Elsewhere elsewhere : List.of(Elsewhere.SLOW_TRANSACTION, Elsewhere.SLOW_LISTENER)) {
                playDuringSlowWork(application, elsewhere, traces);
            }
            play(application, Elsewhere.QUIET, traces);
            play(application, Elsewhere.AFTER_FAILED_CALLBACKS, traces);
        }
        List<Job> kinds = Stream.of(Job.values())
                .filter(job -> job.kind.isKotlin() == isKotlin())
                .toList();
        for (Caller caller : Stream.of(Caller.values()).filter(Caller::isOfJob).toList()) {
            for (Ending ending : List.of(Ending.VALUE, Ending.CHECKED, Ending.AFTER_COMMIT_FAILS)) {
                traces.putAll(new Day(jobs, kinds, caller, ending).play(hasLibrary));
            }
        }
        return traces;
    }

    private void playDuringSlowWork(
            Application application, Elsewhere elsewhere, Map<Scenario, Map<String, String>> traces) throws Exception {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
        Runnable slow = () -> {
            started.complete(true);
            mayEnd.join();
        };
        Runnable inTransaction = elsewhere == Elsewhere.SLOW_TRANSACTION
                ? slow
                : () -> application.context.publishEvent(new Application.Committed(slow));
        Future<?> other = application.executor.submit(
                () -> application.transactions.executeWithoutResult(_ -> inTransaction.run()));
        try {
            started.get(1, TimeUnit.MINUTES);
            play(application, elsewhere, traces);
        } finally {
            mayEnd.complete(true);
        }
        other.get();
    }

    private void play(Application application, Elsewhere elsewhere, Map<Scenario, Map<String, String>> traces)
            throws Exception {
        ExecutorService callers = Executors.newFixedThreadPool(CALLERS);
        try {
            Map<Scenario, Future<Map<String, String>>> playing = new LinkedHashMap<>();
            for (Scenario scenario : Scenario.calls(elsewhere)) {
                Class<?> bean = called.get(scenario.declared());
                if (bean != null && scenario.kind().isKotlin() == isKotlin()) {
                    playing.put(scenario, callers.submit(new Call(new Work(application, scenario), bean)::play));
                }
            }
            for (Map.Entry<Scenario, Future<Map<String, String>>> call : playing.entrySet()) {
                traces.put(call.getKey(), call.getValue().get());
            }
        } finally {
            callers.shutdownNow();
        }
    }
}
