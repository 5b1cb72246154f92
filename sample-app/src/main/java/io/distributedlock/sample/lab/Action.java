package io.distributedlock.sample.lab;

import java.util.Arrays;
import java.util.Locale;
import org.springframework.http.HttpStatus;
import org.springframework.web.server.ResponseStatusException;

/** What a visitor can do to an instance. All but {@link #STOP} end some time after its lease has expired. */
enum Action {

    /** Pauses the process. */
    STALL,

    /** Kills the process, and starts a new one. */
    CRASH,

    /** Partitions the instance from the lock store. */
    CUT,

    /** Shuts the instance down gracefully, without a restart. */
    STOP;

    /**
     * Finds an action by its name in the request path.
     *
     * @throws ResponseStatusException if there is no such action
     */
    static Action of(String name) {
        return Arrays.stream(values())
                .filter(action -> action.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> new ResponseStatusException(
                        HttpStatus.NOT_FOUND,
                        "There is no action '%s', only %s".formatted(name, Arrays.toString(values()))));
    }

    /** {@return the name in the request path} */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
