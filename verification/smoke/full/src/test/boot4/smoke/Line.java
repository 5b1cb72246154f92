package smoke;

import com.mongodb.ConnectionString;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails;
import org.springframework.boot.jdbc.autoconfigure.JdbcConnectionDetails;
import org.springframework.boot.mongodb.autoconfigure.MongoConnectionDetails;

/** The application code that is specific to Spring Boot 4. */
final class Line {

    static final String MONGODB_PROPERTIES = "spring.mongodb";

    static final String MONGODB_AUTO_CONFIGURATIONS =
            "org.springframework.boot.mongodb.autoconfigure.MongoAutoConfiguration,"
                    + "org.springframework.boot.data.mongodb.autoconfigure.DataMongoAutoConfiguration";

    private Line() {}

    static class RedisDetails implements DataRedisConnectionDetails {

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
