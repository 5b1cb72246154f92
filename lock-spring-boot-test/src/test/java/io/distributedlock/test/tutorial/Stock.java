package io.distributedlock.test.tutorial;

import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Guarantee;
import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Service;
import org.springframework.transaction.annotation.Transactional;

@Service
class Stock {

    private final JdbcClient database;

    Stock(JdbcClient database) {
        this.database = database;
    }

    @Transactional
    @DistributedLock(name = "stock:#{#sku}", guarantee = Guarantee.CORRECTNESS)
    public int sell(String sku) {
        int amount = database.sql("select amount from stock where sku = ?")
                .param(sku)
                .query(Integer.class)
                .single();
        database.sql("update stock set amount = ? where sku = ?")
                .params(amount - 1, sku)
                .update();
        return amount - 1;
    }
}
