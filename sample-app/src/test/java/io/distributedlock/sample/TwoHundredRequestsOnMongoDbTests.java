package io.distributedlock.sample;

import io.distributedlock.testserver.MongoDbServerExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
class TwoHundredRequestsOnMongoDbTests extends TwoHundredRequests {

    /** The sample starts its own server. */
    @RegisterExtension
    static final BeforeAllCallback installed = _ -> MongoDbServerExtension.requireOnPath();

    TwoHundredRequestsOnMongoDbTests() {
        super("mongodb");
    }
}
