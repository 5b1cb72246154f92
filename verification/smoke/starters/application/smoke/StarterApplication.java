package smoke;

import io.distributedlock.annotation.DistributedLock;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

@EnableAutoConfiguration
@Import(StarterApplication.Orders.class)
public class StarterApplication {

    static class Orders {

        @DistributedLock(name = "order:#{#id}", waitTime = "0")
        public String pay(long id) {
            return "paid";
        }
    }

    public static void main(String[] arguments) {
        SpringApplication.run(StarterApplication.class, arguments);
    }
}
