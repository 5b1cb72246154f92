package io.distributedlock.etcd;

import io.distributedlock.testserver.EtcdServerExtension;
import io.distributedlock.testserver.MixedVersionTests;
import org.junit.jupiter.api.extension.RegisterExtension;

class EtcdMixedVersionTests implements MixedVersionTests {

    @RegisterExtension
    static final EtcdServerExtension etcd = EtcdServerExtension.any();

    @Override
    public Class<?> process() {
        return MixedVersionProcess.class;
    }

    @Override
    public String[] store() {
        return new String[] {etcd.urls().get(0)};
    }
}
