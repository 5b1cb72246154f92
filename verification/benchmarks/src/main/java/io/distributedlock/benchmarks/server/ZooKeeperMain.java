package io.distributedlock.benchmarks.server;

import io.distributedlock.testserver.ZooKeeperServerExtension;

/** A ZooKeeper server in a dedicated JVM. */
final class ZooKeeperMain {

    private ZooKeeperMain() {}

    /**
     * Prints the server's address, and runs until standard input has data or is closed.
     *
     * @param arguments none
     */
    @SuppressWarnings("SystemOut") // the parent reads standard output
    public static void main(String... arguments) throws Exception {
        System.setProperty("zookeeper.4lw.commands.whitelist", "mntr");
        try (ZooKeeperServerExtension server = ZooKeeperServerExtension.own()) {
            server.open();
            System.out.println(server.connectString());
            System.in.read();
        }
        System.out.println("ended");
    }
}
