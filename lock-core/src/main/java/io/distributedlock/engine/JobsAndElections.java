package io.distributedlock.engine;

import io.distributedlock.Printable;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The name templates of scheduled jobs and leader elections, whose locks are held and waited for at length by design. */
final class JobsAndElections {

    /** Bounded, because an application may create an election for each tenant or partition. */
    private static final int MAX_TEMPLATES = 100_000;

    private final Set<String> templates = ConcurrentHashMap.newKeySet();

    void add(String template) {
        if (templates.size() < MAX_TEMPLATES) {
            templates.add(Printable.of(template));
        }
    }

    boolean contains(@Nullable String template) {
        return template != null && templates.contains(template);
    }
}
