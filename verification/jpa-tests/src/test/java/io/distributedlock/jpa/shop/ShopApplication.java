package io.distributedlock.jpa.shop;

import io.distributedlock.annotation.DistributedLock;
import io.distributedlock.annotation.Guarantee;
import io.distributedlock.annotation.OnLoss;
import io.distributedlock.jpa.second.Entry;
import io.distributedlock.jpa.shop.Model.Item;
import jakarta.persistence.EntityManagerFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.apache.ibatis.annotations.Select;
import org.apache.ibatis.annotations.Update;
import org.hibernate.resource.jdbc.spi.StatementInspector;
import org.mybatis.spring.SqlSessionFactoryBean;
import org.mybatis.spring.SqlSessionTemplate;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Lazy;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.jdbc.datasource.DelegatingDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.JpaVendorAdapter;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.vendor.EclipseLinkJpaVendorAdapter;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.annotation.Propagation;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestAttribute;
import org.springframework.web.bind.annotation.RestController;

@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableJpaRepositories(considerNestedRepositories = true)
@Import({ShopApplication.Stock.class, ShopApplication.Requests.class})
class ShopApplication {

    /** The statements that each thread has prepared. */
    static final ThreadLocal<List<String>> STATEMENTS = ThreadLocal.withInitial(ArrayList::new);

    interface Items extends JpaRepository<Item, Long> {

        Item findBySku(String sku);

        Stream<Item> streamByOrderById();
    }

    interface StockMapper {

        @Select("select stock from item where id = 1")
        int stock();

        @Update("update item set stock = #{stock} where id = 1")
        void set(int stock);
    }

    record BeforeCommit(Runnable work) {}

    static class Stock {

        @Autowired
        Items items;

        @DistributedLock("item:#{#id}")
        @Transactional
        public void sell(long id) {
            items.findById(id).orElseThrow().sell();
        }

        @DistributedLock("item:1")
        @Transactional
        public void sell(Item item) {
            item.sell();
        }

        @DistributedLock(name = "item:1", guarantee = Guarantee.CORRECTNESS)
        @Transactional
        public void fenced(Runnable work) {
            work.run();
        }

        @DistributedLock("#{#name}")
        @Transactional
        public void locked(String name, Runnable work) {
            work.run();
        }

        @DistributedLock("item:1")
        @DistributedLock("item:2")
        public void lockedTwice(Runnable work) {
            work.run();
        }

        @DistributedLock("item:1")
        @Transactional(readOnly = true)
        public void lockedReadOnly(Runnable work) {
            work.run();
        }

        @DistributedLock("#{#name}")
        public void lockedOnly(String name, Runnable work) {
            work.run();
        }

        @DistributedLock(name = "item:1", onLoss = OnLoss.IGNORE)
        @Transactional
        public void ignoringLoss(Runnable work) {
            work.run();
        }

        @DistributedLock("separate")
        @Transactional(propagation = Propagation.REQUIRES_NEW)
        public void separately(Runnable work) {
            work.run();
        }

        @Transactional
        public void inTransaction(Runnable work) {
            work.run();
        }

        @Transactional(readOnly = true)
        public void readOnly(Runnable work) {
            work.run();
        }

        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        public void on(BeforeCommit event) {
            event.work().run();
        }
    }

    @RestController
    static class Requests {

        @GetMapping("/")
        Object handle(@RequestAttribute("handler") Callable<Object> handler) throws Exception {
            return handler.call();
        }
    }

    @Bean
    static SqlSessionTemplate myBatis(DataSource dataSource) throws Exception {
        SqlSessionFactoryBean factory = new SqlSessionFactoryBean();
        factory.setDataSource(dataSource);
        factory.getObject().getConfiguration().addMapper(StockMapper.class);
        return new SqlSessionTemplate(factory.getObject());
    }

    @Bean(defaultCandidate = false)
    static LocalContainerEntityManagerFactoryBean second(@Lazy DataSource dataSource) {
        return unit(
                "second",
                dataSource,
                new HibernateJpaVendorAdapter(),
                Map.of("hibernate.hbm2ddl.auto", "create", "hibernate.cache.use_second_level_cache", "false"));
    }

    @Bean(defaultCandidate = false)
    static LocalContainerEntityManagerFactoryBean eclipseLink(@Lazy DataSource dataSource) {
        return unit(
                "eclipseLink",
                dataSource,
                new EclipseLinkJpaVendorAdapter(),
                Map.of("eclipselink.weaving", "false", "eclipselink.cache.shared.default", "false"));
    }

    @Bean(defaultCandidate = false)
    static JpaTransactionManager secondTransactions(@Qualifier("second") EntityManagerFactory factory) {
        return new JpaTransactionManager(factory);
    }

    @Bean(defaultCandidate = false)
    static JpaTransactionManager eclipseLinkTransactions(@Qualifier("eclipseLink") EntityManagerFactory factory) {
        return new JpaTransactionManager(factory);
    }

    private static LocalContainerEntityManagerFactoryBean unit(
            String name, DataSource dataSource, JpaVendorAdapter vendor, Map<String, String> properties) {
        LocalContainerEntityManagerFactoryBean unit = new LocalContainerEntityManagerFactoryBean();
        unit.setPersistenceUnitName(name);
        unit.setDataSource(new DelegatingDataSource(dataSource)); // two transactions cannot share a DataSource
        unit.setJpaVendorAdapter(vendor);
        unit.setPackagesToScan(Entry.class.getPackageName());
        unit.setJpaPropertyMap(properties);
        return unit;
    }

    /** Records the statements of the main persistence unit. */
    public static class Recorder implements StatementInspector {

        private static final long serialVersionUID = 1;

        @Override
        public String inspect(String sql) {
            STATEMENTS.get().add(sql);
            return sql;
        }
    }
}
