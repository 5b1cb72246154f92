package io.distributedlock.sample.lab.instance;

import io.distributedlock.LeaseInfo;
import io.distributedlock.LockListener;
import java.io.PrintStream;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports this instance's events to the laboratory, one per line. */
final class Reporter implements LockListener {

    private final PrintStream out;

    Reporter(PrintStream out) {
        this.out = out;
    }

    /** Sends an event type and its values, separated by tabs. */
    void report(Object... fields) {
        out.println(Stream.of(fields).map(String::valueOf).collect(Collectors.joining("\t")));
        out.flush();
    }

    @Override
    public void renewed(LeaseInfo lease) {
        report("renew");
    }

    @Override
    public void renewalFailed(LeaseInfo lease, Throwable cause) {
        report("renewal-failed");
    }
}
