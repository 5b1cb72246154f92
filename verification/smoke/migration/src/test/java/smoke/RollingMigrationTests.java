package smoke;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.distributedlock.LockListener;
import io.distributedlock.LockRequest;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.context.ConfigurableApplicationContext;
import smoke.Releases.After;
import smoke.Releases.FromAspect;
import smoke.Releases.FromLock4j;
import smoke.Releases.FromSpringIntegration;
import smoke.Releases.Path;

/** Two instances run the methods of different releases, with the real old library. */
class RollingMigrationTests {

    static class Requests implements LockListener {

        final List<String> names = new CopyOnWriteArrayList<>();

        @Override
        public LockListener requested(LockRequest request) {
            names.add(request.name());
            return this;
        }
    }

    private interface Method {
        void call(long id, Runnable work) throws Exception;
    }

    private static final AtomicLong orders = new AtomicLong();
    private static Redis redis;
    private static ConfigurableApplicationContext one;
    private static ConfigurableApplicationContext two;

    @BeforeAll
    static void start() throws IOException {
        redis = Redis.server("");
        Class<?>[] beans = {
            OwnAspect.class, FromAspect.class, FromLock4j.class, FromSpringIntegration.class, After.class, Requests.class
        };
        one = Instances.start(redis, WebApplicationType.NONE, beans);
        two = Instances.start(redis, WebApplicationType.NONE, beans);
    }

    @AfterAll
    static void stop() {
        one.close();
        two.close();
        redis.close();
    }

    /** Whether the second method runs while the first one is working on the same order. */
    private static boolean overlap(Method first, Method second) throws Exception {
        long id = orders.incrementAndGet();
        AtomicBoolean ran = new AtomicBoolean();
        first.call(id, () -> catchThrowable(() -> second.call(id, () -> ran.set(true))));
        second.call(id, () -> {}); // so it did not fail for another reason
        return ran.get();
    }

    @ParameterizedTest
    @ValueSource(classes = {FromAspect.class, FromLock4j.class, FromSpringIntegration.class})
    void eachStepOfTheRolloutExcludesThePreviousRelease(Class<? extends Path> path) throws Exception {
        Path old = one.getBean(path);
        Path next = two.getBean(path);
        After after = one.getBean(After.class);

        assertThat(overlap(old::before, next::both)).isFalse();
        assertThat(overlap(next::bothInCode, old::before)).isFalse();
        assertThat(overlap(next::both, after::ship)).isFalse();
        assertThat(overlap(next::bothInCode, after::ship)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(classes = {FromAspect.class, FromLock4j.class, FromSpringIntegration.class})
    void directSwitchOverlaps(Class<? extends Path> path) throws Exception {
        assertThat(overlap(one.getBean(path)::before, two.getBean(After.class)::ship)).isTrue();
    }

    /** With the same order everywhere, the two locks cannot deadlock. */
    @ParameterizedTest
    @ValueSource(classes = {FromAspect.class, FromLock4j.class, FromSpringIntegration.class})
    void annotationsAndCodeWaitForTheOldLockFirst(Class<? extends Path> path) throws Exception {
        Path next = two.getBean(path);
        List<String> requested = two.getBean(Requests.class).names;
        long id = orders.incrementAndGet();

        one.getBean(path).before(id, () -> {
            assertThat(catchThrowable(() -> next.both(id, () -> {}))).isNotNull();
            assertThat(catchThrowable(() -> next.bothInCode(id, () -> {}))).isNotNull();
        });

        assertThat(requested).doesNotContain("order:" + id);
    }
}
