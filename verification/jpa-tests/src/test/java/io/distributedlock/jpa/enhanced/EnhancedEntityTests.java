package io.distributedlock.jpa.enhanced;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.LockManager;
import io.distributedlock.LockRequest;
import jakarta.persistence.EntityManager;
import org.hibernate.Hibernate;
import org.hibernate.engine.spi.SelfDirtinessTracker;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.SpringBootTest.WebEnvironment;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.transaction.support.TransactionTemplate;

/** Entities with lazy attributes and dirty tracking. */
@Tag("integrations")
@SpringBootTest(
        webEnvironment = WebEnvironment.NONE,
        properties = {
            "lock.backend=memory",
            "spring.datasource.url=" + EnhancedEntityTests.URL,
            "spring.jpa.hibernate.ddl-auto=create"
        })
class EnhancedEntityTests {

    static final String URL = "jdbc:h2:mem:books;USER=sa";

    @SpringBootConfiguration
    @EnableAutoConfiguration
    static class Application {}

    private final JdbcTemplate other = new JdbcTemplate(new DriverManagerDataSource(URL));

    @Autowired
    EntityManager entities;

    @Autowired
    TransactionTemplate transaction;

    @Autowired
    LockManager locks;

    @BeforeEach
    void storeBooks() {
        assertThat(new Book()).isInstanceOf(SelfDirtinessTracker.class);
        other.batchUpdate(
                "delete from book_tags",
                "delete from book",
                "insert into book (id, sold, summary, text, sequel_id) values (2, 0, 's', 't', null), (1, 0, 's', 't', 2)");
    }

    @Test
    void loadedAttributesAreFreshAndLazyOnesStayLazy() {
        transaction.executeWithoutResult(_ -> {
            Book book = entities.find(Book.class, 1L);
            assertThat(book.getSummary()).isEqualTo("s");
            assertThat(book.getTags()).isEmpty();
            other.batchUpdate(
                    "update book set sold = 1, summary = 'new', text = 'new'",
                    "insert into book_tags (book_id, tags) values (1, 'a')");
            locks.withLock(LockRequest.of("book:1"), () -> {
                assertThat(Hibernate.isPropertyInitialized(book, "text")).isFalse();
                assertThat(Hibernate.isInitialized(book.getSequel())).isFalse();
                book.setSold(book.getSold()
                        + book.getSequel().getSold()
                        + book.getTags().size());
                book.setSummary(book.getSummary() + "er");
            });
        });
        assertThat(other.queryForList("select summary || text || sold from book where id = 1", String.class))
                .containsExactly("newernew3");
    }

    @Test
    void refreshedEntityIsNotWritten() {
        transaction.executeWithoutResult(_ -> {
            assertThat(entities.find(Book.class, 1L).getTags()).isEmpty();
            other.batchUpdate("update book set sold = 1", "insert into book_tags (book_id, tags) values (1, 'a')");
            locks.withLock(LockRequest.of("something else"), () -> other.update("update book set sold = 2"));
        });
        assertThat(other.queryForList("select sold from book", Integer.class)).containsOnly(2);
    }

    @Test
    void pendingChangesStay() {
        transaction.executeWithoutResult(_ -> {
            Book book = entities.find(Book.class, 1L);
            book.setText("mine");
            book.getSequel().setText("mine");
            other.update("update book set sold = 1");
            locks.withLock(
                    LockRequest.of("book:1"), () -> assertThat(book.getSold()).isEqualTo(1));
        });
        assertThat(other.queryForList("select text || sold from book", String.class))
                .containsOnly("mine1");
    }
}
