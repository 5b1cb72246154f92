package io.distributedlock.internal.jpa;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.hibernate.engine.spi.SessionImplementor;
import org.hibernate.event.spi.PostLoadEvent;
import org.hibernate.internal.util.collections.Stack;
import org.hibernate.persister.entity.EntityPersister;
import org.hibernate.query.CommonQueryContract;
import org.hibernate.query.NativeQuery;
import org.hibernate.query.spi.DomainQueryExecutionContext;
import org.hibernate.sql.exec.spi.ExecutionContext;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesSourceProcessingState;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * The statement whose rows a session is reading. No event names it, so this class, and no other, reads private fields
 * of Hibernate. It finds them by their types. If one is missing, it knows less, and does not throw.
 *
 * @param state Hibernate's state of the statement; {@code null} if there is none
 * @param isVisible false if this version of Hibernate hides its statements
 */
record RunningQuery(@Nullable Object state, boolean isVisible) {

    /** For each class, its first field of each type that was asked for. */
    private static final ClassValue<Map<Class<?>, Optional<Field>>> FIELDS = new ClassValue<>() {
        @Override
        protected Map<Class<?>, Optional<Field>> computeValue(Class<?> owner) {
            return new ConcurrentHashMap<>();
        }
    };

    static RunningQuery of(SessionImplementor session) {
        try {
            Stack<?> loads = fieldOf(session.getPersistenceContextInternal().getLoadContexts(), Stack.class);
            return new RunningQuery(loads == null ? null : loads.getCurrent(), loads != null);
        } catch (LinkageError _) {
            return new RunningQuery(null, false);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    boolean fires(PostLoadEvent event) {
        return state instanceof JdbcValuesSourceProcessingState running && running.getPostLoadEvent() == event;
    }

    /** Returns a view that grows with each collection that the statement fills; {@code null} before the first. */
    @Nullable
    Collection<?> loadingCollections() {
        Map<?, ?> byKey = state == null ? null : fieldOf(state, Map.class);
        return byKey == null ? null : byKey.values();
    }

    /** Tells which types of entities get the plain columns of their table. The result does not keep the query. */
    Predicate<EntityPersister> copiesRows() {
        if (state == null) { // the second-level cache, or else a stored procedure
            return isVisible ? EntityPersister::canReadFromCache : _ -> true;
        }
        Object source = source(state);
        if (source instanceof NativeQuery<?> query) {
            String table = Tables.selectedBy(query.getQueryString());
            return type ->
                    Tables.unquoted(type.getMappedTableDetails().getTableName()).equalsIgnoreCase(table);
        }
        return _ -> true;
    }

    /** Tells by their attributes' names which of the fetched collections get all their elements. */
    Predicate<String> fetchesWhole() {
        Object source = state == null ? this : source(state);
        String type = source.getClass().getName();
        if (type.startsWith("org.hibernate.loader.") || type.startsWith("org.hibernate.sql.exec.internal.")) {
            return _ -> true; // a load by key
        }
        try {
            return FetchConditions.leaveWhole(source);
        } catch (RuntimeException | LinkageError _) { // another version has another syntax tree
            return _ -> false;
        }
    }

    /** Returns the application's query, or else the innermost context of the statement. */
    private static Object source(Object state) {
        Object inner = state;
        try {
            Object wrapped = ((JdbcValuesSourceProcessingState) state).getExecutionContext();
            while (wrapped != null) {
                inner = wrapped;
                wrapped = inner instanceof CommonQueryContract ? null : wrappedBy(inner);
            }
            return inner;
        } catch (ClassCastException | LinkageError _) {
            return state;
        }
    }

    private static @Nullable Object wrappedBy(Object context) {
        Object query = fieldOf(context, DomainQueryExecutionContext.class);
        return query == null ? fieldOf(context, ExecutionContext.class) : query;
    }

    private static <T> @Nullable T fieldOf(Object owner, Class<T> type) {
        Map<Class<?>, Optional<Field>> known = FIELDS.get(owner.getClass());
        Optional<Field> field = known.get(type);
        if (field == null) {
            List<Field> found = new ArrayList<>();
            ReflectionUtils.doWithFields(owner.getClass(), found::add, each -> type.isAssignableFrom(each.getType()));
            field = found.stream().findFirst().filter(Field::trySetAccessible);
            known.put(type, field);
        }
        return field.isEmpty() ? null : type.cast(ReflectionUtils.getField(field.get(), owner));
    }
}
