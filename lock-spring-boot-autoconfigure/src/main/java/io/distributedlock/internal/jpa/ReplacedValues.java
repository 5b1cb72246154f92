package io.distributedlock.internal.jpa;

import io.distributedlock.internal.jpa.Selection.Loaded;
import jakarta.persistence.OptimisticLockException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.hibernate.SessionEventListener;
import org.hibernate.collection.spi.PersistentCollection;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.persister.collection.CollectionPersister;
import org.hibernate.type.Type;
import org.jspecify.annotations.Nullable;

/**
 * Fails a flush if the application has modified a value that {@link EntityUpdate} had taken out of its entity, as
 * through a variable from before the lock. Hibernate would not store that change.
 */
@SuppressWarnings("serial") // as the listeners of a session, which are transient
final class ReplacedValues implements SessionEventListener {

    private record Replaced(Object entity, String attribute, BooleanSupplier isModified) {}

    private final SessionImplementor session;
    private final List<Replaced> replaced = new ArrayList<>();

    ReplacedValues(SessionImplementor session) {
        this.session = session;
    }

    void watch(Loaded owner, String attribute, Type type, @Nullable Object value) {
        if (value != null && type.isMutable() && !type.isAssociationType()) {
            Object before = type.deepCopy(value, session.getFactory());
            add(new Replaced(
                    owner.entity(),
                    owner.entry().getEntityName() + "." + attribute,
                    () -> !new Values(session).areSame(type, before, value)));
        }
    }

    void watch(Object owner, PersistentCollection<?> collection, CollectionPersister type) {
        Values values = new Values(session);
        List<Values.Element> before = values.elementsOf(type, collection);
        add(new Replaced(
                owner,
                type.getRole(),
                () -> !values.areSame(type, before, values.elementsOf(type, collection), false)));
    }

    private void add(Replaced value) {
        if (replaced.isEmpty()) {
            session.addEventListeners(this);
        }
        replaced.add(value);
    }

    @Override
    public void flushStart() {
        for (Replaced value : replaced) {
            if (session.getPersistenceContext().isEntryFor(value.entity())
                    && value.isModified().getAsBoolean()) {
                throw new OptimisticLockException(("An outdated value of %s was modified. It was taken from its entity"
                                + " before a lock, and had changed in the database."
                                + " Get it from the entity under the lock")
                        .formatted(value.attribute()));
            }
        }
    }
}
