package io.distributedlock.benchmarks.adapter;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import java.util.concurrent.TimeUnit;

/** The baseline for etcd: puts a key if it is absent, then deletes it. */
final class EtcdBaseline implements LockClient {

    private final Client client;

    EtcdBaseline(String address) {
        client = JetcdLocks.connect(address).build();
    }

    @Override
    public Mutex mutex(String name) {
        KV store = client.getKVClient();
        ByteSequence key = JetcdLocks.bytes(name);
        return new Mutex() {
            @Override
            public long acquire() throws Exception {
                boolean put = store.txn()
                        .If(new Cmp(key, Cmp.Op.EQUAL, CmpTarget.version(0)))
                        .Then(Op.put(key, key, PutOption.DEFAULT))
                        .commit()
                        .get(60, TimeUnit.SECONDS)
                        .isSucceeded();
                if (!put) {
                    throw new IllegalStateException("The baseline does not wait, but " + name + " is taken");
                }
                return NO_TOKEN;
            }

            @Override
            public void release() throws Exception {
                store.delete(key).get(60, TimeUnit.SECONDS);
            }
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
