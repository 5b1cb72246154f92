package smoke;

import com.mongodb.ConnectionString;
import org.springframework.boot.autoconfigure.data.redis.RedisConnectionDetails;
import org.springframework.boot.autoconfigure.jdbc.JdbcConnectionDetails;
import org.springframework.boot.autoconfigure.mongo.MongoConnectionDetails;

/** The application code that is specific to Spring Boot 3. */
final class Line {

    static final String MONGODB_PROPERTIES = "spring.data.mongodb";

    static final String MONGODB_AUTO_CONFIGURATIONS =
            "org.springframework.boot.autoconfigure.mongo.MongoAutoConfiguration,"
                    + "org.springframework.boot.autoconfigure.data.mongo.MongoDataAutoConfiguration";

    private Line() {}

    static class RedisDetails implements RedisConnectionDetails {

        @Override
        public Standalone getStandalone() {
            return Standalone.of("127.0.0.1", Store.REDIS.port(), 3);
        }
    }

    static class MongoDetails implements MongoConnectionDetails {

        @Override
        public ConnectionString getConnectionString() {
            return new ConnectionString(Store.MONGODB.address());
        }
    }

    static class JdbcDetails implements JdbcConnectionDetails {

        @Override
        public String getJdbcUrl() {
            return Store.DATABASE.address();
        }

        @Override
        public String getUsername() {
            return "shop";
        }

        @Override
        public String getPassword() {
            return "secret";
        }
    }
}
