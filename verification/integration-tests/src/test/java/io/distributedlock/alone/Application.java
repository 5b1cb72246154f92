package io.distributedlock.alone;

import io.distributedlock.LockManager;
import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.autoconfigure.InMemoryLockAutoConfiguration;
import io.distributedlock.autoconfigure.LockAutoConfiguration;
import io.distributedlock.autoconfigure.LockObservationAutoConfiguration;
import io.micrometer.observation.ObservationRegistry;
import io.r2dbc.spi.ConnectionFactories;
import io.r2dbc.spi.ConnectionFactory;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.aop.AopAutoConfiguration;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.r2dbc.connection.R2dbcTransactionManager;
import org.springframework.r2dbc.core.DatabaseClient;
import org.springframework.retry.annotation.EnableRetry;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.SchedulingConfigurer;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.util.ClassUtils;
import org.springframework.validation.beanvalidation.MethodValidationPostProcessor;

/** The application, with or without the library's auto-configuration. */
final class Application implements AutoCloseable {

    private static final String RESILIENCE = "org.springframework.resilience.annotation.ResilientMethodsConfiguration";

    /** Spring 6 has no retries of its own, so Spring Retry takes their place. */
    static final boolean HAS_RESILIENCE = ClassUtils.isPresent(RESILIENCE, null);

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration(AopAutoConfiguration.class)
    @EnableAsync
    @EnableCaching
    @EnableMethodSecurity
    @EnableScheduling
    @EnableTransactionManagement
    static class Infrastructure {

        @Bean
        static MethodValidationPostProcessor validation() {
            MethodValidationPostProcessor validation = new MethodValidationPostProcessor();
            validation.setProxyTargetClass(true);
            return validation;
        }

        @Bean
        SchedulingConfigurer observedTasks(ObservationRegistry observations) {
            return tasks -> tasks.setObservationRegistry(observations);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableRetry
    static class SpringRetry {}

    @Configuration(proxyBeanMethods = false)
    @ImportAutoConfiguration({
        InMemoryLockAutoConfiguration.class,
        LockAutoConfiguration.class,
        LockObservationAutoConfiguration.class
    })
    static class Library {}

    /** What a transaction publishes, to have something done after its commit. */
    record Committed(Runnable reaction) {}

    static class Services {

        @TransactionalEventListener
        public void on(Committed event) {
            event.reaction().run();
        }

        @DistributedLock("#{#name}")
        public void inLock(String name, Runnable work) {
            work.run();
        }
    }

    final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    final ObservationRegistry observations = ObservationRegistry.create();
    final Timer timer = new Timer();
    final ExecutorService executor = Executors.newCachedThreadPool(task -> {
        Thread thread = new Thread(task, "executor");
        thread.setContextClassLoader(Application.class.getClassLoader());
        return thread;
    });

    /** The work of each job, by the name of its method. */
    final Map<String, Work> jobs = new LinkedHashMap<>();

    private final String database = UUID.randomUUID().toString();
    private final DataSource connections =
            new DriverManagerDataSource("jdbc:h2:mem:" + database + ";DB_CLOSE_DELAY=-1", "sa", "");
    private final ConnectionFactory reactiveConnections = ConnectionFactories.get("r2dbc:h2:mem://sa@/" + database);
    final JdbcTemplate jdbc = new JdbcTemplate(connections);
    final DatabaseClient r2dbc = DatabaseClient.create(reactiveConnections);
    final TransactionTemplate transactions = new TransactionTemplate(new JdbcTransactionManager(connections));
    final R2dbcTransactionManager reactiveTransactions = new R2dbcTransactionManager(reactiveConnections);

    void start(boolean hasLibrary, Collection<Class<?>> beans) throws ClassNotFoundException {
        start(Infrastructure.class, hasLibrary, beans);
    }

    void start(Class<?> infrastructure, boolean hasLibrary, Collection<Class<?>> beans) throws ClassNotFoundException {
        jdbc.execute("create table written (id varchar(40)); create index on written (id)");
        observations.observationConfig().observationHandler(_ -> true);
        TestPropertyValues.of("lock.backend=memory", "lock.shutdown-timeout=1s").applyTo(context);
        context.registerBean(Application.class, () -> this, definition -> definition.setDestroyMethodName(""));
        context.registerBean(ObservationRegistry.class, () -> observations);
        context.registerBean("taskScheduler", Timer.class, () -> timer);
        context.registerBean("taskExecutor", Executor.class, () -> executor);
        context.registerBean("jdbc", PlatformTransactionManager.class, transactions::getTransactionManager);
        context.registerBean("r2dbc", R2dbcTransactionManager.class, () -> reactiveTransactions);
        context.registerBean(CacheManager.class, () -> new ConcurrentMapCacheManager());
        context.register(infrastructure, Services.class, Aspects.Outside.class, Aspects.Inside.class);
        context.register(HAS_RESILIENCE ? Class.forName(RESILIENCE) : SpringRetry.class);
        beans.forEach(context::register);
        if (hasLibrary) {
            context.register(Library.class);
        }
        context.refresh();
    }

    boolean isFree(String lock) {
        LockManager locks = context.getBeanProvider(LockManager.class).getIfAvailable();
        return locks == null || locks.inspect(lock).holders().isEmpty();
    }

    @Override
    public void close() {
        executor.shutdownNow();
        context.close();
        jdbc.execute("drop table written");
    }
}
