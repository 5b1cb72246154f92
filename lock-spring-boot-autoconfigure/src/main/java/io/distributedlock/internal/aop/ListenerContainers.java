package io.distributedlock.internal.aop;

import io.distributedlock.internal.lease.CallOptions.Origin;
import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Recognizes the calls that a Kafka, RabbitMQ or JMS container makes, by the thread's stack. A listener's annotation
 * would miss the locked services that it calls, and would also apply when a web request calls the listener's method.
 */
public final class ListenerContainers {

    private static final List<String> PACKAGES = Stream.of("kafka", "amqp.rabbit", "jms")
            .map(broker -> "org.springframework." + broker + ".listener.")
            .filter(name -> ClassUtils.isPresent(
                    name + "AbstractMessageListenerContainer", ListenerContainers.class.getClassLoader()))
            .toList();

    /** Set while a thread of this library passes the result of a listener's call on. */
    private static final ThreadLocal<@Nullable Origin> CONTINUED = new ThreadLocal<>();

    private ListenerContainers() {}

    /** Returns an executor on which the next step of a listener, as after {@code concatMap}, keeps its origin. */
    static Executor continuing(Origin origin, Executor threads) {
        if (origin == Origin.OTHER) {
            return threads;
        }
        return task -> threads.execute(() -> {
            CONTINUED.set(origin);
            try {
                task.run();
            } finally {
                CONTINUED.remove();
            }
        });
    }

    /** Returns the origin of a call on this thread, which may also continue the asynchronous call of a listener. */
    public static Origin origin() {
        if (PACKAGES.isEmpty()) {
            return Origin.OTHER;
        }
        AsyncCall around = AsyncCall.current();
        Origin inherited = around == null ? Objects.requireNonNullElse(CONTINUED.get(), Origin.OTHER) : around.origin();
        if (inherited == Origin.OTHER
                && StackWalker.getInstance().walk(frames -> frames.noneMatch(ListenerContainers::isOfContainer))) {
            return Origin.OTHER;
        }
        // The libraries of all these brokers depend on Spring's transactions.
        return inherited == Origin.LISTENER_IN_TRANSACTION
                        || TransactionSynchronizationManager.isActualTransactionActive()
                        || OpenTransactions.exist()
                ? Origin.LISTENER_IN_TRANSACTION
                : Origin.LISTENER;
    }

    private static boolean isOfContainer(StackFrame frame) {
        for (String name : PACKAGES) {
            if (frame.getClassName().startsWith(name)) {
                return true;
            }
        }
        return false;
    }
}
