package io.distributedlock.testkit.contract;

import org.junit.jupiter.api.extension.ExtendWith;

/** The manager contract on a deliberately broken backend. Runs only through {@link ContractProofTest}. */
@ExtendWith(BrokenFixture.FlawInjector.class)
class BrokenManagerContract extends LockManagerContract implements BrokenFixture.Breakable {

    private Flaw flaw;

    @Override
    public void breakBy(Flaw chosen) {
        flaw = chosen;
    }

    @Override
    protected BackendFixture newFixture() {
        return new BrokenFixture(flaw);
    }
}
