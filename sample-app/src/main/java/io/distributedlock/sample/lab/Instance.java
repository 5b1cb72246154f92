package io.distributedlock.sample.lab;

import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A row on the page, and its process while that is running. */
final class Instance {

    enum State {
        STARTING,
        UP,
        STALLED,
        CRASHED,
        CUT,
        LEAVING,
        GONE;

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    final String id;
    private final EventStream events;
    private State state = State.STARTING;

    private @Nullable InstanceProcess process;

    Instance(String id, EventStream events) {
        this.id = id;
        this.events = events;
    }

    boolean isUp() {
        return state == State.UP;
    }

    boolean isLeaving() {
        return state == State.LEAVING || state == State.GONE;
    }

    /** Changes the state. After {@code LEAVING}, the only possible state is {@code GONE}. */
    void become(State next) {
        if (!isLeaving() || next == State.GONE) {
            state = next;
            events.publish(LabEvent.of(id, next.toString()));
        }
    }

    void start(List<String> arguments, Consumer<List<String>> reports, Runnable end) {
        process = InstanceProcess.start(arguments, reports, end);
    }

    void send(List<String> command) {
        if (process != null) {
            process.send(command);
        }
    }

    /**
     * Injects a fault into a running process.
     *
     * @return a task that ends the fault, unless the process has exited meanwhile
     */
    Runnable injectFault(Action action) {
        InstanceProcess target = process;
        if (target == null || !isUp()) {
            return () -> {};
        }
        return switch (action) {
            case STALL -> {
                target.pause();
                become(State.STALLED);
                yield () -> recover(target, target::resume);
            }
            case CUT -> {
                target.send(List.of("cut", "true"));
                become(State.CUT);
                yield () -> recover(target, () -> target.send(List.of("cut", "false")));
            }
            default -> {
                target.kill(); // detected like any other crash
                yield () -> {};
            }
        };
    }

    private void recover(InstanceProcess target, Runnable recovery) {
        if (process == target) {
            become(State.UP);
            recovery.run();
        }
    }

    /**
     * Shuts the process down gracefully, with its network restored so that it can release its lock. Returns whether
     * there was a process.
     */
    boolean leave() {
        become(State.LEAVING);
        if (process != null) {
            process.send(List.of("cut", "false"));
            process.stop();
        }
        return process != null;
    }

    void ended() {
        process = null;
        become(isLeaving() ? State.GONE : State.CRASHED);
    }

    /** Kills the process if it does not exit in time. */
    void awaitEnd(long nanoTime) {
        if (process != null) {
            process.awaitEnd(nanoTime);
        }
    }
}
