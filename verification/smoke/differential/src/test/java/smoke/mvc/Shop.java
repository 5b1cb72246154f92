package smoke.mvc;

import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.validation.constraints.Positive;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.data.jpa.repository.JpaRepository;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.config.annotation.method.configuration.EnableMethodSecurity;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.validation.annotation.Validated;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** A web application that locks nothing, with each kind of advice on its controller. */
@SpringBootApplication
@EnableCaching
@EnableJpaRepositories(considerNestedRepositories = true)
@EnableMethodSecurity
public class Shop {

    @Entity
    public static class Item {

        @Id
        long id;
    }

    public interface Items extends JpaRepository<Item, Long> {}

    @RestController
    @Validated
    public static class Catalog {

        private final Items items;

        Catalog(Items items) {
            this.items = items;
        }

        @GetMapping("/items/{id}")
        @Cacheable("items")
        @PreAuthorize("isAuthenticated()")
        @Transactional
        public boolean exists(@PathVariable @Positive long id) {
            return items.existsById(id);
        }
    }
}
