package io.distributedlock.jpa.shop;

import static io.distributedlock.jpa.shop.Shop.SALE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.springframework.test.web.servlet.request.MockMvcRequestBuilders.get;
import static org.springframework.test.web.servlet.result.MockMvcResultMatchers.status;

import com.atomikos.icatch.jta.UserTransactionManager;
import com.atomikos.jdbc.AtomikosDataSourceBean;
import com.zaxxer.hikari.HikariDataSource;
import io.distributedlock.LockLostException;
import io.distributedlock.engine.LockEngine;
import io.distributedlock.jpa.shop.Model.Customer;
import io.distributedlock.jpa.shop.Model.Item;
import io.distributedlock.jpa.shop.ShopApplication.Stock;
import jakarta.persistence.EntityManager;
import java.util.List;
import java.util.concurrent.Callable;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.domain.Sort;
import org.springframework.http.HttpHeaders;
import org.springframework.orm.jpa.support.OpenEntityManagerInViewFilter;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetailsService;
import org.springframework.test.web.servlet.setup.MockMvcBuilders;
import org.springframework.transaction.jta.JtaTransactionManager;
import org.springframework.web.context.WebApplicationContext;

/** The shop with other settings than Spring Boot's defaults. */
@Tag("integrations")
class OtherSetupTests {

    @TestInstance(Lifecycle.PER_CLASS)
    abstract static class Setup extends ShopFixture {

        Setup(Shop shop) {
            super(shop);
        }

        @AfterAll
        void close() {
            shop.close();
        }
    }

    @Nested
    class TurnedOff extends Setup {

        TurnedOff() {
            super(Shop.onH2(List.of(), "lock.fresh-reads=false"));
        }

        @Test
        void nothingIsReadOrRefused() {
            shop.reset(200);
            items.findAll();
            other(SALE);
            assertThat(statementsOf(() -> stock.sell(1)))
                    .singleElement()
                    .asString()
                    .startsWith("update");
            assertThat(statementsOf(() -> inCode("item:1", () -> stock.fenced(() -> {}))))
                    .isEmpty();
        }

