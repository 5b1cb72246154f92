package io.distributedlock.autoconfigure.app;

import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.mongodb.autoconfigure.MongoAutoConfiguration;

/** Has no MongoDB client, which would connect to the default port. */
@SpringBootApplication(exclude = MongoAutoConfiguration.class)
public class ParcelApplication {}
