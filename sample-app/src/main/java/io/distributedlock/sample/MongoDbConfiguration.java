package io.distributedlock.sample;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/**
 * Replaces Spring Boot's MongoDB client, which would try to connect in every profile, although only one has a MongoDB.
 */
@Configuration(proxyBeanMethods = false)
@ConditionalOnProperty(name = "lock.backend", havingValue = "mongodb")
class MongoDbConfiguration {

    @Bean
    MongoClient mongo(@Value("${spring.mongodb.uri}") String uri) {
        return MongoClients.create(uri);
    }
}