        @Test
        void lossInTheFlushStillRollsBack() {
            Model.IN_FLUSH.set(() -> ((LockEngine) locks).forceRelease("item:1"));
            assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> stock.sell(1));
            assertThat(storedStock()).isEqualTo(1000);
        }
    }

    @Nested
    class TunedPool extends Setup {

        TunedPool() {
            super(Shop.onH2(
                    List.of(),
                    "spring.datasource.hikari.auto-commit=false",
                    "spring.datasource.hikari.transaction-isolation=TRANSACTION_REPEATABLE_READ",
                    "spring.jpa.properties.hibernate.connection.provider_disables_autocommit=true",
                    "spring.jpa.properties.hibernate.connection.handling_mode="
                            + "DELAYED_ACQUISITION_AND_RELEASE_AFTER_TRANSACTION"));
        }

        @Test
        void entitiesAreFreshAndTheConnectionIsReturned() {
            Item item = item();
            assertThat(item.tags).hasSize(1);
            other(SALE, "delete from tag");
            inCode("item:1", () -> {
                assertThat(item.stock).isEqualTo(999);
                assertThat(item.tags).isEmpty();
                assertThat(shop.context
                                .getBean(HikariDataSource.class)
                                .getHikariPoolMXBean()
                                .getActiveConnections())
                        .isZero();
            });
        }
    }

    @Nested
    class WithJta extends Setup {

        WithJta() {
            super(Shop.onH2(List.of(Atomikos.class), "lock.fencing.jdbc.initialize-schema=never"));
        }

        @Test
        void lockOutsideTheTransaction() {
            assertThat(item().tags).hasSize(1);
            other(SALE, "delete from tag");
            stock.locked("item:1", () -> {
                assertThat(item().tags).isEmpty();
                item().sell();
                entities.joinTransaction(); // JTA leaves out a session that was opened before the transaction
            });
            assertThat(storedStock()).isEqualTo(998);
        }

        @Test
        void lockInsideTheTransaction() {
            elsewhere(() -> stock.inTransaction(() -> {
                        item();
                        other(SALE);
                        stock.sell(1);
                    }))
                    .join();
            assertThat(storedStock()).isEqualTo(998);
        }

        @Test
        void staleWriteIsRefused() {
            shop.reset(200);
            assertThatException()
                    .isThrownBy(() -> elsewhere(() -> stock.inTransaction(() -> {
                                items.findAll(Sort.by("id"));
                                other(SALE);
                                inCode("warehouse", item()::sell);
                            }))
                            .join())
                    .withStackTraceContaining("was not updated under lock 'warehouse'");
            assertThat(storedStock()).isEqualTo(999);
        }

        @Test
        void lossInTheFlushRollsBack() {
            elsewhere(() -> {
                        Model.IN_FLUSH.set(() -> ((LockEngine) locks).forceRelease("item:1"));
                        assertThatExceptionOfType(LockLostException.class).isThrownBy(() -> stock.sell(1));
                    })
                    .join();
            assertThat(storedStock()).isEqualTo(1000);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Atomikos {

        @Bean(initMethod = "init", destroyMethod = "close")
        UserTransactionManager atomikos() {
            System.setProperty("com.atomikos.icatch.enable_logging", "false");
            System.setProperty("com.atomikos.icatch.tm_unique_name", "shop");
            return new UserTransactionManager();
        }

        @Bean
        JtaTransactionManager transactionManager(UserTransactionManager atomikos) {
            return new JtaTransactionManager(atomikos, atomikos);
        }

        @Bean(destroyMethod = "close")
        AtomikosDataSourceBean dataSource(@Value("${spring.datasource.url}") String url) {
            JdbcDataSource h2 = new JdbcDataSource();
            h2.setURL(url);
            h2.setUser("sa");
            AtomikosDataSourceBean pool = new AtomikosDataSourceBean();
            pool.setUniqueResourceName("shop");
            pool.setXaDataSource(h2);
            pool.setMaxPoolSize(10);
            pool.setLocalTransactionMode(true);
            return pool;
        }
    }

    /** The session is opened before Spring Security's filters, so that the signed-in user is a managed entity. */
    @Test
    void userOfTheSecurityFilters() throws Exception {
        try (Shop shop = Shop.onH2(List.of(Users.class))) {
            shop.reset(1);
            Callable<Object> spend = () -> {
                Customer me = ((Account) SecurityContextHolder.getContext()
                                .getAuthentication()
                                .getPrincipal())
                        .customer;
                shop.other.update("update customer set credit = 10");
                shop.context.getBean(Stock.class).locked("customer:1", () -> me.credit--);
                return "";
            };
            WebApplicationContext web = (WebApplicationContext) shop.context;
            OpenEntityManagerInViewFilter openInView = new OpenEntityManagerInViewFilter();
            openInView.setServletContext(web.getServletContext());
            MockMvcBuilders.webAppContextSetup(web)
                    .addFilters(
                            openInView, shop.context.getBean("springSecurityFilterChain", jakarta.servlet.Filter.class))
                    .build()
                    .perform(get("/").header(
                                    "Authorization", "Basic " + HttpHeaders.encodeBasicAuth("ann", "secret", null))
                            .requestAttr("handler", spend))
                    .andExpect(status().isOk());
            assertThat(shop.other.queryForObject("select credit from customer", Integer.class))
                    .isEqualTo(9);
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Users {

        @Bean
        UserDetailsService accounts(EntityManager entities) {
            return _ -> new Account(entities.find(Customer.class, 1L));
        }
    }

    static final class Account extends User {

        private static final long serialVersionUID = 1;

        final transient Customer customer;

        Account(Customer customer) {
            super(customer.name, "{noop}secret", List.of());
            this.customer = customer;
        }
    }
}
