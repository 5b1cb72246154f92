package io.distributedlock.benchmarks.adapter;

import com.mongodb.client.MongoClient;
import com.zaxxer.hikari.HikariDataSource;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.LockProvider;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.provider.jdbctemplate.JdbcTemplateLockProvider;
import net.javacrumbs.shedlock.provider.mongo.MongoLockProvider;
import net.javacrumbs.shedlock.provider.redis.spring.RedisLockProvider;
import org.jspecify.annotations.Nullable;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/** ShedLock on Spring Data Redis, Spring JDBC or the MongoDB driver. ShedLock does not wait for a held lock. */
final class ShedLocks implements LockClient {

    private final LockProvider provider;
    private final Runnable close;

    private ShedLocks(LockProvider provider, Runnable close) {
        this.provider = provider;
        this.close = close;
    }

    static ShedLocks onRedis(String address) {
        LettuceConnectionFactory connections = LettuceConnections.to(address);
        return new ShedLocks(new RedisLockProvider(connections, "bench"), connections::destroy);
    }

    static ShedLocks onDatabase(HikariDataSource pool) {
        return new ShedLocks(new JdbcTemplateLockProvider(pool), pool::close);
    }

    static ShedLocks onMongoDb(String address) {
        MongoClient client = MongoBaseline.connect(address);
        return new ShedLocks(new MongoLockProvider(client.getDatabase("bench")), client::close);
    }

    @Override
    public Mutex mutex(String name) {
        return new Mutex() {
            private @Nullable SimpleLock taken;

            @Override
            public long acquire() {
                taken = provider.lock(new LockConfiguration(Instant.now(), name, Duration.ofSeconds(15), Duration.ZERO))
                        .orElseThrow(() -> new IllegalStateException(name + " is taken"));
                return NO_TOKEN;
            }

            @Override
            public void release() {
                Objects.requireNonNull(taken).unlock();
            }
        };
    }

    @Override
    public void close() {
        close.run();
    }
}
