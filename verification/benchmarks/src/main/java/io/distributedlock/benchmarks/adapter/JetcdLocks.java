package io.distributedlock.benchmarks.adapter;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.ClientBuilder;
import io.etcd.jetcd.lease.LeaseKeepAliveResponse;
import io.grpc.stub.StreamObserver;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** etcd's lock service. Each thread has a separate lease, because etcd treats claims with the same lease as one. */
final class JetcdLocks implements LockClient {

    private static final long LEASE_SECONDS = 15;

    private final Client client;

    JetcdLocks(String address) {
        client = connect(address).build();
    }

    /** One or several members, {@code host:port,host:port}. */
    static ClientBuilder connect(String address) {
        return Client.builder()
                .endpoints(Arrays.stream(address.split(","))
                        .map(member -> "http://" + member)
                        .toArray(String[]::new));
    }

    static ByteSequence bytes(String text) {
        return ByteSequence.from(text, StandardCharsets.UTF_8);
    }

    @Override
    public Mutex mutex(String name) {
        return mutexesOfOneThread().apply(name);
    }

    @Override
    public Function<String, Mutex> mutexesOfOneThread() {
        long lease;
        try {
            lease = client.getLeaseClient()
                    .grant(LEASE_SECONDS)
                    .get(10, TimeUnit.SECONDS)
                    .getID();
        } catch (InterruptedException | ExecutionException | TimeoutException e) {
            throw new IllegalStateException("Could not get a lease from etcd", e);
        }
        Renewals renewals = new Renewals();
        client.getLeaseClient().keepAlive(lease, renewals);
        return name -> mutex(bytes(name), lease, renewals);
    }

    private Mutex mutex(ByteSequence key, long lease, Renewals renewals) {
        return new Mutex() {
            private @Nullable ByteSequence taken;

            @Override
            public long acquire() throws Exception {
                taken = client.getLockClient()
                        .lock(key, lease)
                        .get(60, TimeUnit.SECONDS)
                        .getKey();
                return NO_TOKEN;
            }

            @Override
            public boolean isLost() {
                return renewals.ended;
            }

            @Override
            public void release() throws Exception {
                client.getLockClient().unlock(Objects.requireNonNull(taken)).get(60, TimeUnit.SECONDS);
            }
        };
    }

    @Override
    public void close() {
        client.close();
    }

    private static final class Renewals implements StreamObserver<LeaseKeepAliveResponse> {

        private volatile boolean ended;

        @Override
        public void onNext(LeaseKeepAliveResponse response) {}

        @Override
        public void onError(Throwable failure) {
            ended = true;
        }

        @Override
        public void onCompleted() {
            ended = true;
        }
    }
}
