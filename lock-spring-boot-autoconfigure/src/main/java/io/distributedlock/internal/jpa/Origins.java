package io.distributedlock.internal.jpa;

import java.io.Serializable;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Predicate;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Where the values of a session come from, because only a copy of a table's row may be updated from that row. It is a
 * property of its session. Its keys are weak, so that a session that is cleared keeps nothing.
 */
@SuppressWarnings({"serial", "UndefinedEquals"}) // only Serializable properties are accepted; arrays count by identity
final class Origins implements Serializable {

    private static final String KEY = Origins.class.getName();

    /** Saves the lookup for each row, since Hibernate 7 copies a session's properties whenever they are read. */
    private static final ThreadLocal<WeakReference<Origins>> LATEST = new ThreadLocal<>();

    /** The last known write of a row. */
    enum Write {
        NONE,
        OWN_INSERT,
        OWN_UPDATE,
        BY_ANOTHER;

        boolean isOwn() {
            return this == OWN_INSERT || this == OWN_UPDATE;
        }
    }

    final transient Places places;
    final transient WholeCollections collections;
    private final transient SessionImplementor session;

    /** The keys are loaded states, which Hibernate replaces at each write and refresh. */
    private final transient Map<Object[], Write> writes = new WeakHashMap<>();

    private final transient Set<EntityEntry> computed = Collections.newSetFromMap(new WeakHashMap<>());

    /** Hibernate keeps no loaded state for these. */
    private final transient Map<EntityEntry, Object[]> readOnly = new WeakHashMap<>();

    /** A query uses one event for all its rows. */
    private transient WeakReference<@Nullable PostLoadEvent> latestEvent = new WeakReference<>(null);

    private transient Predicate<EntityPersister> copiesRows = _ -> true;

    private Origins(SessionImplementor session) {
        this.session = session;
        this.places = new Places(session);
        this.collections = new WholeCollections(session);
    }

    @SuppressWarnings("ReferenceEquality")
    static Origins of(SessionImplementor session) {
        WeakReference<Origins> latest = LATEST.get();
        Origins origins = latest == null ? null : latest.get();
        if (origins != null && origins.session == session) {
            return origins;
        }
        // A deserialized one has no session.
        if (session.getProperties().get(KEY) instanceof Origins known && known.session == session) {
            origins = known;
        } else {
            origins = new Origins(session);
            if (!session.isClosed()) { // with JTA, the flush follows the close
                session.setProperty(KEY, origins);
            }
        }
        LATEST.set(new WeakReference<>(origins));
        return origins;
    }

    @SuppressWarnings("ReferenceEquality")
    void loaded(PostLoadEvent event) {
        collections.rowsAreLoaded();
        if (latestEvent.get() != event) {
            latestEvent = new WeakReference<>(event);
            copiesRows = RunningQuery.of(session).copiesRows();
        }
        PersistenceContext context = session.getPersistenceContextInternal();
        boolean isCopy = copiesRows.test(event.getPersister());
        if (isCopy && context.getNumberOfManagedEntities() > Selection.MOST_ENTITIES) {
            return;
        }
        EntityEntry entry = context.getEntry(event.getEntity());
        if (entry == null || !event.getPersister().isMutable()) {
            return;
        }
        if (!isCopy) {
            computed.add(entry);
        } else if (entry.getLoadedState() == null && readOnly.size() < Selection.MOST_ENTITIES) {
            Object[] state = event.getPersister().getValues(event.getEntity());
            Type[] types = event.getPersister().getPropertyTypes();
            for (int i = 0; i < state.length; i++) { // a copy of a mutable value would cost too much
                state[i] = types[i].isMutable() ? LazyPropertyInitializer.UNFETCHED_PROPERTY : state[i];
            }
            readOnly.put(entry, state);
        }
    }

    void inserting(Object[] state) {
        writes.put(state, Write.OWN_INSERT);
        collections.created(state);
    }

    void updating(Object[] state) {
        writes.put(state, Write.OWN_UPDATE);
    }

    void changedByAnother(EntityEntry entry) {
        writes.put(loadedStateOf(entry), Write.BY_ANOTHER);
    }

    Write lastWriteOf(@Nullable EntityEntry entry) {
        Object[] state = entry == null ? null : loadedStateOf(entry);
        return state == null ? Write.NONE : writes.getOrDefault(state, Write.NONE);
    }

    /** Returns {@code null} for a read-only entity whose changes in memory cannot be recognized. */
    Object @Nullable [] loadedStateOf(EntityEntry entry) {
        return entry.getLoadedState() == null ? readOnly.get(entry) : entry.getLoadedState();
    }

    boolean mayBeComputed(EntityEntry entry) {
        return computed.contains(entry);
    }
}
