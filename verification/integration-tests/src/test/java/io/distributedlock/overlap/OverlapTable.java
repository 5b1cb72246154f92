package io.distributedlock.overlap;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.distributedlock.memory.InMemoryLockBackend;
import io.distributedlock.spi.LockBackend;
import io.distributedlock.testkit.FaultyLockBackend;
import io.distributedlock.testkit.FaultyLockBackend.Fault;
import io.distributedlock.testkit.FaultyLockBackend.Operation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.context.ApplicationContext;
import reactor.core.publisher.Flux;

/**
 * For each {@link Combination}: the work runs at most once, the next holder starts only after the work and its
 * transaction have ended, and afterwards nothing is held or waiting. Only what the application does is recorded. The
 * combinations that {@linkplain Combination#mayOverlap may overlap} have to, so that their list stays true.
 */
@Isolated // a cancelled call also waits for the commits of other tests
public abstract class OverlapTable {

    private final InMemoryLockBackend store = new InMemoryLockBackend();
    private final Instance.Current current = new Instance.Current();

    /** Instances are reused until a combination shuts them down. */
    private final Map<String, Instance> instances = new HashMap<>();

    private int runs;

    /** The bean with the methods for {@link Way#COROUTINE} and {@link Way#FLOW}; none to test all other ways. */
    protected List<Class<?>> kotlinBeans() {
        return List.of();
    }

    /** Calls a method of the {@link #kotlinBeans}. */
    protected Flux<?> callKotlin(Way way, ApplicationContext context, Work work) {
        throw new IllegalStateException("No method for " + way);
    }

    boolean includes(Combination combination) {
        return true;
    }

    @TestFactory
    public Stream<DynamicTest> workNeverOverlaps() {
        return Combination.all().stream()
                .filter(combination ->
                        combination.way().isKotlin() != kotlinBeans().isEmpty())
                .filter(this::includes)
                .map(combination -> dynamicTest(combination.toString(), () -> play(combination)));
    }

    private void play(Combination combination) throws Exception {
        Work work = new Work(combination.way().isLeader() ? "leader:" + Run.ROLE : "order:" + ++runs, combination);
        current.work = work;
        Instance first = first(combination, work);
        Instance second = instance("second", store.anotherClient(), false);
        try {
            new Run(combination, work, first, second, () -> callKotlin(combination.way(), first.context(), work))
                    .play();
        } catch (AssertionError | Exception e) {
            first.context().close();
            // A leak or a hang is intermittent, so a retry would hide it. A timeout as the cause would allow one.
            AssertionError failure = new AssertionError("%s: %s, %s".formatted(combination, work.events, e));
            failure.addSuppressed(e);
            throw failure;
        }
    }

    private Instance first(Combination combination, Work work) {
        if (combination.way().isLeader()) {
            return instance("leader", store.anotherClient(), false, "lock.election.roles=" + Run.ROLE);
        }
        return switch (combination.ending()) {
            case WAIT_TIME -> instance("impatient", store.anotherClient(), false, "lock.wait-time=10ms");
            case OUTAGE -> instance("disconnected", unreachable(), false, "lock.wait-time=10ms");
            default -> instance("first", store.anotherClient(), work.isTransactional());
        };
    }

    private LockBackend unreachable() {
        FaultyLockBackend faulty = new FaultyLockBackend(store.anotherClient());
        Stream.of(Operation.values()).forEach(operation -> faulty.inject(operation, Fault.NOT_SENT));
        return faulty;
    }

    private Instance instance(String name, LockBackend backend, boolean isTransactional, String... properties) {
        List<Class<?>> beans = new ArrayList<>(kotlinBeans());
        if (isTransactional) {
            beans.add(Instance.WithTransactions.class);
        }
        return instances.compute(
                name + isTransactional,
                (_, known) -> known != null && known.context().isActive()
                        ? known
                        : Instance.start(backend, current, beans, properties));
    }

    @AfterEach
    public void stopInstances() {
        instances.values().forEach(instance -> instance.context().close());
        store.close();
    }
}
