package io.distributedlock.internal.jpa;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Predicate;
import org.hibernate.SessionEventListener;
import org.hibernate.bytecode.enhance.spi.LazyPropertyInitializer;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.event.spi.PreLoadEvent;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Where the values of a session come from, because only a copy of a table's row may be updated from that row. Its
 * session keeps it, as a listener. It keeps few entities alive after the session has been cleared.
 */
@SuppressWarnings({"serial", "UndefinedEquals"}) // a session's listeners are transient; arrays count by identity
final class Origins implements SessionEventListener {

    /** No property of the session, since Hibernate 7 copies all of those whenever they are read. */
    private static final Map<SessionImplementor, WeakReference<Origins>> OF_SESSION =
            Collections.synchronizedMap(new WeakHashMap<>());

    /** By thread ID. Saves that lookup for each row, and is faster than a thread-local. A race only causes a miss. */
    @SuppressWarnings("unchecked")
    private static final @Nullable WeakReference<Origins>[] LATEST =
            (WeakReference<Origins>[]) new WeakReference<?>[1024];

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

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record FirstState(EntityPersister type, Object id, Object[] state) {}

    final Places places;
    final WholeCollections collections;
    private final SessionImplementor session;

    /** The keys are loaded states, which Hibernate replaces at each write and refresh. */
    private final Map<Object[], Write> writes = new WeakHashMap<>();

    private final Set<EntityEntry> computed = Collections.newSetFromMap(new WeakHashMap<>());

    /** The loaded states of the entities that this session has inserted, also after an update. */
    private final Set<Object[]> created = Collections.newSetFromMap(new WeakHashMap<>());

    /** The first states that were loaded. Hibernate keeps none for a read-only entity. */
    private final List<FirstState> firstStates = new ArrayList<>(Selection.MOST_ENTITIES);

    // A statement uses one event of each kind for all its rows, and so is looked up once.
    private @Nullable PreLoadEvent loadingEvent;
    private @Nullable RunningQuery loading;
    private boolean hasSeenCollections;
    private WeakReference<@Nullable PostLoadEvent> loadedEvent = new WeakReference<>(null);
    private Predicate<EntityPersister> copiesRows = _ -> true;

    private Origins(SessionImplementor session, boolean isOfThread) {
        this.session = session;

        this.places = new Places(session, isOfThread);
        this.collections = new WholeCollections(session);
        if (session.isOpen()) { // with JTA, the flush follows the close
            session.addEventListeners(this, places);
        }
    }

    static Origins of(SessionImplementor session) {
        return of(session, false);
    }

    @SuppressWarnings("ReferenceEquality")
    static Origins of(SessionImplementor session, boolean isOfThread) {
        int slot = (int) (Thread.currentThread().threadId() % LATEST.length);
        WeakReference<Origins> latest = LATEST[slot];
        Origins origins = latest == null ? null : latest.get();
        if (origins != null && origins.session == session) {
            return origins;
        }
        latest = OF_SESSION.get(session);
        origins = latest == null ? null : latest.get();
        if (origins == null) {
            origins = new Origins(session, isOfThread);
            latest = new WeakReference<>(origins);
            OF_SESSION.put(session, latest);
        }
        LATEST[slot] = latest;
        return origins;
    }

    @SuppressWarnings("ReferenceEquality")
    void loading(PreLoadEvent event) {
        if (loadingEvent != event || loading == null) {
            loadingEvent = event;
            loading = RunningQuery.of(session);
            hasSeenCollections = false;
        }
        hasSeenCollections = hasSeenCollections || collections.rowIsLoading(loading);
        if (session.getPersistenceContextInternal().getNumberOfManagedEntities() == 0) {
            firstStates.clear();
        }
        if (firstStates.size() < Selection.MOST_ENTITIES) {
            firstStates.add(new FirstState(event.getPersister(), event.getId(), event.getState()));
        }
    }

    @SuppressWarnings("ReferenceEquality")
    void loaded(PostLoadEvent event) {
        if (loading != null || loadedEvent.get() != event) {
            RunningQuery query = loading != null && loading.fires(event) ? loading : RunningQuery.of(session);
            loadingEvent = null;
            loading = null;
            loadedEvent = new WeakReference<>(event);
            collections.rowsAreLoaded(query);
            copiesRows = query.copiesRows();
        }
        if (!copiesRows.test(event.getPersister())) {
            computed.add(session.getPersistenceContextInternal().getEntry(event.getEntity()));
        }
    }

    void inserting(Object[] state) {
        writes.put(state, Write.OWN_INSERT);
        created.add(state);
    }

    void updating(Object @Nullable [] old, Object[] state) {
        writes.put(state, Write.OWN_UPDATE);
        if (created.remove(old)) {
            created.add(state);
        }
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
        if (entry.getLoadedState() != null) {
            return entry.getLoadedState();
        }
        Object[] state = firstStates.reversed().stream()
                .filter(first -> first.type.equals(entry.getPersister()) && first.id.equals(entry.getId()))
                .map(FirstState::state)
                .findFirst()
                .orElse(null);
        Type[] types = entry.getPersister().getPropertyTypes();
        for (int i = 0; state != null && i < state.length; i++) { // the entity shares its mutable values
            state[i] = types[i].isMutable() ? LazyPropertyInitializer.UNFETCHED_PROPERTY : state[i];
        }
        return state;
    }

    boolean hasCreated(EntityEntry entry) {
        return created.contains(entry.getLoadedState());
    }

    boolean mayBeComputed(EntityEntry entry) {
        return computed.contains(entry);
    }
}
