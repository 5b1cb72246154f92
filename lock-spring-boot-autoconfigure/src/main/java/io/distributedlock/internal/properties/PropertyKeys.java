package io.distributedlock.internal.properties;

import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DataObjectPropertyName;

/** The library's property keys and their types. Derived from the records that bind them, so no check misses a key. */
public final class PropertyKeys {

    private final Map<String, Class<?>> types = new LinkedHashMap<>();

    /** @param records annotated with {@link ConfigurationProperties} */
    public PropertyKeys(Class<?>... records) {
        for (Class<?> type : records) {
            ConfigurationProperties prefix = Objects.requireNonNull(type.getAnnotation(ConfigurationProperties.class));
            add(prefix.value(), type);
        }
    }

    private void add(String key, Class<?> type) {
        types.put(key, type);
        if (type.isRecord()) {
            for (RecordComponent component : type.getRecordComponents()) {
                add(key + "." + DataObjectPropertyName.toDashedForm(component.getName()), component.getType());
            }
        }
    }

    /** Visits the keys in declaration order. A group such as {@code lock.redis} has a record as its type. */
    void forEach(BiConsumer<String, Class<?>> action) {
        types.forEach(action);
    }
}
