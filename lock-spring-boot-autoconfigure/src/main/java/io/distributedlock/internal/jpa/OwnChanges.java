package io.distributedlock.internal.jpa;

import io.distributedlock.internal.jpa.Origins.Write;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.hibernate.Hibernate;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.EntityEntry;
import org.hibernate.engine.spi.EntityKey;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.metamodel.mapping.EntityValuedModelPart;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the differences between an association and the database that the application has made. It may have saved
 * one side of an association, and be about to change the other under the lock.
 */
record OwnChanges(SessionImplementor session, Origins origins) {

    /**
     * The elements that are in only the collection, or only the database.
     *
     * @param own those for which the application is the cause, with the element if the collection has it
     */
    record Difference(Map<EntityKey, @Nullable Object> own, boolean hasOthers) {}

    Difference between(CollectionPersister type, PersistentCollection<?> collection, PersistentCollection<?> stored) {
        EntityPersister elements = elementTypeOf(type);
        Map<EntityKey, Object> listed = byKey(elements, elementsOf(collection));
        Set<EntityKey> inTable = byKey(elements, elementsOf(stored)).keySet();
        Set<EntityKey> atFirst =
                byKey(elements, origins.collections.firstElementsOf(collection)).keySet();
        Set<EntityKey> differing = new HashSet<>(inTable);
        differing.addAll(listed.keySet());
        differing.removeIf(key -> listed.containsKey(key) && inTable.contains(key));

        boolean isOnlyInMemory = type.isInverse() && type.isOneToMany();
        Map<EntityKey, @Nullable Object> own = new HashMap<>();
        for (EntityKey key : differing) {
            Object element = listed.get(key);
            EntityEntry entry = entryOf(key, element);
            Write write = origins.lastWriteOf(entry);
            boolean isOwn = (element != null && !session.contains(element))
                    || (isOnlyInMemory
                            && (write != Write.NONE
                                    || (element == null
                                            ? entry != null && atFirst.contains(key)
                                            : !atFirst.contains(key))));
            if (isOwn && write != Write.BY_ANOTHER) {
                own.put(key, element);
            }
        }
        return new Difference(own, differing.size() > own.size());
    }

    /** Makes a collection that was just loaded differ from the database as its predecessor did. */
    @SuppressWarnings("unchecked")
    void repeat(Map<EntityKey, @Nullable Object> own, CollectionPersister type, PersistentCollection<?> fresh) {
        if (!own.isEmpty()) {
            Collection<Object> all = (Collection<Object>) fresh;
            all.removeIf(element -> own.containsKey(keyOf(elementTypeOf(type), element)));
            own.values().stream().filter(element -> element != null).forEach(all::add);
            fresh.clearDirty();
            session.getPersistenceContext().getCollectionEntry(fresh).postInitialize(fresh, session); // no orphans
        }
    }

    /** Whether the application has saved or deleted a target of an inverse one-to-one. */
    boolean explainsReference(EntityPersister type, @Nullable Object current, @Nullable Object stored) {
        EntityEntry listed = current == null ? null : entryOf(keyOf(type, current), current);
        EntityEntry inTable = stored == null ? null : entryOf(keyOf(type, stored), null);
        return (current != null && !session.contains(current))
                || (listed != null && !listed.isExistsInDatabase())
                || origins.lastWriteOf(listed).isOwn()
                || origins.lastWriteOf(inTable).isOwn();
    }

    /** The session no longer finds an entity whose row another has deleted by its key. */
    private @Nullable EntityEntry entryOf(@Nullable EntityKey key, @Nullable Object known) {
        Object entity = known != null && Hibernate.isInitialized(known)
                ? Hibernate.unproxy(known)
                : key == null ? null : session.getPersistenceContext().getEntity(key);
        return entity == null ? null : session.getPersistenceContext().getEntry(entity);
    }

    private static EntityPersister elementTypeOf(CollectionPersister type) {
        EntityValuedModelPart element =
                (EntityValuedModelPart) type.getAttributeMapping().getElementDescriptor();
        return element.getEntityMappingType().getEntityPersister();
    }

    private static Collection<?> elementsOf(PersistentCollection<?> collection) {
        return collection instanceof Map<?, ?> map ? map.values() : (Collection<?>) collection;
    }

    private Map<EntityKey, Object> byKey(EntityPersister type, Collection<?> entities) {
        Map<EntityKey, Object> byKey = new HashMap<>();
        for (Object entity : entities) {
            EntityKey key = entity == null ? null : keyOf(type, entity);
            if (key != null) {
                byKey.put(key, entity);
            }
        }
        return byKey;
    }

    private @Nullable EntityKey keyOf(EntityPersister type, Object entity) {
        Object id = session.getFactory().getPersistenceUnitUtil().getIdentifier(entity);
        return id == null ? null : session.generateEntityKey(id, type);
    }
}
