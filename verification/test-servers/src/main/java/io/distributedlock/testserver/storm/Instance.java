package io.distributedlock.testserver.storm;

import static org.assertj.core.api.Assertions.assertThat;

import io.distributedlock.testserver.ChildJvm;
import io.distributedlock.testserver.Signal;
import io.distributedlock.testserver.TcpProxy;
import io.distributedlock.testserver.storm.StormProcess.Command;
import io.distributedlock.testserver.storm.StormProcess.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An application instance in a storm: a JVM with its own network path to each server. */
final class Instance implements AutoCloseable {

    /** The start of the line on which a process names the location of the library's classes. */
    static final String LIBRARY = "Library: ";

    private static final Pattern ADDRESS = Pattern.compile("127\\.0\\.0\\.1:(\\d+)");
    private static final int CALLERS = Integer.getInteger("storm.callers", 3);
    private static final int OWN_LOCKS_PER_CALLER = 8;

    /** The one-way latency of a distant server. */
    static final Duration DISTANCE = Duration.ofMillis(50);

    enum Fault {
        KILL(false),
        PAUSE(false),
        PAUSE_PAST_EXPIRY(false),
        CUT(true),
        PARTITION_PAST_EXPIRY(true),
        SLOW_REPLIES(true),
        LOST_REPLIES(true),
        LATE_REQUESTS(true);

        final boolean needsProxy;

        Fault(boolean needsProxy) {
            this.needsProxy = needsProxy;
        }
    }

    private final Class<?> main;
    private final Store store;
    private final Path historyPrefix;
    private final Random seeds;
    private final boolean released;
    private final List<TcpProxy> network = new ArrayList<>();
    private final List<String> arguments = new ArrayList<>();
    private volatile @Nullable ChildJvm jvm;
    private int starts;

    Instance(Class<?> main, Store store, Path historyPrefix, long seed, boolean released) throws IOException {
        this.main = main;
        this.store = store;
        this.historyPrefix = historyPrefix;
        this.seeds = new Random(seed);
        this.released = released;
        for (String argument : store.arguments) {
            arguments.add(store.proxied ? throughProxies(argument) : argument);
        }
    }

    private String throughProxies(String argument) throws IOException {
        StringBuilder result = new StringBuilder();
        Matcher address = ADDRESS.matcher(argument);
        while (address.find()) {
            TcpProxy proxy = new TcpProxy(Integer.parseInt(address.group(1)));
            network.add(proxy);
            address.appendReplacement(result, proxy.address());
        }
        return address.appendTail(result).toString();
    }

    void launch() throws IOException {
        String[] words = arguments.toArray(String[]::new);
        jvm = released ? ChildJvm.startReleased(main, words) : ChildJvm.start(main, words);
        String name = historyPrefix.getFileName().toString();
        int ownLocks = store.reusesKeys ? OWN_LOCKS_PER_CALLER * CALLERS : 0;
        new Settings(name, historyPrefix + "." + ++starts, seeds.nextLong(), CALLERS, ownLocks, store.keepsNotes)
                .lines()
                .forEach(jvm()::say);
    }

    /** Returns the name of the current process in the history. */
    String process() {
        return historyPrefix.getFileName() + "." + starts;
    }

    boolean isReleased() {
        return released;
    }

    void assertLibraryIn(Path folder) {
        assertThat(jvm().awaitLine(line -> line.startsWith(LIBRARY), Storm.TIMEOUT))
                .contains(folder.getFileName().toString());
    }

    void send(Command command) {
        jvm().say(command.name());
    }

    void await(Command command) {
        jvm().awaitLine(command.name()::equals, Storm.TIMEOUT);
    }

    /** Delays the last of several network paths, so that requests and replies on the others overtake it. */
    void skewNetwork() {
        if (network.size() > 1) {
            TcpProxy distant = network.getLast();
            distant.delayRequests(DISTANCE);
            distant.delayReplies(DISTANCE);
        }
    }

    /** Injects a fault, and returns when it is over. */
    void suffer(Fault fault, Duration time) throws IOException, InterruptedException {
        switch (fault) {
            case KILL -> {
                jvm().close();
                launch();
                send(Command.START);
                await(Command.START);
            }
            case PAUSE -> pause(time);
            case PAUSE_PAST_EXPIRY -> pause(store.expiry.plus(time));
            case CUT -> partition(time);
            case PARTITION_PAST_EXPIRY -> partition(store.expiry.plus(time));
            case SLOW_REPLIES -> {
                network.forEach(proxy -> proxy.delayReplies(time.dividedBy(4)));
                sleep(time.multipliedBy(2));
                network.forEach(proxy -> proxy.delayReplies(Duration.ZERO));
                skewNetwork();
            }
            case LOST_REPLIES -> {
                network.forEach(TcpProxy::loseReplies);
                sleep(time);
                network.forEach(TcpProxy::cut);
            }
            case LATE_REQUESTS -> {
                network.forEach(proxy -> proxy.holdRequestsUntilClosed(time));
                sleep(time);
                network.forEach(TcpProxy::cutClients);
            }
        }
    }

    private void pause(Duration time) throws InterruptedException {
        jvm().send(Signal.STOP);
        sleep(time);
        jvm().send(Signal.CONT);
    }

    private void partition(Duration time) throws InterruptedException {
        network.forEach(TcpProxy::goDown);
        sleep(time);
        network.forEach(TcpProxy::restore);
    }

    /** Lets a fault last. There is no event to wait for. */
    static void sleep(Duration time) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(time.toNanos());
    }

    private ChildJvm jvm() {
        return Objects.requireNonNull(jvm, "The instance was not launched");
    }

    @Override
    public void close() throws IOException {
        if (jvm != null) {
            jvm.close();
        }
        for (TcpProxy proxy : network) {
            proxy.close();
        }
    }
}
