package io.distributedlock.fencing.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.annotation.LockClient;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.testserver.EmbeddedDatabase;
import io.distributedlock.testserver.PostgresServerExtension;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** One value of {@code lock.jdbc.dialect} serves both. HSQLDB stands in for the database of the plain dialect. */
@Tag("stores")
class TwoDatabasesTests {

    @RegisterExtension
    static final PostgresServerExtension postgres = PostgresServerExtension.own();

    static class Locks {

        @Bean(defaultCandidate = false)
        @LockClient
        DataSource lockDatabase(@Value("${locks.url}") String url) {
            return new DriverManagerDataSource(url);
        }
    }

    @ParameterizedTest(name = "locks in PostgreSQL: {0}")
    @ValueSource(booleans = {true, false})
    void dataAndLocksHaveDifferentDialects(boolean locksInPostgres) {
        String plain = EmbeddedDatabase.HSQLDB.create();
        DataSource data = new DriverManagerDataSource(locksInPostgres ? plain : postgres.url());
        JdbcTemplate jdbc = new JdbcTemplate(data);
        jdbc.execute("create table stock (sold integer)");
        jdbc.execute("insert into stock values (0)");

        PlainDialectTests.application(data)
                .withUserConfiguration(Locks.class, PlainDialectTests.Stock.class)
                .withPropertyValues(
                        "lock.jdbc.dialect=hsqldb", "locks.url=" + (locksInPostgres ? postgres.url() : plain))
                .run(context -> {
                    context.getBean(PlainDialectTests.Stock.class).sell();

                    assertThat(jdbc.queryForList("select sold from stock", Integer.class))
                            .containsExactly(1);
                    assertThat(jdbc.queryForList("select token from lock_fence"))
                            .hasSize(1);
                    assertThat(context.getBean(LockBackend.class).description().contains("PostgreSQL"))
                            .isEqualTo(locksInPostgres);
                });
    }
}
