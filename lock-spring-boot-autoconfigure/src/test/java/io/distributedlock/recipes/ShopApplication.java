package io.distributedlock.recipes;

import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.mongodb.autoconfigure.MongoAutoConfiguration;

/** Has no MongoDB client, which would connect to the default port. */
@SpringBootApplication(exclude = MongoAutoConfiguration.class)
class ShopApplication {}
