package io.distributedlock.autoconfigure;

import static org.assertj.core.api.Assertions.assertThat;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.distributedlock.annotation.LockClient;
import io.distributedlock.spi.LockBackend;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.mongodb.autoconfigure.MongoAutoConfiguration;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

class MongoDbLockAutoConfigurationTests {

    private final ApplicationContextRunner locks = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(MongoDbLockAutoConfiguration.class, LockAutoConfiguration.class))
            .withPropertyValues("lock.backend=mongodb");

    private final ApplicationContextRunner application = locks.withConfiguration(
                    AutoConfigurations.of(MongoAutoConfiguration.class))
            .withPropertyValues("spring.mongodb.host=shop.invalid");

    @Configuration(proxyBeanMethods = false)
    static class MarkedClient {

        @Bean(defaultCandidate = false)
        @LockClient
        MongoClient forLocks() {
            return MongoClients.create("mongodb://locks.invalid");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "lock.backend=mongodb, test.distributed_lock",
        "spring.mongodb.uri=mongodb://shop.invalid/shop, shop.distributed_lock",
        "spring.mongodb.database=shop, shop.distributed_lock",
        "lock.mongodb.database=own, own.distributed_lock",
        "lock.mongodb.collection=mutex, test.mutex"
    })
    void collectionIsInTheDatabaseOfTheApplicationUnlessNamed(String property, String collection) {
        application
                .withPropertyValues(property)
                .run(context -> assertThat(context.getBean(LockBackend.class).description())
                        .isEqualTo("collection " + collection + " in MongoDB at shop.invalid:27017"));
    }

    @Test
    void markedClientIsUsed() {
        application
                .withUserConfiguration(MarkedClient.class)
                .run(context -> assertThat(context.getBean(LockBackend.class).description())
                        .contains("locks.invalid"));
    }

    @Test
    void missingClientIsNamed() {
        locks.run(context -> assertThat(context)
                .getFailure()
                .hasStackTraceContaining("lock.backend=mongodb needs a MongoClient, but the application has none"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"com.mongodb", "io.distributedlock.mongodb", "org.springframework.boot.mongodb"})
    void missingLibraryIsNamed(String missing) {
        locks.withClassLoader(new FilteredClassLoader(missing))
                .run(context -> assertThat(context)
                        .getFailure()
                        .hasStackTraceContaining("lock.backend=mongodb needs io.distributedlock:lock-mongodb and"
                                + " org.springframework.boot:spring-boot-starter-mongodb on the classpath"));
    }
}
