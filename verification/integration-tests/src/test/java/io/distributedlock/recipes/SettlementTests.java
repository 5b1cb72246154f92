package io.distributedlock.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.distributedlock.LockManager;
import io.distributedlock.election.LeaderElection;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Import;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.test.context.bean.override.mockito.MockitoBean;

@SpringBootTest(properties = {"lock.backend=memory", "lock.election.roles=billing"})
@Import({Settlement.class, Billing.class})
class SettlementTests {

    @MockitoBean
    LettuceConnectionFactory redis;

    @Autowired
    LeaderElection leaders;

    @Autowired
    Settlement settlement;

    @Autowired
    Orders orders;

    @Autowired
    JdbcTemplate database;

    @Test
    void leaderSettlesWithItsFencingToken(@Autowired LockManager locks) {
        orders.save(new Order(7));
        await().until(() -> leaders.isLeader("billing"));

        settlement.settle();

        assertThat(orders.findById(7L)).get().matches(order -> order.paid);
        long leadership = locks.inspect("leader:billing").holders().get(0).fencingToken();
        assertThat(database.queryForObject(
                        "select token from lock_fence where resource like '%leader:billing'", Long.class))
                .isEqualTo(leadership);

        leaders.close();
        orders.save(new Order(8));
        settlement.settle();
        assertThat(orders.findById(8L)).get().matches(order -> !order.paid);
        orders.deleteAll();
    }
}
