package io.distributedlock.internal.jpa;

import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.TypeReference;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * The sessions that Spring has bound to the current thread. JPA cannot count a session's entities, so this uses the
 * public API of Hibernate, by reflection: the library depends on neither.
 */
public final class JpaSessions {

    private static final Logger log = LoggerFactory.getLogger(JpaSessions.class);

    private static final String HOLDER = "org.springframework.orm.jpa.EntityManagerHolder";
    private static final String ENTITY_MANAGER = "jakarta.persistence.EntityManager";
    private static final String SESSION = "org.hibernate.Session";
    private static final String STATISTICS = "org.hibernate.stat.SessionStatistics";

    private static final @Nullable Hibernate HIBERNATE = Hibernate.find();

    private JpaSessions() {}

    /** Whether a session of the current thread holds entities; {@code false} if that is unknown. */
    public static boolean holdEntities() {
        Hibernate hibernate = HIBERNATE;
        return hibernate != null
                && TransactionSynchronizationManager.getResourceMap().values().stream()
                        .anyMatch(hibernate::holdsEntities);
    }

    /** Registers the reflective calls for native images. */
    public static void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
        Map.of(HOLDER, "getEntityManager", SESSION, "getStatistics", STATISTICS, "getEntityCount")
                .forEach((name, getter) -> hints.reflection()
                        .registerTypeIfPresent(
                                loader, name, type -> type.withMethod(getter, List.of(), ExecutableMode.INVOKE)));
        hints.reflection()
                .registerTypeIfPresent(
                        loader,
                        ENTITY_MANAGER,
                        type -> type.withMethod(
                                "unwrap", List.of(TypeReference.of(Class.class)), ExecutableMode.INVOKE));
    }

    private record Hibernate(Method entityManager, Method unwrap, Method statistics, Method entityCount) {

        static @Nullable Hibernate find() {
            ClassLoader loader = JpaSessions.class.getClassLoader();
            try {
                return new Hibernate(
                        ClassUtils.forName(HOLDER, loader).getMethod("getEntityManager"),
                        ClassUtils.forName(ENTITY_MANAGER, loader).getMethod("unwrap", Class.class),
                        ClassUtils.forName(SESSION, loader).getMethod("getStatistics"),
                        ClassUtils.forName(STATISTICS, loader).getMethod("getEntityCount"));
            } catch (ReflectiveOperationException | LinkageError e) {
                log.trace("Hibernate is not available, so stale entities are not detected: {}", e.toString());
                return null;
            }
        }

        boolean holdsEntities(Object resource) {
            if (!entityManager.getDeclaringClass().isInstance(resource)) {
                return false;
            }
            try {
                Object session = unwrap.invoke(entityManager.invoke(resource), statistics.getDeclaringClass());
                return (int) entityCount.invoke(statistics.invoke(session)) > 0;
            } catch (ReflectiveOperationException | RuntimeException e) {
                // A closed session, or one of another JPA provider.
                log.debug("The entities of a JPA session could not be counted", e);
                return false;
            }
        }
    }
}
