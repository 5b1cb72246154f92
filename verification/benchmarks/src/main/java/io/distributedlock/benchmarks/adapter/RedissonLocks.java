package io.distributedlock.benchmarks.adapter;

import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.redisson.Redisson;
import org.redisson.api.RFencedLock;
import org.redisson.api.RLock;
import org.redisson.api.RPermitExpirableSemaphore;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;

/** Redisson with its defaults, except that the watchdog timeout equals our lease time. */
final class RedissonLocks implements LockKinds {

    private static final long LEASE_MILLIS = 15_000;

    private final RedissonClient client;
    private final BiFunction<RedissonClient, String, Mutex> mutexes;

    private RedissonLocks(String address, BiFunction<RedissonClient, String, Mutex> mutexes) {
        Config config = new Config();
        config.setLockWatchdogTimeout(LEASE_MILLIS);
        config.useSingleServer().setAddress("redis://" + address);
        this.client = Redisson.create(config);
        this.mutexes = mutexes;
    }

    static RedissonLocks plain(String address) {
        return new RedissonLocks(address, (client, name) -> new Plain(client.getLock(name)));
    }

    static RedissonLocks fenced(String address) {
        return new RedissonLocks(address, (client, name) -> new Fenced(client.getFencedLock(name)));
    }

    @Override
    public Mutex mutex(String name) {
        return mutexes.apply(client, name);
    }

    @Override
    public Mutex group(List<String> names) {
        RLock[] locks = names.stream().map(client::getLock).toArray(RLock[]::new);
        return Mutex.of(client.getMultiLock(locks));
    }

    @Override
    public Mutex reader(String name) {
        return new Plain(client.getReadWriteLock(name).readLock());
    }

    /** Unlike {@code RSemaphore}, this semaphore frees the permit of a crashed holder, as ours does. */
    @Override
    public Mutex permit(String name, int permits) {
        RPermitExpirableSemaphore semaphore = client.getPermitExpirableSemaphore(name);
        semaphore.trySetPermits(permits);
        return new Permit(semaphore);
    }

    @Override
    public void close() {
        client.shutdown(0, 2, TimeUnit.SECONDS);
    }

    private static final class Permit implements Mutex {

        private final RPermitExpirableSemaphore semaphore;
        private @Nullable String id;

        Permit(RPermitExpirableSemaphore semaphore) {
            this.semaphore = semaphore;
        }

        @Override
        public long acquire() throws InterruptedException {
            id = semaphore.acquire(LEASE_MILLIS, TimeUnit.MILLISECONDS);
            return NO_TOKEN;
        }

        @Override
        public void release() {
            semaphore.release(Objects.requireNonNull(id));
        }
    }

    private record Plain(RLock lock) implements Mutex {

        @Override
        public long acquire() {
            lock.lock();
            return NO_TOKEN;
        }

        @Override
        public boolean tryAcquire() {
            return lock.tryLock();
        }

        @Override
        public boolean isLost() {
            return !lock.isHeldByCurrentThread();
        }

        @Override
        public void release() {
            lock.unlock();
        }
    }

    private record Fenced(RFencedLock lock) implements Mutex {

        @Override
        public long acquire() {
            return lock.lockAndGetToken();
        }

        @Override
        public boolean isLost() {
            return !lock.isHeldByCurrentThread();
        }

        @Override
        public void release() {
            lock.unlock();
        }
    }
}
