package smoke;

import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;

/** Starts the shop. As an extension, fails each test in which a client tried the default address of a store. */
final class Applications implements BeforeAllCallback, AfterEachCallback {

    static final Path BUILD = Path.of("target", System.getProperty("smoke.boot"));

    /** Spring Boot's MongoDB client connects at startup, so it is excluded except in the MongoDB tests. */
    static final String WITHOUT_MONGODB = "spring.autoconfigure.exclude=" + Line.MONGODB_AUTO_CONFIGURATIONS;

    static SpringApplicationBuilder shop(Class<?>... beans) {
        return new SpringApplicationBuilder(Shop.class)
                .sources(beans)
                .web(WebApplicationType.NONE)
                .properties(WITHOUT_MONGODB);
    }

    static String[] redis() {
        return new String[] {
            "spring.data.redis.host=127.0.0.1",
            "spring.data.redis.port=" + Store.REDIS.port(),
            "spring.data.redis.database=3"
        };
    }

    static String[] database() {
        return new String[] {
            "spring.datasource.url=" + Store.DATABASE.address(),
            "spring.datasource.username=shop",
            "spring.datasource.password=secret"
        };
    }

    static ConditionFactory eventually() {
        return Awaitility.await().atMost(Duration.ofMinutes(2)).ignoreExceptions();
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        Connections.watch();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        Connections.assertNoneToADefaultPort();
    }
}
