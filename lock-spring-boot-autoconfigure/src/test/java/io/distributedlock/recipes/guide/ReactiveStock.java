package io.distributedlock.recipes.guide;

import io.distributedlock.LockManager;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.fencing.Fence;
import io.distributedlock.fencing.FencingToken;
import io.distributedlock.fencing.StaleTokenException;
import java.util.List;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.transaction.annotation.Transactional;
import reactor.core.publisher.Mono;

/** The fence for R2DBC in docs/fencing.md. */
public class ReactiveStock {

    private final DatabaseClient database;
    private final LockManager locks;

    public ReactiveStock(DatabaseClient database, LockManager locks) {
        this.database = database;
        this.locks = locks;
    }

    @Value("${lock.fencing.epoch:0}")
    int epoch;

    @Value("${lock.namespace:${spring.application.name:default}}")
    String namespace;

    @Transactional
    @DistributedLock("stock:#{#sku}")
    public Mono<Void> reserve(String sku) {
        return enterFence("stock:" + sku).then(readAndWrite(sku));
    }

    private Mono<Void> enterFence(String lock) {
        String resource = Fence.resourceOf(namespace, lock);
        FencingToken token = FencingToken.of(locks.current(lock).orElseThrow(), epoch);
        return database.sql("""
                        insert into lock_fence as mark values ($1, $2, $3, current_timestamp)
                        on conflict (resource) do update set token = $2, holder = $3, touched = excluded.touched
                        where mark.token < $2 or (mark.token = $2 and mark.holder = $3)""")
                .bindValues(List.of(resource, token.value(), token.holder()))
                .fetch()
                .rowsUpdated()
                .flatMap(rows -> rows == 0 ? Mono.error(new StaleTokenException(resource, token)) : Mono.empty());
    }

    /** Loses an update if two holders overlap. */
    public Mono<Void> readAndWrite(String sku) {
        return database.sql("select sold from stock where sku = $1")
                .bind(0, sku)
                .mapValue(Integer.class)
                .one()
                .flatMap(sold -> database.sql("update stock set sold = $1 where sku = $2")
                        .bindValues(List.of(sold + 1, sku))
                        .then());
    }
}
