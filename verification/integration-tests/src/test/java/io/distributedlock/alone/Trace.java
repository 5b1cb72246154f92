package io.distributedlock.alone;

import static org.awaitility.Awaitility.await;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.MDC;
import org.springframework.context.i18n.LocaleContextHolder;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;

/** What the application has seen in one scenario, by facet. */
final class Trace {

    /**
     * How long the test waits for something that should happen. It is far below the library's own timeouts of a minute.
     */
    static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final Map<String, String> facets = new ConcurrentHashMap<>();

    void add(String facet, @Nullable Object value) {
        facets.merge(facet, String.valueOf(value), (earlier, later) -> earlier + "," + later);
    }

    /** Keeps only the first value. Reactor retries on either of two threads, so later ones are not comparable. */
    void addFirst(String facet, @Nullable Object value) {
        facets.putIfAbsent(facet, String.valueOf(value));
    }

    /** Records what code on this thread can see. */
    void addThread(String where, ObservationRegistry observations) {
        Authentication user = SecurityContextHolder.getContext().getAuthentication();
        RequestAttributes request = RequestContextHolder.getRequestAttributes();
        Observation observation = observations.getCurrentObservation();
        addFirst(
                where + ".transaction",
                TransactionSynchronizationManager.isActualTransactionActive()
                        + "/" + TransactionSynchronizationManager.getCurrentTransactionName()
                        + "/" + TransactionSynchronizationManager.isCurrentTransactionReadOnly());
        addFirst(where + ".outerTenant", Aspects.OUTER_TENANT.get());
        addFirst(where + ".innerTenant", Aspects.INNER_TENANT.get());
        addFirst(where + ".mdc", MDC.get("trace"));
        addFirst(where + ".user", user == null ? null : user.getName());
        addFirst(where + ".locale", LocaleContextHolder.getLocale());
        addFirst(
                where + ".request",
                request == null ? null : request.getAttribute("cart", RequestAttributes.SCOPE_REQUEST));
        addFirst(
                where + ".observation",
                observation == null ? null : observation.getContext().getName());
        addFirst(
                where + ".loader",
                Thread.currentThread().getContextClassLoader().getName());
        addFirst(where + ".interrupted", Thread.currentThread().isInterrupted());
    }

    Map<String, String> facets() {
        return new TreeMap<>(facets);
    }

    /** Returns whether the condition has come true. If it does so in only one application, the traces differ. */
    static boolean eventually(Callable<Boolean> condition) {
        try {
            await().dontCatchUncaughtExceptions()
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(5))
                    .atMost(TIMEOUT)
                    .until(condition);
            return true;
        } catch (ConditionTimeoutException _) {
            return false;
        }
    }
}
