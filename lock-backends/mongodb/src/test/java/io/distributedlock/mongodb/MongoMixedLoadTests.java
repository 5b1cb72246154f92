package io.distributedlock.mongodb;

import io.distributedlock.testserver.MixedLoadTests;
import io.distributedlock.testserver.MongoDbServerExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("stores")
class MongoMixedLoadTests implements MixedLoadTests {

    @RegisterExtension
    static final MongoDbServerExtension mongoDb = MongoDbServerExtension.any();

    @Override
    public Class<?> process() {
        return MixedLoadProcess.class;
    }

    @Override
    public String[] store() {
        return new String[] {mongoDb.url()};
    }

    @Override
    public int turns() {
        return 500;
    }
}
