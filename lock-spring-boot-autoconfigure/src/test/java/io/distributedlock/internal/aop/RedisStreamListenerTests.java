package io.distributedlock.internal.aop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.testserver.RedisServerExtension;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.connection.stream.StreamOffset;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.stream.StreamMessageListenerContainer;

/** An exception in the listener of a Redis stream ends its subscription, so its locks wait. */
@Tag("stores")
class RedisStreamListenerTests {

    @RegisterExtension
    static final RedisServerExtension redis = RedisServerExtension.own();

    static class Orders {

        @DistributedLock("order")
        public void book(Runnable work) {
            work.run();
        }
    }

    @Test
    void busyLockLosesNoMessage() {
        Locking.application(Orders.class)
                .withBean(
                        LettuceConnectionFactory.class,
                        () -> new LettuceConnectionFactory(
                                LettuceConnectionFactory.createRedisConfiguration(redis.uri())))
                .run(context -> {
                    LettuceConnectionFactory connections = context.getBean(LettuceConnectionFactory.class);
                    LockManager locks = context.getBean(LockManager.class);
                    List<String> booked = new CopyOnWriteArrayList<>();
                    StringRedisTemplate template = new StringRedisTemplate(connections);
                    List.of("1", "2").forEach(id -> template.opsForStream().add("orders", Map.of("id", id)));
                    var container = StreamMessageListenerContainer.create(connections);
                    container.receive(
                            StreamOffset.fromStart("orders"),
                            message -> context.getBean(Orders.class)
                                    .book(() -> booked.add(message.getValue().get("id"))));
                    try {
                        try (Lease _ = Locking.anotherHolderOf("order", locks)) {
                            container.start();
                            await().until(() -> locks.waiting().containsKey("order"));
                        }

                        await().untilAsserted(() -> assertThat(booked).containsExactly("1", "2"));
                    } finally {
                        container.stop();
                    }
                });
    }
}
