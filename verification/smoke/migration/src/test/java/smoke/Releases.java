package smoke;

import com.baomidou.lock.LockInfo;
import com.baomidou.lock.LockTemplate;
import com.baomidou.lock.annotation.Lock4j;
import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.DistributedLock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import org.redisson.api.RedissonClient;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.integration.redis.util.RedisLockRegistry;
import smoke.OwnAspect.RedisLock;

/** The methods of each release of a rolling migration. They run the work that the test passes. */
final class Releases {

    private Releases() {}

    /** Takes only this library's lock. */
    static class After {

        @DistributedLock(name = "order:#{#id}", waitTime = "1s")
        public void ship(long id, Runnable work) {
            work.run();
        }
    }

    /** One old library, alone and together with this one. */
    abstract static class Path {

        @Autowired
        LockManager locks;

        public abstract void before(long id, Runnable work) throws Exception;

        public abstract void both(long id, Runnable work) throws Exception;

        public abstract void bothInCode(long id, Runnable work) throws Exception;

        void inCode(Lock oldLock, long id, Runnable work) throws InterruptedException {
            if (!oldLock.tryLock(1, TimeUnit.SECONDS)) {
                throw new OwnAspect.BusyException();
            }
            try {
                locks.withLock(LockRequest.of("order:" + id), work::run);
            } finally {
                oldLock.unlock();
            }
        }
    }

    static class FromAspect extends Path {

        @Autowired
        RedissonClient redisson;

        @Override
        @RedisLock(key = "'order:' + #id", waitTime = 1, leaseTime = 60)
        public void before(long id, Runnable work) {
            work.run();
        }

        @Override
        @RedisLock(key = "'order:' + #id", waitTime = 1, leaseTime = 60)
        @DistributedLock(name = "order:#{#id}", waitTime = "1s")
        public void both(long id, Runnable work) {
            work.run();
        }

        @Override
        public void bothInCode(long id, Runnable work) throws InterruptedException {
            inCode(redisson.getLock("order:" + id), id, work);
        }
    }

    static class FromLock4j extends Path {

        @Autowired
        LockTemplate template;

        @Override
        @Lock4j(name = "order", keys = "#id", acquireTimeout = 1000, expire = 60_000)
        public void before(long id, Runnable work) {
            work.run();
        }

        @Override
        @Lock4j(name = "order", keys = "#id", acquireTimeout = 1000, expire = 60_000)
        @DistributedLock(name = "order:#{#id}", waitTime = "1s")
        public void both(long id, Runnable work) {
            work.run();
        }

        @Override
        public void bothInCode(long id, Runnable work) {
            LockInfo oldLock = template.lock("lock4j:order#" + id, 60_000, 1000);
            if (oldLock == null) {
                throw new OwnAspect.BusyException();
            }
            try {
                locks.withLock(LockRequest.of("order:" + id), work::run);
            } finally {
                template.releaseLock(oldLock);
            }
        }
    }

    static class FromSpringIntegration extends Path {

        private final RedisLockRegistry oldLocks;

        FromSpringIntegration(RedisConnectionFactory redis) {
            oldLocks = new RedisLockRegistry(redis, "shop");
        }

        @Override
        public void before(long id, Runnable work) throws InterruptedException {
            Lock lock = oldLocks.obtain("order:" + id);
            if (!lock.tryLock(1, TimeUnit.SECONDS)) {
                throw new OwnAspect.BusyException();
            }
            try {
                work.run();
            } finally {
                lock.unlock();
            }
        }

        @Override
        public void both(long id, Runnable work) throws InterruptedException {
            bothInCode(id, work);
        }

        @Override
        public void bothInCode(long id, Runnable work) throws InterruptedException {
            inCode(oldLocks.obtain("order:" + id), id, work);
        }
    }
}
