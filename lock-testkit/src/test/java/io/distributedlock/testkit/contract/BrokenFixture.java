package io.distributedlock.testkit.contract;

import java.time.Duration;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestInstancePostProcessor;

/** The reference store with a flaw, and short timeouts, because many clauses fail only by timing out. */
final class BrokenFixture extends InMemoryFixture {

    /** The configuration parameter that names the flaw. */
    static final String FLAW = "flaw";

    /** A contract to be run with a flaw. */
    interface Breakable {
        void breakBy(Flaw flaw);
    }

    /** Tells a contract which flaw it is run with. */
    static final class FlawInjector implements TestInstancePostProcessor {

        @Override
        public void postProcessTestInstance(Object instance, ExtensionContext context) {
            if (instance instanceof Breakable contract) {
                contract.breakBy(
                        Flaw.valueOf(context.getConfigurationParameter(FLAW).orElseThrow()));
            }
        }
    }

    BrokenFixture(Flaw flaw) {
        super(flaw.breaker);
    }

    @Override
    public Duration baseTimeout() {
        return Duration.ofMillis(1500);
    }

    @Override
    public Duration timeout() {
        return baseTimeout();
    }

    @Override
    public int manyNames() {
        return 200;
    }

    @Override
    public int criticalSections() {
        return 300;
    }
}
