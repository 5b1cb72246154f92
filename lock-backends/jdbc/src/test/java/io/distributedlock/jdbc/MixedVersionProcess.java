package io.distributedlock.jdbc;

import io.distributedlock.testserver.SharingProcess;

/** One of the processes of {@link DatabaseMixedVersionTests}. */
final class MixedVersionProcess {

    private MixedVersionProcess() {}

    /** @param arguments URL of the database */
    public static void main(String[] arguments) throws Exception {
        SharingProcess.run(new JdbcLockBackend(new TestDatabase(arguments[0]), "mixed-version", TestDatabase.TABLE));
    }
}
