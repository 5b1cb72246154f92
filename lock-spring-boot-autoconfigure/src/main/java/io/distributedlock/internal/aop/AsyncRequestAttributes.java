package io.distributedlock.internal.aop;

import jakarta.servlet.AsyncEvent;
import jakarta.servlet.AsyncListener;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.ServletRequestAttributes;

/**
 * The request and session scopes of a servlet request, for locked methods on other threads. Spring deactivates its own
 * attributes when the dispatch ends, which may be before such a method has its lock.
 *
 * <p>These attributes use the request until it is complete, including its asynchronous part. The container may then
 * reuse the request object, so they continue with a copy.
 */
final class AsyncRequestAttributes extends ServletRequestAttributes {

    private static final String KEY = AsyncRequestAttributes.class.getName();

    /** The destruction callbacks of the request-scoped beans created through these attributes, by bean name. */
    private final Map<String, Runnable> destructionCallbacks = new LinkedHashMap<>();

    /** A copy of the request's attributes; {@code null} until the request is complete. */
    private @Nullable Map<String, Object> copy;

    private int runningTasks;

    private AsyncRequestAttributes(ServletRequestAttributes dispatch) {
        super(dispatch.getRequest(), dispatch.getResponse());
    }

    /** Returns attributes for other threads. All calls of one request share them. */
    static @Nullable RequestAttributes of(@Nullable RequestAttributes current) {
        // Subclasses, such as snapshots, may never report the end of the dispatch.
        if (current == null || current.getClass() != ServletRequestAttributes.class) {
            return current;
        }
        try {
            if (current.getAttribute(KEY, SCOPE_REQUEST) instanceof AsyncRequestAttributes shared
                    && !shared.isDetached()) {
                return shared;
            }
            AsyncRequestAttributes created = new AsyncRequestAttributes((ServletRequestAttributes) current);
            current.registerDestructionCallback(KEY, created::dispatchEnded, SCOPE_REQUEST);
            current.setAttribute(KEY, created, SCOPE_REQUEST);
            return created;
        } catch (IllegalStateException _) { // dispatch has ended
            return current;
        }
    }

    /** Runs a task, and keeps the beans of these attributes alive until it ends. */
    static void use(@Nullable RequestAttributes attributes, Runnable task) {
        if (!(attributes instanceof AsyncRequestAttributes async)) {
            task.run();
            return;
        }
        try {
            async.countTasks(1);
            task.run();
        } finally {
            async.countTasks(-1);
            async.destroyUnusedBeans();
        }
    }

    /** A session store must see changed beans before the next task completes the response. */
    private synchronized void countTasks(int change) {
        runningTasks += change;
        if (copy == null) {
            updateAccessedSessionAttributes();
        }
    }

    private void dispatchEnded() {
        if (getRequest().isAsyncStarted()) {
            getRequest().getAsyncContext().addListener(new Completion());
        } else {
            detach();
        }
    }

    private void detach() {
        synchronized (this) {
            if (copy != null) {
                return;
            }
            Map<String, Object> attributes = new HashMap<>();
            for (String name : Collections.list(getRequest().getAttributeNames())) {
                attributes.put(name, getRequest().getAttribute(name));
            }
            copy = attributes;
            getSession(false); // the superclass remembers it
            requestCompleted();
        }
        destroyUnusedBeans();
    }

    private synchronized boolean isDetached() {
        return copy != null;
    }

    private void destroyUnusedBeans() {
        List<Runnable> callbacks;
        synchronized (this) {
            if (copy == null || runningTasks > 0) {
                return;
            }
            callbacks = List.copyOf(destructionCallbacks.values());
            destructionCallbacks.clear();
        }
        callbacks.forEach(Runnable::run);
    }

    @Override
    public synchronized @Nullable Object getAttribute(String name, int scope) {
        return scope == SCOPE_REQUEST && copy != null ? copy.get(name) : super.getAttribute(name, scope);
    }

    @Override
    public synchronized String[] getAttributeNames(int scope) {
        return scope == SCOPE_REQUEST && copy != null
                ? copy.keySet().toArray(String[]::new)
                : super.getAttributeNames(scope);
    }

    @Override
    public synchronized void setAttribute(String name, Object value, int scope) {
        if (scope == SCOPE_REQUEST && copy != null) {
            copy.put(name, value);
        } else {
            super.setAttribute(name, value, scope);
        }
    }

    @Override
    public synchronized void removeAttribute(String name, int scope) {
        if (scope == SCOPE_REQUEST) {
            destructionCallbacks.remove(name);
            if (copy != null) {
                copy.remove(name);
            }
        }
        super.removeAttribute(name, scope);
    }

    @Override
    public synchronized void registerDestructionCallback(String name, Runnable callback, int scope) {
        if (scope == SCOPE_REQUEST) {
            destructionCallbacks.put(name, callback);
        } else {
            super.registerDestructionCallback(name, callback, scope);
        }
    }

    /** The container also reports completion after a timeout or an error. */
    private final class Completion implements AsyncListener {

        @Override
        public void onComplete(AsyncEvent event) {
            detach();
        }

        /** A new asynchronous cycle drops the listeners of the previous one. */
        @Override
        public void onStartAsync(AsyncEvent event) {
            event.getAsyncContext().addListener(this);
        }

        @Override
        public void onTimeout(AsyncEvent event) {}

        @Override
        public void onError(AsyncEvent event) {}
    }
}
