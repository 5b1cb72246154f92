package io.distributedlock.zookeeper;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.api.ACLProvider;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;

/** A client that an application configured: with retries, and perhaps a namespace. */
record ApplicationClient(CuratorFramework curator) implements AutoCloseable {

    private static final Set<String> REQUESTS =
            Set.of("create", "delete", "sync", "getChildren", "getData", "checkExists", "transaction");

    static ApplicationClient latent(String address) {
        return new ApplicationClient(builder(address).build());
    }

    static ApplicationClient started(String address, String namespace) {
        CuratorFramework curator = namespace.isEmpty()
                ? builder(address).build()
                : builder(address).namespace(namespace).build();
        curator.start();
        return new ApplicationClient(curator);
    }

    /** Creates a client that stays connected to a partitioned, read-only server. */
    static ApplicationClient allowingReadOnly(String address) {
        CuratorFramework curator = builder(address).canBeReadOnly(true).build();
        curator.start();
        return new ApplicationClient(curator);
    }

    /** Creates a client whose nodes grant exactly these permissions to all users. */
    static ApplicationClient allowed(String address, int permissions) {
        List<ACL> acl = List.of(new ACL(permissions, ZooDefs.Ids.ANYONE_ID_UNSAFE));
        CuratorFramework curator = builder(address)
                .aclProvider(new ACLProvider() {
                    @Override
                    public List<ACL> getDefaultAcl() {
                        return acl;
                    }

                    @Override
                    public List<ACL> getAclForPath(String path) {
                        return acl;
                    }
                })
                .build();
        curator.start();
        return new ApplicationClient(curator);
    }

    /** Returns a wrapper of the client that counts its requests. */
    CuratorFramework counting(AtomicInteger requests) {
        return (CuratorFramework) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {CuratorFramework.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("usingNamespace")) {
                        return proxy;
                    }
                    if (REQUESTS.contains(method.getName())) {
                        requests.incrementAndGet();
                    }
                    return method.invoke(curator, arguments);
                });
    }

    private static CuratorFrameworkFactory.Builder builder(String address) {
        return CuratorFrameworkFactory.builder()
                .connectString(address)
                .sessionTimeoutMs(10_000)
                .connectionTimeoutMs(3_000)
                .ensembleTracker(false)
                .retryPolicy(new ExponentialBackoffRetry(100, 5));
    }

    @Override
    public void close() {
        curator.close();
    }
}
