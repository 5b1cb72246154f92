package io.distributedlock.alone;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockManager;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.spi.LockBackend;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.security.config.annotation.method.configuration.EnableReactiveMethodSecurity;

/**
 * While another instance holds the lock, the method's body does not run. Whenever it runs, it holds its lock. This
 * table crosses each {@link Kind} and {@link Outer} advice with the callers and situations of {@link Attempts}, and
 * accepts no exception.
 */
@Isolated // blocks threads of Reactor's shared scheduler
public abstract class AlwaysLockedTable {

    private static final Logger log = LoggerFactory.getLogger(AlwaysLockedTable.class);

    @EnableMethodSecurity
    static class BlockingSecurity {}

    @EnableReactiveMethodSecurity
    static class ReactiveSecurity {}

    /** @param kinds either all streams or none, because Spring Security has different advice for streams */
    protected void assertAlwaysLocked(Map<Outer, Class<?>> beans, Kind... kinds) throws ClassNotFoundException {
        InMemoryLockBackend store = new InMemoryLockBackend();
        Map<String, Set<String>> faults = new LinkedHashMap<>();
        try (Application application = new Application();
                LockEngine other = LockEngine.builder(store.anotherClient())
                        .instance("other")
                        .build()) {
            application.context.registerBean(LockBackend.class, () -> store);
            application.context.register(kinds[0].isStream() ? ReactiveSecurity.class : BlockingSecurity.class);
            application.start(OuterAdvice.class, true, beans.values());
            for (Kind kind : kinds) {
                for (Outer outer : beans.keySet()) {
                    play(application, other, kind, outer, beans.get(outer))
                            .forEach((row, found) -> faults.put(kind + " " + outer + " " + row, found));
                }
            }
        }
        List<String> failed = faults.entrySet().stream()
                .filter(row -> !row.getValue().isEmpty())
                .map(Object::toString)
                .toList();
        log.info("Of {} scenarios, {} fail", faults.size(), failed.size());
        assertThat(String.join("\n", failed)).isEmpty();
    }

    private static Map<String, Set<String>> play(
            Application application, LockManager other, Kind kind, Outer outer, Class<?> bean) {
        // With or without a lock, Spring 6 never signals the second subscriber of a Flux that it caches.
        boolean isSingleUse =
                !Application.HAS_RESILIENCE && outer == Outer.CACHE && (kind == Kind.FLUX || kind == Kind.FLOW);
        boolean subscribesAgain = kind.isStream() && !isSingleUse;
        Map<String, Set<String>> faults = new LinkedHashMap<>();
        for (Attempts.Caller caller : Attempts.Caller.values()) {
            for (Attempts.Situation situation : Attempts.Situation.values()) {
                Attempts work = new Attempts(application.context.getBean(LockManager.class), other, situation);
                faults.put(
                        caller + " " + situation,
                        work.play(
                                subscribesAgain,
                                caller,
                                () -> Call.invoke(application, bean, kind.methodName(), work)));
            }
        }
        return faults;
    }
}
