package io.distributedlock.etcd;

import static org.awaitility.Awaitility.await;

import io.distributedlock.testserver.EtcdServerExtension;
import io.distributedlock.testserver.storm.Store;
import io.distributedlock.testserver.storm.StormProcess;
import io.distributedlock.testserver.storm.StormTests;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.OptionalInt;
import java.util.UUID;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

class EtcdStormTests {

    abstract static class Contract implements StormTests {

        private static final Duration SESSION = Duration.ofSeconds(5);

        /** @param arguments comma-separated URLs, namespace */
        public static void main(String[] arguments) throws Exception {
            ClientBuilder client = Client.builder().endpoints(arguments[0].split(",", -1));
            StormProcess.run(new EtcdLockBackend(client, "/locks", arguments[1], SESSION));
        }

        static Store at(List<String> urls) {
            String namespace = "storm-" + UUID.randomUUID();
            return Store.of(() -> leftovers(urls.get(0), namespace), String.join(",", urls), namespace)
                    .withSession(SESSION);
        }

        private static Collection<String> leftovers(String url, String namespace) throws Exception {
            try (Client client = Client.builder().endpoints(url).build()) {
                return EtcdFixture.leftovers(client, LockKeys.of("/locks", namespace));
            }
        }
    }

    /** Each instance has two connections, so its requests overtake each other. */
    @Nested
    @Tag("faults")
    class OnOneServer extends Contract {

        @RegisterExtension
        static final EtcdServerExtension etcd = EtcdServerExtension.cluster(1);

        @Override
        public Store store() {
            String url = etcd.urls().get(0);
            return at(List.of(url, url)).withReusedKeys();
        }
    }

    /** Nothing is lost with the leader. */
    @Nested
    @Tag("topologies")
    class OnCluster extends Contract {

        @RegisterExtension
        static final EtcdServerExtension etcd = EtcdServerExtension.cluster(3);

        @Override
        public Store store() {
            return withCrashes(etcd);
        }
    }

    /** A resumed leader can revoke the etcd leases that it knew. */
    @Nested
    @Tag("topologies")
    class WithPausedLeader extends Contract {

        @RegisterExtension
        static final EtcdServerExtension etcd = EtcdServerExtension.cluster(3);

        @Override
        public Store store() {
            return withCrashes(etcd).withFault("pause of the leader", this::pauseTheLeader);
        }

        /** For longer than a session, so that the former leader resumes with leases that seem expired. */
        private void pauseTheLeader() {
            int leader = leader(etcd);
            etcd.pause(leader);
            await().pollDelay(Contract.SESSION.plusSeconds(1)).until(() -> true);
            etcd.resume(leader);
        }
    }

    private static Store withCrashes(EtcdServerExtension etcd) {
        return Contract.at(etcd.urls()).withFault("crash of the leader", () -> {
            int leader = leader(etcd);
            etcd.kill(leader);
            etcd.start(leader);
        });
    }

    private static int leader(EtcdServerExtension etcd) {
        return await().atMost(Duration.ofMinutes(1))
                .until(etcd::leader, OptionalInt::isPresent)
                .orElseThrow();
    }
}
