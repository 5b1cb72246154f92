package smoke.unusual;

import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import org.springframework.beans.factory.InitializingBean;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.core.env.Environment;

/** A bean that records its injected fields and its lifecycle calls. */
abstract class Recorded implements InitializingBean {

    @Value("${spring.application.name}")
    private String application;

    @Autowired
    private Environment environment;

    @PostConstruct
    private void postConstruct() {
        Journal.EVENTS.add("@PostConstruct");
    }

    @Override
    public void afterPropertiesSet() {
        Journal.EVENTS.add("@Value " + application);
        Journal.EVENTS.add("@Autowired " + (environment != null));
    }

    @PreDestroy
    private void preDestroy() {
        Journal.EVENTS.add("@PreDestroy");
    }
}
