package smoke;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.DistributedLock;
import io.moquette.broker.Server;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import org.eclipse.paho.client.mqttv3.MqttClient;
import org.eclipse.paho.client.mqttv3.persist.MemoryPersistence;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** An exception in an MQTT listener disconnects its client, so its locks wait. */
class MqttListenerTests {

    @EnableAutoConfiguration
    static class Orders {

        @DistributedLock("order")
        public void book(Runnable work) {
            work.run();
        }
    }

    @Test
    void busyLockLosesNoMessage(@TempDir Path data) throws Exception {
        Properties settings = new Properties();
        settings.setProperty("host", "127.0.0.1");
        settings.setProperty("port", "0");
        settings.setProperty("data_path", data.toString());
        settings.setProperty("persistence_enabled", "false");
        settings.setProperty("telemetry_enabled", "false");
        Server broker = new Server();
        broker.startServer(settings);
        try (ConfigurableApplicationContext shop = new SpringApplicationBuilder(Orders.class)
                        .run("--lock.backend=memory", "--lock.wait-time=0", "--spring.artemis.embedded.enabled=false");
                MqttClient client = new MqttClient("tcp://127.0.0.1:" + broker.getPort(), "shop", new MemoryPersistence())) {
            LockManager locks = shop.getBean(LockManager.class);
            List<String> booked = new CopyOnWriteArrayList<>();
            client.connect();
            client.subscribe("orders", (_, message) -> shop.getBean(Orders.class).book(() -> booked.add(message.toString())));
            try (Lease _ = locks.acquireAsync(LockRequest.of("order")).join()) {
                client.getTopic("orders").publish("1".getBytes(StandardCharsets.UTF_8), 1, false);
                client.getTopic("orders").publish("2".getBytes(StandardCharsets.UTF_8), 1, false);
                await().until(() -> locks.waiting().containsKey("order"));
            }

            await().untilAsserted(() -> assertThat(booked).containsExactly("1", "2"));
            client.disconnect();
        } finally {
            broker.stopServer();
        }
    }
}
