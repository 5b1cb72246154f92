package io.distributedlock.jpa.generated;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.jpa.generated.Part.Block;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.dao.OptimisticLockingFailureException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** The properties {@code requests.first} and {@code requests.count} select other seeds. */
@TestInstance(Lifecycle.PER_CLASS)
@Timeout(1800)
abstract class GeneratedRequests {

    private final int count;
    private ConfigurableApplicationContext application;
    private SingleConnectionDataSource connection;
    private JdbcTemplate other;
    private boolean readsSnapshots;

    GeneratedRequests(int count) {
        this.count = Integer.getInteger("requests.count", count);
    }

    abstract String url();

    @BeforeAll
    void start() {
        String url = url();
        application = new SpringApplicationBuilder(School.class)
                .web(WebApplicationType.NONE)
                .properties(
                        "lock.backend=memory",
                        "spring.datasource.url=" + url,
                        "spring.jpa.hibernate.ddl-auto=create",
                        "logging.level.org.hibernate=off") // some requests fail with and without their locks
                .run();
        connection = new SingleConnectionDataSource(url, true);
        other = new JdbcTemplate(connection);
        readsSnapshots = url.startsWith("jdbc:mysql");
    }

    @AfterAll
    void stop() {
        application.close();
        connection.destroy();
    }

    @Test
    void withoutARivalTheLocksChangeNothing() {
        checkEach(false, code -> {
            Request unlocked = run(code, false);
            List<String> expected = rows();
            Request locked = run(code, true);
            if (isRefusedUpdateOfAComputedEntity(locked)) {
                return "";
            }
            return difference(unlocked.results, locked.results) + difference(expected, rows());
        });
    }

    /** The column cannot be told from another holder's write, which the update would overwrite. */
    private static boolean isRefusedUpdateOfAComputedEntity(Request request) {
        return request.hasComputedAColumn
                && request.failure != null
                && String.valueOf(request.failure.getMessage()).contains("its attribute 'title' has changed");
    }

    @Test
    void withARivalNoUpdateIsLost() {
        checkEach(true, code -> {
            Request request = run(code, true);
            if (request.failure != null && !isRefusal(request.failure)) {
                return "failed with " + request.failure;
            }
            List<String> stored = rows();
            other.batchUpdate(School.RESET);
            request.history.forEach(other::update);
            return difference(inLowerCase(rows()), inLowerCase(stored));
        });
    }

    /** A request may save the title that its native query has put in upper case. */
    private static List<String> inLowerCase(List<String> rows) {
        return rows.stream().map(row -> row.toLowerCase(Locale.ROOT)).toList();
    }

    private static boolean isRefusal(RuntimeException failure) {
        return failure instanceof OptimisticLockingFailureException
                || failure instanceof jakarta.persistence.OptimisticLockException;
    }

    /** @param check returns what is wrong with a request, or nothing */
    private void checkEach(boolean hasRival, Function<Block, String> check) {
        long first = Long.getLong("requests.first", 1);
        List<String> wrong = new ArrayList<>();
        for (long seed = first; seed < first + count; seed++) {
            Block request = new Generator(seed, hasRival).request();
            String fault = check.apply(request);
            if (!fault.isEmpty()) {
                wrong.add("\n// seed %s\n%s\n%s".formatted(seed, request.code(), fault));
            }
        }
        wrong.sort((one, another) -> one.length() - another.length());
        assertThat(wrong.stream().limit(3).toList())
                .as("the shortest of %s wrong requests among %s", wrong.size(), count)
                .isEmpty();
    }

    private Request run(Block code, boolean hasLocks) {
        other.batchUpdate(School.RESET);
        return new Request(application, other, hasLocks, readsSnapshots).run(code);
    }

    private List<String> rows() {
        return School.ROWS.stream()
                .map(query -> other.queryForList(query).toString())
                .toList();
    }

    private static String difference(List<String> expected, List<String> actual) {
        for (int i = 0; i < Math.max(expected.size(), actual.size()); i++) {
            String one = i < expected.size() ? expected.get(i) : "nothing";
            String another = i < actual.size() ? actual.get(i) : "nothing";
            if (!one.equals(another)) {
                return "// expected %s\n//  but got %s\n".formatted(one, another);
            }
        }
        return "";
    }
}
