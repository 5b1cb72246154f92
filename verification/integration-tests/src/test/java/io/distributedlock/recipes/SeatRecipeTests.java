package io.distributedlock.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockManager;
import io.distributedlock.Locking;
import io.distributedlock.annotation.DistributedLock;
import java.sql.Timestamp;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcClientAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.transaction.annotation.Transactional;

/** "A hold across requests" in docs/recipes.md. */
@Tag("integrations")
class SeatRecipeTests {

    static class Seats {

        private final JdbcClient database;
        private final InstantSource clock;

        Seats(JdbcClient database, InstantSource clock) {
            this.database = database;
            this.clock = clock;
        }

        @DistributedLock("seat:#{#seats}")
        @Transactional
        public boolean hold(List<String> seats, String customer) {
            Instant now = clock.instant();
            int free = database.sql(
                            "select count(*) from seat where id in (:seats) and (customer = :customer or held_until <= :now)")
                    .params(Map.of("seats", seats, "customer", customer, "now", Timestamp.from(now)))
                    .query(Integer.class)
                    .single();
            if (free < seats.size()) {
                return false;
            }
            database.sql("update seat set customer = :customer, held_until = :until where id in (:seats)")
                    .params(Map.of("seats", seats, "customer", customer, "until", Timestamp.from(now.plusSeconds(600))))
                    .update();
            return true;
        }
    }

    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.now());
    private final ApplicationContextRunner application = Locking.application(Seats.class)
            .withConfiguration(AutoConfigurations.of(
                    DataSourceAutoConfiguration.class,
                    DataSourceTransactionManagerAutoConfiguration.class,
                    JdbcTemplateAutoConfiguration.class,
                    JdbcClientAutoConfiguration.class,
                    TransactionAutoConfiguration.class))
            .withBean(InstantSource.class, () -> now::get)
            .withPropertyValues("lock.wait-time=30s");

    @Test
    void aHoldOutlastsItsLockAndEndsByItself() {
        application.run(context -> {
            Seats seats = open(context);

            assertThat(seats.hold(List.of("A1", "A2"), "ann")).isTrue();
            assertThat(context.getBean(LockManager.class).inspect("seat:A1").holders())
                    .isEmpty();
            assertThat(seats.hold(List.of("A2", "A3"), "bo")).isFalse();
            assertThat(seats.hold(List.of("A3", "Z9"), "bo")).isFalse();
            assertThat(seats.hold(List.of("A3"), "cy")).isTrue();

            now.updateAndGet(time -> time.plusSeconds(601));
            assertThat(seats.hold(List.of("A2", "A3"), "bo")).isTrue();
        });
    }

    @Test
    void oneOfManyCustomersGetsASeat() {
        application.run(context -> {
            Seats seats = open(context);

            List<CompletableFuture<Boolean>> calls = IntStream.range(0, 20)
                    .mapToObj(customer -> CompletableFuture.supplyAsync(
                            () -> seats.hold(List.of("A1", "A2"), "customer " + customer), Thread.ofPlatform()::start))
                    .toList();

            assertThat(calls).map(CompletableFuture::join).containsOnlyOnce(true);
        });
    }

    private static Seats open(ApplicationContext context) {
        JdbcClient database = context.getBean(JdbcClient.class);
        database.sql(
                        "create table seat (id varchar(3) primary key, customer varchar(20), held_until timestamp default '1970-01-01')")
                .update();
        database.sql("insert into seat (id) values ('A1'), ('A2'), ('A3')").update();
        return context.getBean(Seats.class);
    }
}
