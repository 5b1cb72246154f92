package io.distributedlock.mongodb;

import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.distributedlock.testserver.SharingProcess;

/** One of the processes of {@link MongoMixedVersionTests}. */
final class MixedVersionProcess {

    private MixedVersionProcess() {}

    /** @param arguments URL of the server */
    public static void main(String[] arguments) throws Exception {
        try (MongoClient client = MongoClients.create(arguments[0])) {
            SharingProcess.run(new MongoLockBackend(client, "mixed-version", "test", "distributed_lock"));
        }
    }
}
