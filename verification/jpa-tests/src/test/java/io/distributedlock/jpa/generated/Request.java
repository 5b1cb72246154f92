package io.distributedlock.jpa.generated;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.jpa.generated.Part.Block;
import io.distributedlock.jpa.generated.Part.Step;
import io.distributedlock.jpa.generated.School.Calls;
import io.distributedlock.jpa.generated.School.Course;
import io.distributedlock.jpa.generated.School.Student;
import io.distributedlock.jpa.generated.School.Syllabus;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.hibernate.Hibernate;
import org.hibernate.Session;
import org.hibernate.engine.spi.EntityKey;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.context.request.ServletWebRequest;

/** One run of a generated request. */
@SuppressWarnings("UndefinedEquals") // collections count by identity
final class Request {

    final EntityManager entities;

    /** What the application has seen. */
    final List<String> results = new ArrayList<>();

    /** The committed changes of the request and its rival, as SQL. */
    final List<String> history = new ArrayList<>();

    /** The application's variables. */
    final Map<Long, List<Student>> kept = new HashMap<>();

    final List<Student> saved = new ArrayList<>();

    RuntimeException failure;
    boolean hasComputedAColumn;

    private final ApplicationContext application;
    private final JdbcTemplate other;
    private final Calls calls;
    private final LockManager locks;
    private final boolean hasLocks;
    private final boolean readsSnapshots;
    private final Set<Object> notWhole = Collections.newSetFromMap(new IdentityHashMap<>());
    private boolean isLockedInSnapshot;

    Request(ApplicationContext application, JdbcTemplate other, boolean hasLocks, boolean readsSnapshots) {
        this.application = application;
        this.other = other;
        this.hasLocks = hasLocks;
        this.readsSnapshots = readsSnapshots;
        entities = application.getBean(EntityManager.class);
        calls = application.getBean(Calls.class);
        locks = application.getBean(LockManager.class);
    }

    Request run(Block request) {
        try {
            runPart(request);
        } catch (RuntimeException e) {
            failure = e;
            results.add(e.getClass().getSimpleName());
        }
        return this;
    }

    private void runPart(Part part) {
        switch (part) {
            case Step step -> results.add(String.valueOf(step.action().apply(this)));
            case Block block -> runBlock(block);
        }
    }

    private void runBlock(Block block) {
        if (!block.rival().isEmpty()) {
            rival(block.rival());
        }
        Runnable work = () -> block.parts().forEach(this::runPart);
        switch (block.kind()) {
            case OPEN_IN_VIEW -> openInView(work);
            case TRANSACTION -> calls.transaction(work);
            case READ_ONLY -> calls.readOnly(work);
            case LOCKED -> either(() -> calls.locked(work), work);
            case LOCKED_TRANSACTION -> either(() -> calls.lockedTransaction(work), () -> calls.transaction(work));
            case LOCK_IN_CODE -> either(() -> locks.withLock(LockRequest.of(School.LOCK), work::run), work);
        }
    }

    private void either(Runnable locked, Runnable unlocked) {
        (hasLocks ? locked : unlocked).run();
    }

    private void openInView(Runnable work) {
        OpenEntityManagerInViewInterceptor interceptor = new OpenEntityManagerInViewInterceptor();
        interceptor.setEntityManagerFactory(application.getBean(EntityManagerFactory.class));
        ServletWebRequest web = new ServletWebRequest(new MockHttpServletRequest());
        interceptor.preHandle(web);
        try {
            work.run();
        } finally {
            interceptor.afterCompletion(web, null);
        }
    }

    /** Writes only if it gets the lock, which the request may hold already. */
    private void rival(String sql) {
        Runnable write = () -> {
            Optional<Lease> lease = locks.tryAcquire(LockRequest.of(School.LOCK).waitTime(Duration.ZERO));
            lease.ifPresent(held -> {
                try (held) {
                    other.update(sql);
                    history.add(sql);
                }
            });
        };
        int before = history.size();
        CompletableFuture.runAsync(write, Thread.ofVirtual()::start).join();
        if (history.size() > before) {
            isLockedInSnapshot |= readsSnapshots && TransactionSynchronizationManager.isActualTransactionActive();
        }
    }

    Session session() {
        return entities.unwrap(Session.class);
    }

    Course course(long id) {
        return Hibernate.unproxy(entities.find(Course.class, id), Course.class);
    }

    /** Runs a query that fetches a collection. It is seen to be whole only if its own statement loads an entity. */
    Object fetch(String query, boolean isFiltered, Function<Course, Collection<?>> attribute) {
        Set<EntityKey> before = loadedEntities();
        Set<Object> loaded = Collections.newSetFromMap(new IdentityHashMap<>());
        before.stream()
                .filter(key -> key.getEntityName().equals(Course.class.getName()))
                .map(key -> attribute.apply(course((Long) key.getIdentifier())))
                .filter(Hibernate::isInitialized)
                .forEach(loaded::add);
        List<Course> found = entities.createQuery(query, Course.class).getResultList();
        boolean isSeen = loadedEntities().stream().anyMatch(key -> !before.contains(key) && !comesWithSyllabus(key));
        for (Course course : found) {
            Collection<?> fetched = attribute.apply(Hibernate.unproxy(course, Course.class));
            if ((isFiltered || !isSeen) && !loaded.contains(fetched)) {
                notWhole.add(fetched);
            }
        }
        return found.size();
    }

    private Set<EntityKey> loadedEntities() {
        return session().getStatistics().getEntityKeys().stream()
                .map(EntityKey.class::cast)
                .collect(Collectors.toSet());
    }

    /** A further statement loads the syllabus of course 1, and that course with it. */
    private static boolean comesWithSyllabus(EntityKey key) {
        return key.getIdentifier().equals(1L)
                && List.of(Course.class.getName(), Syllabus.class.getName()).contains(key.getEntityName());
    }

    /** Loads a collection through the filter, which is off again at the lock. */
    Object loadFiltered(long id) {
        List<Student> students = course(id).students;
        if (!Hibernate.isInitialized(students)) {
            notWhole.add(students);
        }
        session().enableFilter("open");
        int size = students.size();
        session().disableFilter("open");
        return size;
    }

    /** Whether a change may build on a collection. Otherwise it is accepted that it is stale. */
    boolean isFresh(Collection<?> collection) {
        return !notWhole.contains(collection) && !isLockedInSnapshot;
    }

    /** Adds to the history once the transaction has committed. */
    Object changed(String sql) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                history.add(sql);
            }
        });
        return "";
    }
}
