package io.distributedlock.autoconfigure;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/**
 * A set of beans that is read without locking. References are weak, so that prototypes and scoped beans do not leak.
 */
final class WeakBeans<T> {

    private final List<WeakReference<T>> beans = new CopyOnWriteArrayList<>();

    synchronized void add(T bean) {
        beans.removeIf(known -> known.refersTo(null));
        if (beans.stream().noneMatch(known -> known.refersTo(bean))) {
            beans.add(new WeakReference<>(bean));
        }
    }

    Stream<T> stream() {
        return beans.stream().map(WeakReference::get).filter(Objects::nonNull);
    }
}
