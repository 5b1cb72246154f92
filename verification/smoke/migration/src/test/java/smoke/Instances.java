package smoke;

import java.util.UUID;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/** Starts instances of a shop that has Redisson's starter, and no property of this library. */
final class Instances {

    @EnableAutoConfiguration
    static class Shop {}

    private Instances() {}

    static ConfigurableApplicationContext start(Redis redis, WebApplicationType type, Class<?>... beans) {
        return new SpringApplicationBuilder(Shop.class)
                .sources(beans)
                .web(type)
                .run(
                        "--spring.application.name=shop",
                        "--server.address=127.0.0.1",
                        "--server.port=0",
                        "--spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID(),
                        "--spring.data.redis.host=127.0.0.1",
                        "--spring.data.redis.port=" + redis.port,
                        "--spring.data.redis.password=" + Redis.PASSWORD);
    }
}
