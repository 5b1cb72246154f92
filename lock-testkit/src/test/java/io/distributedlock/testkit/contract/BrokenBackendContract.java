package io.distributedlock.testkit.contract;

import org.junit.jupiter.api.extension.ExtendWith;

/** The backend contract on a deliberately broken backend. Runs only through {@link ContractProofTest}. */
@ExtendWith(BrokenFixture.FlawInjector.class)
class BrokenBackendContract extends LockBackendContract implements BrokenFixture.Breakable {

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
