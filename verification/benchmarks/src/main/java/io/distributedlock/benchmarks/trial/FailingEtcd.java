package io.distributedlock.benchmarks.trial;

import io.distributedlock.testserver.EtcdServerExtension;
import io.distributedlock.testserver.TcpProxy;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.maintenance.StatusResponse;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** An etcd cluster of one or three members. */
final class FailingEtcd implements FailingStore {

    private static final String SCHEME = "http://";

    private final EtcdServerExtension members;

    FailingEtcd(int size) throws Exception {
        members = EtcdServerExtension.cluster(size);
        members.open();
    }

    @Override
    public int port() {
        String url = members.urls().getFirst();
        return Integer.parseInt(url.substring(url.lastIndexOf(':') + 1));
    }

    @Override
    public String address(TcpProxy link) {
        return members.urls().size() == 1
                ? link.address()
                : String.join(",", members.urls()).replace(SCHEME, "");
    }

    @Override
    public void kill() {
        members.kill(0);
    }

    @Override
    public void start() {
        members.start(0);
    }

    @Override
    public void failOver(List<TcpProxy> links) throws Exception {
        for (int member = 0; member < members.urls().size(); member++) {
            if (leads(members.urls().get(member))) {
                members.kill(member);
                return;
            }
        }
        throw new IllegalStateException("etcd has no leader");
    }

    private static boolean leads(String url) throws Exception {
        try (Client client = Client.builder().endpoints(url).build()) {
            StatusResponse status =
                    client.getMaintenanceClient().statusMember(url).get(10, TimeUnit.SECONDS);
            return status.getLeader() == status.getHeader().getMemberId();
        }
    }

    @Override
    public void close() throws Exception {
        members.close();
    }
}
