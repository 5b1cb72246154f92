package io.distributedlock.benchmarks.server;

import io.distributedlock.testserver.ZooKeeperServerExtension;

/** A ZooKeeper server as the only thing in its JVM. */
final class ZooKeeperMain {

    private ZooKeeperMain() {}

    /**
     * Says the address, and runs until it hears a word.
     *
     * @param arguments none
     */
    @SuppressWarnings("SystemOut") // lines are how it talks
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
