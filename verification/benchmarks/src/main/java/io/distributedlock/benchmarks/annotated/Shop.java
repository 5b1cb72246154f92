package io.distributedlock.benchmarks.annotated;

import io.distributedlock.annotation.DistributedLock;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RLockReactive;
import org.redisson.api.RedissonClient;
import org.redisson.api.RedissonReactiveClient;
import org.redisson.config.Config;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import reactor.core.publisher.Mono;

/** A Spring Boot application with the same payments for both libraries, each with its defaults. */
public final class Shop implements AutoCloseable {

    /** This library's name in a table. */
    public static final String OURS = "ours-redis";

    /** The peer's name in a table. */
    public static final String REDISSON = "redisson";

    /** How long the first calls of a JVM are counted. */
    private static final double COLD_SECONDS = 2;

    private final ConfigurableApplicationContext context;
    private final RedissonClient redisson;

    /** Starts the application, and connects both libraries to the Redis at this host and port. */
    public Shop(String address) {
        context = new SpringApplicationBuilder(Beans.class)
                .web(WebApplicationType.NONE)
                .properties("lock.backend=redis", "lock.redis.url=redis://" + address, "lock.namespace=bench")
                .properties("spring.main.log-startup-info=false", "spring.main.banner-mode=off")
                .run();
        Config config = new Config();
        config.useSingleServer().setAddress("redis://" + address);
        redisson = Redisson.create(config);
    }

    /**
     * Prints the slice of the first reactive calls of this JVM.
     *
     * @param arguments the address of Redis, and the library
     */
    @SuppressWarnings("SystemOut") // the parent reads standard output
    public static void main(String... arguments) {
        try (Shop shop = new Shop(arguments[0])) {
            System.out.println("="
                    + Payments.keepPaying(shop.payments(arguments[1]), 1, new AtomicLong(), COLD_SECONDS)
                            .toLine());
        }
    }

    /** Returns the payments of {@link #OURS} or {@link #REDISSON}. */
    public Payments payments(String library) {
        return library.equals(OURS) ? context.getBean(Payments.class) : new WithRedisson(redisson, redisson.reactive());
    }

    @Override
    public void close() {
        context.close();
        redisson.shutdown(0, 2, TimeUnit.SECONDS);
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Annotated.class)
    static class Beans {}

    static class Annotated implements Payments {

        @Override
        @DistributedLock("order:#{#order}")
        public void pay(long order) {}

        @Override
        @DistributedLock("order:#{#order}")
        public Mono<Long> payLater(long order) {
            return Mono.just(order);
        }
    }

    private record WithRedisson(RedissonClient client, RedissonReactiveClient reactive) implements Payments {

        @Override
        public void pay(long order) {
            RLock lock = client.getLock("order:" + order);
            lock.lock();
            try { // as empty as the annotated method
            } finally {
                lock.unlock();
            }
        }

        /** The order also stands for the thread that owns the lock. */
        @Override
        public Mono<Long> payLater(long order) {
            RLockReactive lock = reactive.getLock("order:" + order);
            return Mono.usingWhen(lock.lock(order).thenReturn(order), Mono::just, lock::unlock);
        }
    }
}
