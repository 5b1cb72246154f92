package io.distributedlock.internal.jpa;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.CollectionEntry;
import org.hibernate.engine.spi.CollectionKey;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.LoadQueryInfluencers;
import org.hibernate.engine.spi.PersistenceContext;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.engine.spi.SubselectFetch;
import org.hibernate.event.spi.InitializeCollectionEvent;
import org.hibernate.internal.FilterImpl;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.sql.results.graph.collection.LoadingCollectionEntry;
import org.jspecify.annotations.Nullable;

/**
 * The collections of a session that were seen to get all their elements. Any other may be a query's filtered result,
 * which must not be completed: the application may refund or delete all that it contains.
 */
final class WholeCollections {

    /** @param snapshot Hibernate's copy of the first elements, which it replaces at a flush and never modifies */
    private record Load(@Nullable Object snapshot, Map<String, Object> filters) {}

    private final SessionImplementor session;
    private final PersistenceContext context;
    private final Map<CollectionEntry, Load> whole = new WeakHashMap<>();

    /** The collections that each running statement, or each running lazy load, may fill. Loads can be nested. */
    private final IdentityHashMap<@Nullable Object, Collection<?>> running = new IdentityHashMap<>(2);

    WholeCollections(SessionImplementor session) {
        this.session = session;
        this.context = session.getPersistenceContextInternal();
    }

    /** @return whether the statement has begun to fill collections */
    boolean rowIsLoading(RunningQuery query) {
        Collection<?> loading = context.getCollectionEntriesSize() == 0 ? null : query.loadingCollections();
        if (loading != null) {
            running.put(query.state(), loading);
        }
        return loading != null;
    }

    void rowsAreLoaded(RunningQuery query) {
        Collection<?> loaded = running.isEmpty() ? null : running.remove(query.state());
        if (loaded != null) {
            Predicate<String> isWhole = query.fetchesWhole();
            for (Object each : loaded) {
                if (each instanceof LoadingCollectionEntry entry
                        && isWhole.test(entry.getCollectionDescriptor()
                                .getAttributeMapping()
                                .getAttributeName())) {
                    add(entry.getCollectionInstance());
                }
            }
        }
    }

    /** No event names the other collections of a batch or subselect, so Hibernate is asked for them beforehand. */
    void initializing(InitializeCollectionEvent event) {
        CollectionEntry entry = context.getCollectionEntry(event.getCollection());
        CollectionPersister type = entry == null ? null : entry.getLoadedPersister();
        Object key = entry == null ? null : entry.getLoadedKey();
        if (type != null && key != null) {
            List<PersistentCollection<?>> empty = new ArrayList<>(List.of(event.getCollection()));
            keysLoadedWith(type, key)
                    .forEach(other -> empty.add(context.getCollection(new CollectionKey(type, other))));
            empty.removeIf(collection -> collection == null || collection.wasInitialized());
            running.put(event, empty);
        }
    }

    private List<Object> keysLoadedWith(CollectionPersister type, Object key) {
        if (type.hasCache()) {
            return List.of(); // asking would cost a request to the cache for each key
        }
        LoadQueryInfluencers settings = session.getLoadQueryInfluencers();
        SubselectFetch subselect = settings.effectiveSubselectFetchEnabled(type)
                ? context.getBatchFetchQueue()
                        .getSubselect(session.generateEntityKey(key, type.getOwnerEntityPersister()))
                : null;
        if (subselect != null) {
            return subselect.getResultingEntityKeys().stream()
                    .map(EntityKey::getIdentifier)
                    .toList();
        }
        int size = settings.effectiveBatchSize(type);
        return size <= 1
                ? List.of()
                : Arrays.stream(context.getBatchFetchQueue().getCollectionBatch(type, key, size))
                        .filter(Objects::nonNull)
                        .toList();
    }

    void initialized(InitializeCollectionEvent event) {
        Objects.requireNonNullElse(running.remove(event), List.of()).forEach(this::add);
    }

    private void add(@Nullable Object value) {
        CollectionEntry entry = value instanceof PersistentCollection<?> collection && collection.wasInitialized()
                ? context.getCollectionEntry(collection)
                : null;
        if (entry != null) {
            whole.put(entry, new Load(entry.getSnapshot(), filtersOf(entry.getLoadedPersister())));
        }
    }

    private Map<String, Object> filtersOf(@Nullable CollectionPersister type) {
        LoadQueryInfluencers settings = session.getLoadQueryInfluencers();
        if (type == null || !settings.hasEnabledFilters() || !type.isAffectedByEnabledFilters(settings)) {
            return Map.of();
        }
        return settings.getEnabledFilterNames().stream()
                .collect(Collectors.toUnmodifiableMap(
                        name -> name,
                        name -> new HashMap<>(((FilterImpl) session.getEnabledFilter(name)).getParameters())));
    }

    /** Whether a load by its owner's key would return what the collection has got, unless a row has changed. */
    boolean contains(PersistentCollection<?> collection, CollectionPersister type, boolean hasNewOwner) {
        Load load = whole.get(context.getCollectionEntry(collection));
        if (load == null) { // the application has assigned it, and a flush has written each of its elements
            return collection.isDirectlyAccessible() && (hasNewOwner || !type.isInverse());
        }
        return load.filters().equals(filtersOf(type));
    }

    /** Returns the elements of a collection before the application changed it. */
    Collection<?> firstElementsOf(PersistentCollection<?> collection) {
        Load load = whole.get(context.getCollectionEntry(collection));
        return switch (load == null ? null : load.snapshot()) {
            case Map<?, ?> map -> map.values();
            case Collection<?> list -> list;
            case null, default -> List.of();
        };
    }
}
