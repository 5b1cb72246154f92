package io.distributedlock.recipes.guide;

import io.distributedlock.Lease;
import io.distributedlock.LockManager;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Fencing;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.annotation.LockClient;
import io.distributedlock.fencing.Fence;
import io.distributedlock.fencing.FencingToken;
import io.distributedlock.fencing.jdbc.JdbcFence;
import io.distributedlock.fencing.redis.RedisFence;
import io.distributedlock.fencing.web.FencingRequestInterceptor;
import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.jdbc.DataSourceBuilder;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.script.RedisScript;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.client.RestClient;

class Fences {

    record Money(BigDecimal value) {}

    record Booking(BigDecimal value) {}

    static class Ledger {

        private final Map<Long, BigDecimal> booked = new HashMap<>();
        private final LockManager locks;
        private final Fence fence;

        Ledger(LockManager locks, Fence fence) {
            this.locks = locks;
            this.fence = fence;
        }

        Ledger(LockManager locks, DataSource ledgerDatabase) {
            this.locks = locks;
            this.fence = JdbcFence.builder(ledgerDatabase).build();
        }

        @Transactional
        @DistributedLock(name = "account:#{#id}", guarantee = Guarantee.CORRECTNESS, fencing = Fencing.MANUAL)
        public void book(long id, Money amount) {
            fence.enter("ledger:" + id, locks.current("account:" + id).orElseThrow());
            booked.merge(id, amount.value(), BigDecimal::add);
        }

        @PostMapping("/accounts/{id}/bookings")
        @Transactional
        public void book(@PathVariable long id, FencingToken token, @RequestBody Booking booking) {
            fence.enter("account:" + id, token);
            booked.merge(id, booking.value(), BigDecimal::add);
        }
    }

    static class Clients {

        @Bean
        RestClient ledger(RestClient.Builder builder, LockManager locks, @Value("${lock.fencing.epoch:0}") int epoch) {
            return builder.baseUrl("https://ledger")
                    .requestInterceptor(new FencingRequestInterceptor(locks, epoch))
                    .build();
        }

        @Bean(defaultCandidate = false)
        @LockClient
        DataSource lockDatabase() {
            return DataSourceBuilder.create().url("jdbc:h2:mem:locks").build();
        }
    }

    void inRedis(StringRedisTemplate redis, Lease lease) {
        RedisFence fence = RedisFence.builder(redis).build();

        RedisFence.Entry entry = fence.enter("stock:42", lease);
        int left = Integer.parseInt(redis.opsForValue().get("{stock:42}:left"));
        entry.execute(RedisScript.of("redis.call('set', KEYS[1], ARGV[1])"), List.of("{stock:42}:left"), left - 1 + "");
    }
}
