package io.distributedlock.recipes;

import io.distributedlock.spi.LockBackend;
import io.distributedlock.spi.queue.QueueBackend.Stored;
import io.distributedlock.testkit.contract.BackendFixture;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;

class MapFixture implements BackendFixture {

    private final ConcurrentMap<String, Stored> locks = new ConcurrentHashMap<>();
    private final LockBackend one = new MapLockBackend(locks, "test");
    private final LockBackend two = new MapLockBackend(locks, "test");

    @Override
    public LockBackend one() {
        return one;
    }

    @Override
    public LockBackend two() {
        return two;
    }

    @Override
    public void expire(String name) {
        two.forceRelease(name).join();
    }

    @Override
    public Collection<String> leftovers() {
        return locks.entrySet().stream()
                .filter(lock -> !lock.getValue().isFree())
                .map(Map.Entry::getKey)
                .toList();
    }

    @Override
    public int manyNames() {
        return 500;
    }

    @Override
    public int criticalSections() {
        return 50;
    }

    @Override
    public void close() {
        one.close();
        two.close();
    }
}
