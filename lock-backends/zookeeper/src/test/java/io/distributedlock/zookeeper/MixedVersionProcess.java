package io.distributedlock.zookeeper;

import io.distributedlock.testserver.SharingProcess;

/** One of the processes of {@link ZooKeeperMixedVersionTests}. */
final class MixedVersionProcess {

    private MixedVersionProcess() {}

    /** @param arguments address of the server */
    public static void main(String[] arguments) throws Exception {
        SharingProcess.run(new ZooKeeperLockBackend(ZooKeeperSettings.of(arguments[0], "mixed-version")));
    }
}
