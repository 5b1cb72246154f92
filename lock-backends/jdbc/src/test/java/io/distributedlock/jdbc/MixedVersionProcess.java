package io.distributedlock.jdbc;

import io.distributedlock.testserver.SharingProcess;

/** One of the processes of {@link DatabaseMixedVersionTests}. */
final class MixedVersionProcess {

    private MixedVersionProcess() {}

    /** @param arguments URL of the database, and the plain dialect if it is used */
    public static void main(String[] arguments) throws Exception {
        TestDatabase database = new TestDatabase(arguments[0], arguments.length > 1 ? arguments[1] : null);
        SharingProcess.run(database.backend(database, "mixed-version"));
    }
}
