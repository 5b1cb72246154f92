package io.distributedlock.benchmarks.jmh;

import io.distributedlock.annotation.DistributedLock;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** An application with one locked method. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
public class LockedApplication {

    /** The bean whose method is locked. */
    @Bean
    public Counter counter() {
        return new Counter();
    }

    /** A counter whose increment is locked. */
    public static class Counter {

        private long count;

        /** Adds {@code id} to the count. */
        @DistributedLock("counter:#{#id}")
        public long increment(long id) {
            count += id;
            return count;
        }
    }
}
