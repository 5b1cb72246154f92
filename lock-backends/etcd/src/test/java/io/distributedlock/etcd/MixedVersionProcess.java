package io.distributedlock.etcd;

import io.distributedlock.testserver.SharingProcess;
import io.etcd.jetcd.Client;
import java.time.Duration;

/** One of the processes of {@link EtcdMixedVersionTests}. */
final class MixedVersionProcess {

    private MixedVersionProcess() {}

    /** @param arguments URL of the server */
    public static void main(String[] arguments) throws Exception {
        SharingProcess.run(new EtcdLockBackend(
                Client.builder().endpoints(arguments[0]), "/locks", "mixed-version", Duration.ofSeconds(20)));
    }
}
