import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;

/**
 * Runs a command while listening on the default port of each store, where a developer may have a server. Fails if the
 * command fails or connects to one of them.
 */
class DefaultPorts {

    private static final List<Integer> PORTS = List.of(2181, 2379, 3306, 5432, 6379, 26379, 27017);

    public static void main(String[] command) throws Exception {
        Set<Integer> contacted = new ConcurrentSkipListSet<>();
        for (int port : PORTS) {
            new Thread(() -> listen(port, contacted)).start();
        }
        int status = new ProcessBuilder(command).inheritIO().start().waitFor();
        if (!contacted.isEmpty()) {
            System.err.println("!! A test has connected to the ports " + contacted + ". Give it a server of its own.");
        }
        System.exit(contacted.isEmpty() ? status : 1);
    }

    private static void listen(int port, Set<Integer> contacted) {
        try (ServerSocket server = new ServerSocket(port, 50, InetAddress.getLoopbackAddress())) {
            while (true) {
                server.accept().close();
                contacted.add(port);
            }
        } catch (IOException e) {
            System.out.println("Connections to port " + port + " are not checked: " + e.getMessage());
        }
    }
}
