package io.distributedlock.jpa.shop;

import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.web.context.WebApplicationContext;

/** A running shop, and a connection of its own through which a test plays the previous holder of a lock. */
final class Shop implements AutoCloseable {

    static final String SALE = "update item set stock = stock - 1 where id = 1";

    private static final String TABLES =
            "booklet_coupon booklet memo trip wished spot wish wallet guest phone page tag review offer item category doc meter customer_role customer"
                    + " shop_role profile bin refund receipt card payment step amount stop cart coupon_code coupon voucher"
                    + " contract_aud contract entry visit tally room route_town route_fare route";

    final ConfigurableApplicationContext context;
    final JdbcTemplate other;
    final String url;

    private final SingleConnectionDataSource connection;

    Shop(String url, List<Class<?>> more, String... properties) {
        this.url = url;
        context = new SpringApplicationBuilder(ShopApplication.class)
                .sources(more.toArray(Class<?>[]::new))
                .properties(
                        "server.address=127.0.0.1",
                        "server.port=0",
                        "lock.backend=memory",
                        "lock.namespace=shop",
                        "lock.wait-time=60s",
                        "lock.fencing.jdbc.initialize-schema=always",
                        "spring.datasource.url=" + url,
                        "spring.jpa.hibernate.ddl-auto=create",
                        "spring.jpa.properties.hibernate.javax.cache.missing_cache_strategy=create",
                        "spring.jpa.properties.hibernate.session_factory.statement_inspector="
                                + ShopApplication.Recorder.class.getName())
                .properties(properties)
                .run();
        connection = new SingleConnectionDataSource(url, true);
        other = new JdbcTemplate(connection);
        other.execute("drop table no_table");
        other.batchUpdate("drop table due", "create view due as " + Records.Due.QUERY);
    }

    static Shop onH2(List<Class<?>> more, String... properties) {
        return new Shop(newH2(), more, properties);
    }

    static String newH2() {
        return "jdbc:h2:mem:%s;USER=sa;LOCK_TIMEOUT=60000;DB_CLOSE_DELAY=-1".formatted(UUID.randomUUID());
    }

    /** Whether a transaction keeps reading the data as of its first query. */
    boolean readsSnapshots() {
        return url.startsWith("jdbc:mysql") || url.startsWith("jdbc:mariadb");
    }

    void reset(int items) {
        Stream.of(TABLES.split(" ")).forEach(table -> other.update("delete from " + table));
        other.batchUpdate(
                "insert into category (id, name) values (1, 'c1'), (2, 'c2')",
                "insert into doc (id, version, total) values (1, 0, 0)",
                "insert into meter (id, total) values (1, 0)",
                "insert into entry (id, total) values (1, 0)",
                "insert into customer (id, name, credit) values (1, 'ann', 0)",
                "insert into shop_role (id, name) values (1, 'u'), (2, 'v')",
                "insert into customer_role (customer_id, roles_id) values (1, 1), (1, 2)",
                "insert into profile (id, total, settings) values (1, 0, 'a')",
                "insert into bin (site, slot, total) values (1, 2, 0), (1, 3, 0)",
                "insert into payment (id, total) values (1, 0)",
                "insert into card (id, fee) values (1, 0)",
                "insert into cart (id, cents, currency) values (1, 100, 'EUR')",
                "insert into step (cart_id, place, step) values (1, 0, 'pay'), (1, 1, 'ship')",
                "insert into amount (cart_id, sku, amount) values (1, 'a', 1), (1, 'b', 2)",
                "insert into stop (cart_id, aisle, shelf) values (1, 'A', 1)",
                "insert into coupon (id, total, deleted) values (1, 0, false), (2, 0, true)",
                "insert into voucher (id, total, deleted) values (1, 0, false)",
                "insert into contract (id, total) values (1, 0)",
                "insert into item (id, sku, stock, category_id, aisle, shelf) values "
                        + IntStream.rangeClosed(1, items)
                                .mapToObj(id -> "(%s, 's%s', 1000, 1, 'A', 1)".formatted(id, id))
                                .collect(Collectors.joining(", ")),
                "insert into review (id, body, item_id) values (-1, 'r1', 1), (-2, 'r2', 1)",
                "insert into tag (item_id, tag) values (1, 'new')");
    }

    /** Runs code as a controller, and returns the body of the response. */
    String request(Callable<Object> handler) throws Exception {
        return MockMvcBuilders.webAppContextSetup((WebApplicationContext) context)
                .build()
                .perform(get("/").requestAttr("handler", handler))
                .andExpect(status().isOk())
                .andReturn()
                .getResponse()
                .getContentAsString();
    }

    @Override
    public void close() {
        other.batchUpdate("drop view due"); // the next shop on this server recreates its table
        context.close();
        connection.destroy();
    }
}
