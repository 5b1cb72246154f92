package io.distributedlock.jpa.shop;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.jpa.shop.Model.Item;
import io.distributedlock.jpa.shop.Model.Owner;
import io.distributedlock.jpa.shop.Model.Page;
import io.distributedlock.jpa.shop.ShopApplication.Items;
import io.distributedlock.jpa.shop.ShopApplication.Stock;
import io.distributedlock.jpa.shop.ShopApplication.StockMapper;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.lang.reflect.Method;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import javax.sql.rowset.serial.SerialBlob;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Runs each test as the controller of a web request, on fresh data. Item 1 has a stock of 1,000. */
abstract class ShopFixture {

    final Shop shop;
    final Stock stock;
    final Items items;
    final EntityManager entities;
    final LockManager locks;
    final JdbcTemplate jdbc;
    final StockMapper mapper;

    @RegisterExtension
    final InvocationInterceptor inRequest = new InvocationInterceptor() {
        @Override
        public void interceptTestMethod(
                Invocation<Void> test, ReflectiveInvocationContext<Method> method, ExtensionContext context)
                throws Throwable {
            shop.reset(3);
            AtomicReference<Throwable> failure = new AtomicReference<>();
            shop.request(() -> {
                try {
                    test.proceed();
                } catch (Throwable e) {
                    failure.set(e);
                }
                return "";
            });
            if (failure.get() != null) {
                throw failure.get();
            }
            assertThat(locks.held()).isEmpty();
        }
    };

    ShopFixture(Shop shop) {
        this.shop = shop;
        stock = shop.context.getBean(Stock.class);
        items = shop.context.getBean(Items.class);
        entities = entitiesOf("entityManagerFactory");
        locks = shop.context.getBean(LockManager.class);
        jdbc = shop.context.getBean(JdbcTemplate.class);
        mapper = shop.context.getBean(SqlSessionTemplate.class).getMapper(StockMapper.class);
    }

    final EntityManager entitiesOf(String unit) {
        return SharedEntityManagerCreator.createSharedEntityManager(
                shop.context.getBean(unit, EntityManagerFactory.class));
    }

    final void inTransactionOf(String unit, Runnable work) {
        new TransactionTemplate(shop.context.getBean(unit + "Transactions", PlatformTransactionManager.class))
                .executeWithoutResult(_ -> work.run());
    }

    final Item item() {
        return item(1);
    }

    final Item item(long id) {
        return items.findById(id).orElseThrow();
    }

    final void inCode(String lock, Runnable work) {
        locks.withLock(LockRequest.of(lock), work::run);
    }

    /** Commits as the previous holder. */
    final void other(String... statements) {
        Stream.of(statements).forEach(shop.other::update);
    }

    final int storedStock() {
        return number("select stock from item where id = 1");
    }

    final int number(String query) {
        return shop.other.queryForObject(query, Integer.class);
    }

    final List<String> texts(String query) {
        return shop.other.queryForList(query, String.class);
    }

    static List<String> statementsOf(Runnable work) {
        ShopApplication.STATEMENTS.remove();
        work.run();
        return List.copyOf(ShopApplication.STATEMENTS.get());
    }

    /** Runs work on a new thread, which has no session. */
    static CompletableFuture<Void> elsewhere(Runnable work) {
        return CompletableFuture.runAsync(work, task -> new Thread(task).start());
    }

    /** Stores a page with large objects, and loads it into the request's session. */
    final Page page() throws SQLException {
        Page page = new Page();
        page.id = 1L;
        page.content = "text";
        page.image = new SerialBlob(new byte[1]);
        page.owner = new Owner();
        page.owner.owner = "ann";
        page.owner.phones.add("1");
        elsewhere(() -> stock.inTransaction(() -> entities.persist(page))).join();
        stock.readOnly(() -> entities.find(Page.class, 1L));
        return entities.find(Page.class, 1L);
    }
}
