package io.distributedlock.benchmarks.child;

import io.distributedlock.benchmarks.adapter.Adapters;
import io.distributedlock.benchmarks.adapter.LockClient;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/**
 * A child JVM that executes commands from standard input in order, and exits at the end of the input. Its arguments are
 * pairs of an adapter name and a store address.
 */
public final class ChildMain {

    private ChildMain() {}

    /**
     * Opens all clients, then executes commands.
     *
     * @param arguments adapter, address, adapter, address, …
     * @throws Exception if a client cannot be opened
     */
    @SuppressWarnings("SystemOut") // the parent reads standard output
    public static void main(String... arguments) throws Exception {
        Clients clients = new Clients();
        for (int i = 0; i < arguments.length; i += 2) {
            LockClient client = Adapters.named(arguments[i]).open(arguments[i + 1]);
            clients.add(arguments[i], client);
        }
        HeldLocks held = new HeldLocks(clients);
        Visitors visitors = new Visitors(clients);
        Map<String, Command> commands = Map.ofEntries(
                Map.entry("slice", new SharedSlice(clients)),
                Map.entry("alone", new SliceAlone(clients)),
                Map.entry("ping-pong", new PingPong(clients)),
                Map.entry("hold", held::hold),
                Map.entry("rest", held::rest),
                Map.entry("release", held::release),
                Map.entry("prepare", visitors::prepare),
                Map.entry("stay", visitors::stay),
                Map.entry("pass", visitors::pass),
                Map.entry("undecided", visitors::undecided),
                Map.entry("leave", visitors::leave),
                Map.entry("report", visitors::report));
        PrintStream out = System.out;
        out.println("=ready");
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                List<String> words = List.of(line.split(" "));
                out.println(execute(commands, words.getFirst(), words.subList(1, words.size())));
                out.flush();
            }
        }
        // Other libraries' clients leave threads running.
        System.exit(0);
    }

    private static String execute(Map<String, Command> commands, String name, List<String> arguments) {
        Command command = commands.get(name);
        if (command == null) {
            return "!unknown command: " + name;
        }
        try {
            return "=" + command.run(arguments);
        } catch (Exception e) {
            return "!" + name + " failed with " + e.toString().replace('\n', ' ');
        }
    }
}
