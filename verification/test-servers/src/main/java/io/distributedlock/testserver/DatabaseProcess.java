package io.distributedlock.testserver;

import io.distributedlock.testreport.ServerStartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A database server on a free port of 127.0.0.1, with its data in a temporary directory. */
final class DatabaseProcess extends ServerProcess {

    /** A zone with daylight saving time, as on many servers. */
    private static final String TIME_ZONE = "Europe/Berlin";

    private final List<String> asUser;
    private final int port;
    private final Consumer<Process> shutdown;
    private String readyMessage = "";
    private List<String> command = List.of();

    /** The length of the log before the last start. */
    private volatile int logged;

    DatabaseProcess(String name, Consumer<Process> shutdown) throws IOException {
        super(name);
        this.asUser = directory.giveToOrdinaryUser();
        this.port = ServerPorts.reserve();
        this.shutdown = shutdown;
    }

    String port() {
        return Integer.toString(port);
    }

    String address() {
        return "127.0.0.1:" + port;
    }

    /** Returns the directory that {@link #make} has to create. */
    Path data() {
        return directory.path().resolve("data");
    }

    /** Runs the command that creates the data of a new server. */
    void make(String... command) throws IOException {
        if (logging(program(List.of(command)))
                        .start()
                        .onExit()
                        .orTimeout(60, TimeUnit.SECONDS)
                        .join()
                        .exitValue()
                != 0) {
            throw new ServerStartException(command[0] + " failed: " + Files.readString(log()), null);
        }
    }

    /** Returns when the server has logged that it is ready. */
    void start(String readyMessage, String... command) {
        this.readyMessage = readyMessage;
        this.command = List.of(command);
        start();
    }

    @Override
    ProcessBuilder program() throws IOException {
        logged = Files.exists(log()) ? Files.readString(log()).length() : 0;
        return program(command);
    }

    @Override
    boolean isReady() throws IOException {
        return Files.readString(log()).substring(logged).contains(readyMessage);
    }

    /** Kills the server with all its processes. */
    void kill() {
        List<ProcessHandle> children = running().descendants().toList();
        running().destroyForcibly();
        awaitEnd();
        children.forEach(ProcessHandle::destroyForcibly);
        children.forEach(child -> child.onExit().orTimeout(20, TimeUnit.SECONDS).join());
    }

    @Override
    void end(Process running) {
        shutdown.accept(running);
    }

    private ProcessBuilder program(List<String> words) {
        ProcessBuilder program = new ProcessBuilder(
                Stream.concat(asUser.stream(), words.stream()).toList());
        program.environment().put("TZ", TIME_ZONE);
        return program.directory(directory.path().toFile());
    }
}
