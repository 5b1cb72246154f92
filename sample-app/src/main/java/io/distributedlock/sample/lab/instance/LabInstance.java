package io.distributedlock.sample.lab.instance;

import io.distributedlock.engine.LockEngine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The main class of an instance. Executes the laboratory's commands, one per line of standard input, and exits when
 * that input ends.
 */
public final class LabInstance {

    /** The time after which a lock expires unless its holder renews it. */
    public static final Duration LEASE_TIME = Duration.ofSeconds(4);

    private final String name;
    private final String namespace;
    private final long workMillis;
    private final Reporter reporter;
    private @Nullable Connection connection;
    private @Nullable Thread worker;

    private record Connection(StoreAddress address, Store store, LockEngine locks) {

        void close() {
            locks.close();
            store.close();
        }
    }

    private LabInstance(List<String> arguments, Reporter reporter) {
        this.name = arguments.get(0);
        this.namespace = arguments.get(1);
        this.workMillis = Long.parseLong(arguments.get(2));
        this.reporter = reporter;
    }

    /** The arguments are the instance's name, its lock namespace, and its work time per lock in milliseconds. */
    @SuppressWarnings("SystemOut") // the laboratory reads the output
    public static void main(String[] arguments) {
        Reporter reporter = new Reporter(System.out);
        System.setOut(System.err); // keeps library output out of the reports
        try {
            new LabInstance(List.of(arguments), reporter).run();
        } catch (IOException | InterruptedException | RuntimeException e) {
            reporter.report("failed", e);
        }
        System.exit(0); // even if client threads are still running
    }

    private void run() throws IOException, InterruptedException {
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        reporter.report("up");
        for (String line = commands.readLine(); line != null; line = commands.readLine()) {
            execute(Arrays.asList(line.split("\t", -1)));
        }
        stopWork();
        if (connection != null) {
            connection.locks().close(); // connections are closed when the process exits
        }
    }

    private void execute(List<String> command) throws IOException, InterruptedException {
        switch (command.get(0)) {
            case "work" ->
                work(LockKind.valueOf(command.get(1)), command.get(2), StoreAddress.of(command.subList(3, 7)));
            case "cut" -> cut(Boolean.parseBoolean(command.get(1)));
            default -> throw new IllegalArgumentException("An instance knows no command '" + command.get(0) + "'");
        }
    }

    private void work(LockKind kind, String epoch, StoreAddress address) throws IOException, InterruptedException {
        stopWork();
        Connection current = connect(address);
        worker = new Thread(
                new Worker(
                        current.locks(),
                        kind,
                        new Worker.Choice(epoch, address.backend()),
                        workMillis,
                        current.store().network()::isCut,
                        reporter),
                "worker");
        worker.setDaemon(true);
        worker.start();
    }

    private Connection connect(StoreAddress address) throws IOException {
        Connection current = connection;
        if (current != null && current.address().equals(address)) {
            return current;
        }
        if (current != null) {
            current.close();
        }
        Store store = Store.open(address, namespace);
        LockEngine locks = LockEngine.builder(store.backend())
                .application("laboratory")
                .instance(name)
                .leaseTime(LEASE_TIME)
                .listener(reporter)
                .build();
        current = new Connection(address, store, locks);
        connection = current;
        return current;
    }

    private void cut(boolean cut) {
        if (connection != null) {
            connection.store().network().cut(cut);
        }
    }

    private void stopWork() throws InterruptedException {
        if (worker != null) {
            worker.interrupt();
            worker.join();
        }
    }
}
