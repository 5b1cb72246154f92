package io.distributedlock.recipes;

import io.distributedlock.annotation.LockClient;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

class ReactiveLockDatabase {

    @Bean(defaultCandidate = false)
    @LockClient
    DataSource lockDatabase(@Value("${shop.lock-database}") String jdbcUrl) {
        return new DriverManagerDataSource(jdbcUrl);
    }
}
