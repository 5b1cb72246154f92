package io.distributedlock.jpa.places;

import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Guarantee;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import javax.sql.DataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.hibernate.Session;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewInterceptor;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.context.request.ServletWebRequest;

/** A running application with one entity. A test routes its connections, and sets up its transactions. */
final class Branch implements AutoCloseable {

    static final String RELEASES_CONNECTIONS = "spring.jpa.properties.hibernate.connection.handling_mode="
            + "DELAYED_ACQUISITION_AND_RELEASE_AFTER_TRANSACTION";

    /** The SQL of all prepared statements. */
    final List<String> statements = new CopyOnWriteArrayList<>();

    final Calls calls;
    final EntityManager entities;

    /** Where the next connection leads. */
    volatile String url;

    /** The statement with which each transaction begins; empty for none. */
    volatile String setup = "";

    private final ConfigurableApplicationContext context;

    @Entity(name = "Product")
    public static class Product {
        @Id
        Long id;

        String title;
        int stock;
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Calls.class)
    static class Application {}

    static class Calls {

        @DistributedLock("product")
        @Transactional
        public void locked(Runnable work) {
            work.run();
        }

        @DistributedLock(name = "product", guarantee = Guarantee.CORRECTNESS)
        @Transactional
        public void fenced(Runnable work) {
            work.run();
        }

        @Transactional
        public void inTransaction(Runnable work) {
            work.run();
        }
    }

    Branch(String url, String... properties) {
        this.url = url;
        context = new SpringApplicationBuilder(Application.class)
                .web(WebApplicationType.NONE)
                .initializers((GenericApplicationContext beans) -> {
                    beans.registerBean(DataSource.class, Router::new);
                    beans.registerBean(TransactionExecutionListener.class, Setup::new);
                })
                .properties("lock.backend=memory", "lock.fencing.jdbc.initialize-schema=always")
                .properties(properties)
                .run();
        calls = context.getBean(Calls.class);
        entities = context.getBean(EntityManager.class);
    }

    private final class Router extends DriverManagerDataSource {

        @Override
        public Connection getConnection() throws SQLException {
            setUrl(url);
            return ProxyFactory.getProxy(Connection.class, recording(super.getConnection()));
        }

        private MethodInterceptor recording(Connection connection) {
            return call -> {
                if (call.getMethod().getName().equals("prepareStatement")) {
                    statements.add((String) call.getArguments()[0]);
                }
                return AopUtils.invokeJoinpointUsingReflection(connection, call.getMethod(), call.getArguments());
            };
        }
    }

    private final class Setup implements TransactionExecutionListener {

        @Override
        public void afterBegin(TransactionExecution transaction, Throwable failure) {
            if (!setup.isEmpty()) {
                entities.unwrap(Session.class).doWork(connection -> {
                    try (Statement statement = connection.createStatement()) {
                        statement.execute(setup);
                    }
                });
            }
        }
    }

    /** Runs work with one session, as open-in-view does. */
    void request(Runnable work) {
        OpenEntityManagerInViewInterceptor interceptor = new OpenEntityManagerInViewInterceptor();
        interceptor.setEntityManagerFactory(context.getBean(EntityManagerFactory.class));
        ServletWebRequest web = new ServletWebRequest(new MockHttpServletRequest());
        interceptor.preHandle(web);
        try {
            work.run();
        } finally {
            interceptor.afterCompletion(web, null);
        }
    }

    JdbcTemplate jdbc() {
        return context.getBean(JdbcTemplate.class);
    }

    Product product() {
        return entities.find(Product.class, 1L);
    }

    Product productInTransaction() {
        AtomicReference<Product> product = new AtomicReference<>();
        calls.inTransaction(() -> product.set(product()));
        return product.get();
    }

    void inCode(Runnable work) {
        context.getBean(LockManager.class).withLock(LockRequest.of("product"), work::run);
    }

    List<String> statementsOf(Runnable work) {
        statements.clear();
        work.run();
        return List.copyOf(statements);
    }

    @Override
    public void close() {
        context.close();
    }
}
