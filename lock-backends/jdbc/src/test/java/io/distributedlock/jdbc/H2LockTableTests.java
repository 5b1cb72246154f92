package io.distributedlock.jdbc;

/** {@link UpkeepTests} runs the same tests on the database servers. */
class H2LockTableTests extends LockTableContract {

    @Override
    TestDatabase database() {
        return new TestDatabase("jdbc:h2:mem:statements;DB_CLOSE_DELAY=-1;IGNORECASE=TRUE");
    }
}
