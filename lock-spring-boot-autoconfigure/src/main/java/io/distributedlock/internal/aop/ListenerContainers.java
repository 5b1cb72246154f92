package io.distributedlock.internal.aop;

import io.distributedlock.internal.lease.CallOptions.Origin;
import io.distributedlock.internal.transaction.OpenTransactions;
import java.lang.StackWalker.StackFrame;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Recognizes the calls of a Kafka, RabbitMQ, JMS, MQTT or Redis stream consumer, by the thread's stack. A listener's
 * annotation would miss the locked services that it calls, and would also apply when a web request calls the listener's
 * method.
 */
public final class ListenerContainers {

    private static final ClassLoader LOADER = ListenerContainers.class.getClassLoader();

    /** One class of each container's package. SQS, Pulsar and RocketMQ are left out, because they redeliver. */
    private static final List<String> PACKAGES = Stream.of(
                    "org.springframework.kafka.listener.AbstractMessageListenerContainer",
                    "org.springframework.amqp.rabbit.listener.AbstractMessageListenerContainer",
                    "org.springframework.jms.listener.AbstractMessageListenerContainer",
                    "org.eclipse.paho.client.mqttv3.internal.CommsCallback",
                    "org.eclipse.paho.mqttv5.client.internal.CommsCallback")
            .filter(name -> ClassUtils.isPresent(name, LOADER))
            .map(name -> ClassUtils.getPackageName(name) + ".")
            .toList();

    /** Many applications have this package and few use it, so it counts only once one of its classes is loaded. */
    private static final String REDIS_STREAMS = "org.springframework.data.redis.stream";

    private static final boolean HAS_TRANSACTIONS =
            ClassUtils.isPresent("org.springframework.transaction.TransactionExecution", LOADER);

    private static final StackWalker STACK = StackWalker.getInstance(StackWalker.Option.DROP_METHOD_INFO);

    /** Set while a thread of this library passes the result of a listener's call on. */
    private static final ScopedValue<Origin> CONTINUED = ScopedValue.newInstance();

    private ListenerContainers() {}

    /** Returns an executor on which the next step of a listener, as after {@code concatMap}, keeps its origin. */
    static Executor continuing(Origin origin, Executor threads) {
        if (origin == Origin.OTHER) {
            return threads;
        }
        return task ->
                threads.execute(() -> ScopedValue.where(CONTINUED, origin).run(task));
    }

    /** Returns the origin of a call on this thread, which may also continue the asynchronous call of a listener. */
    public static Origin origin() {
        if (PACKAGES.isEmpty() && LOADER.getDefinedPackage(REDIS_STREAMS) == null) {
            return Origin.OTHER;
        }
        AsyncCall around = AsyncCall.current();
        Origin inherited = around == null ? CONTINUED.orElse(Origin.OTHER) : around.origin();
        if (inherited == Origin.OTHER && STACK.walk(frames -> frames.noneMatch(ListenerContainers::isOfContainer))) {
            return Origin.OTHER;
        }
        return inherited == Origin.LISTENER_IN_TRANSACTION || (HAS_TRANSACTIONS && isInTransaction())
                ? Origin.LISTENER_IN_TRANSACTION
                : Origin.LISTENER;
    }

    private static boolean isInTransaction() {
        return TransactionSynchronizationManager.isActualTransactionActive() || OpenTransactions.exist();
    }

    private static boolean isOfContainer(StackFrame frame) {
        for (String name : PACKAGES) {
            if (frame.getClassName().startsWith(name)) {
                return true;
            }
        }
        return frame.getClassName().startsWith(REDIS_STREAMS);
    }
}
