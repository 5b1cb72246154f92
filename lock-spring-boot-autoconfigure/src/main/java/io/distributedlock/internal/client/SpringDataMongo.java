package io.distributedlock.internal.client;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aot.hint.ExecutableMode;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Reads the client and the database of Spring Data MongoDB's templates and factories. Versions 4 and 5 have no accessor
 * for the client in common, so this reads the fields, which are the same in both.
 */
public enum SpringDataMongo {
    BLOCKING("MongoTemplate", "MongoDatabaseFactory", "SimpleMongoClientDatabaseFactory", "mongoClient"),
    REACTIVE("ReactiveMongoTemplate", "ReactiveMongoDatabaseFactory", "SimpleReactiveMongoDatabaseFactory", "mongo");

    private static final String PACKAGE = "org.springframework.data.mongodb.";
    private static final String FACTORY_GETTER = "getMongoDatabaseFactory";
    private static final String DATABASE_FIELD = "databaseName";

    private final String template;
    private final String factory;
    private final String simpleFactory;
    private final String clientField;

    SpringDataMongo(String template, String factory, String simpleFactory, String clientField) {
        this.template = PACKAGE + "core." + template;
        this.factory = PACKAGE + factory;
        this.simpleFactory = PACKAGE + "core." + simpleFactory;
        this.clientField = clientField;
    }

    /**
     * Where a template or a factory keeps its documents.
     *
     * @param client the blocking or reactive client
     * @param fixed {@code false} for a subclass, which may choose another client or database for each call
     */
    public record Connection(Object client, String database, boolean fixed) {}

    /** Returns the types of the factory and of the template, in this order; none if a library is missing. */
    public List<Class<?>> types(@Nullable ClassLoader loader) {
        boolean hasDriver =
                this == BLOCKING || ClassUtils.isPresent("com.mongodb.reactivestreams.client.MongoClient", loader);
        return hasDriver && ClassUtils.isPresent(factory, loader)
                ? List.of(ClassUtils.resolveClassName(factory, loader), ClassUtils.resolveClassName(template, loader))
                : List.of();
    }

    /** Empty for a mock, and for a factory that does not extend Spring Data's. Calls no method of the factory. */
    public Optional<Connection> read(Object templateOrFactory) {
        Object bean = unwrap(templateOrFactory);
        Method getter = ReflectionUtils.findMethod(bean.getClass(), FACTORY_GETTER);
        if (getter != null) {
            ReflectionUtils.makeAccessible(getter);
            return Optional.ofNullable(ReflectionUtils.invokeMethod(getter, bean))
                    .flatMap(this::read);
        }
        Class<?> type = bean.getClass();
        boolean known = Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .anyMatch(each -> each.getName().equals(simpleFactory));
        Object client = known ? field(bean, clientField) : null;
        return client != null && field(bean, DATABASE_FIELD) instanceof String database
                ? Optional.of(new Connection(client, database, type.getName().equals(simpleFactory)))
                : Optional.empty();
    }

    private static Object unwrap(Object bean) {
        Object target = AopProxyUtils.getSingletonTarget(bean);
        return target == null ? bean : unwrap(target);
    }

    private static @Nullable Object field(Object bean, String name) {
        Field field = ReflectionUtils.findField(bean.getClass(), name);
        if (field == null) {
            return null;
        }
        ReflectionUtils.makeAccessible(field);
        return ReflectionUtils.getField(field, bean);
    }

    /** The reflection hints that {@link #read} needs in a native image. */
    public static final class Hints implements RuntimeHintsRegistrar {

        @Override
        public void registerHints(RuntimeHints hints, @Nullable ClassLoader loader) {
            for (SpringDataMongo kind : values()) {
                if (!kind.types(loader).isEmpty()) {
                    kind.register(hints, loader);
                }
            }
        }
    }

    private void register(RuntimeHints hints, @Nullable ClassLoader loader) {
        Class<?> simple = ClassUtils.resolveClassName(simpleFactory, loader);
        Stream.of(clientField, DATABASE_FIELD)
                .flatMap(name -> Stream.ofNullable(ReflectionUtils.findField(simple, name)))
                .forEach(hints.reflection()::registerField);
        hints.reflection()
                .registerType(ClassUtils.resolveClassName(factory, loader))
                .registerMethod(
                        ClassUtils.getMethod(ClassUtils.resolveClassName(template, loader), FACTORY_GETTER),
                        ExecutableMode.INVOKE);
    }
}
