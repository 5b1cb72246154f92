package io.distributedlock.redis;

import io.distributedlock.Lease;
import io.distributedlock.LockRequest;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.redis.quorum.RedisQuorumLockBackend;
import io.distributedlock.spi.LockBackend;
import io.lettuce.core.KillArgs;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.cluster.RedisClusterClient;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

/**
 * Holds a lock while the common pool is occupied and Redis closes the connections. Arguments: the way to connect, and
 * URLs.
 */
final class BusyPoolProcess {

    private BusyPoolProcess() {}

    public static void main(String[] arguments) throws InterruptedException {
        List<String> urls = Stream.of(arguments).skip(1).toList();
        RedisClient admin = RedisClient.create();
        List<RedisCommands<String, String>> servers = urls.stream()
                .filter(url -> url.startsWith("redis://"))
                .map(url -> admin.connect(RedisURI.create(url.replaceFirst("//.*@", "//")))
                        .sync())
                .toList();
        LockEngine locks = LockEngine.builder(backend(
                        arguments[0], urls.stream().map(RedisURI::create).toList()))
                .build();
        LockRequest request = LockRequest.of(arguments[0]).waitTime(Duration.ofSeconds(40));
        if (arguments[0].equals("sentinel")) {
            occupyTheCommonPool(); // the Sentinels' connections are opened only once
        }
        try {
            Lease lease = locks.acquire(request);
            if (!arguments[0].equals("sentinel")) {
                occupyTheCommonPool();
            }
            servers.forEach(server -> server.clientKill(KillArgs.Builder.user("client")));
            locks.acquire(LockRequest.of("another " + arguments[0]).waitTime(Duration.ofSeconds(10)))
                    .close();
            System.out.println("result: " + lease.release());
        } catch (RuntimeException e) {
            System.out.println("result: " + e);
        }
    }

    private static LockBackend backend(String way, List<RedisURI> uris) {
        return switch (way) {
            case "uri" -> RedisLockBackend.builder(uris.get(0)).build();
            case "client" -> {
                RedisClient client = RedisClient.create(uris.get(0));
                yield RedisLockBackend.builder(() -> client, "the test's server")
                        .build();
            }
            case "sentinel" -> {
                // The default user has no password, and so accepts any.
                uris.get(0)
                        .getSentinels()
                        .forEach(sentinel ->
                                sentinel.applyAuthentication(RedisURI.create("redis://default:any@127.0.0.1")));
                yield RedisLockBackend.builder(uris.get(0)).build();
            }
            case "cluster" -> RedisLockBackend.clusterBuilder(uris).build();
            case "cluster-client" -> {
                RedisClusterClient client = RedisClusterClient.create(uris);
                yield RedisLockBackend.clusterBuilder(() -> client, "the test's servers")
                        .build();
            }
            case "quorum" ->
                RedisQuorumLockBackend.builder(uris)
                        .maxLeaseTime(Duration.ofSeconds(10))
                        .build();
            default -> throw new IllegalArgumentException(way);
        };
    }

    private static void occupyTheCommonPool() throws InterruptedException {
        int threads = ForkJoinPool.getCommonPoolParallelism();
        CountDownLatch occupied = new CountDownLatch(threads);
        for (int i = 0; i < threads; i++) {
            ForkJoinPool.commonPool().execute(() -> {
                occupied.countDown();
                new Semaphore(0).acquireUninterruptibly();
            });
        }
        occupied.await();
    }
}
