package io.distributedlock.mongodb;

import io.distributedlock.testserver.MixedVersionTests;
import io.distributedlock.testserver.MongoDbServerExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
class MongoMixedVersionTests implements MixedVersionTests {

    @RegisterExtension
    static final MongoDbServerExtension mongoDb = MongoDbServerExtension.any();

    @Override
    public Class<?> process() {
        return MixedVersionProcess.class;
    }

    @Override
    public String[] store() {
        return new String[] {mongoDb.url()};
    }
}
