package io.distributedlock.benchmarks.growth;

import io.distributedlock.benchmarks.adapter.Store;
import java.io.IOException;

/** The JVM that measures one part on one store. The process ends afterwards, so nothing is closed. */
final class GrowthMain {

    private GrowthMain() {}

    /**
     * Prints a line for each size.
     *
     * @param arguments store, address, part, the time limit for names in seconds, and the sizes
     */
    @SuppressWarnings("SystemOut") // the parent reads the lines
    public static void main(String... arguments) throws IOException {
        Store store = Store.valueOf(arguments[0]);
        String address = arguments[1];
        Part part = Part.valueOf(arguments[2]);
        Counters counters = Counters.of(store, address);
        CountingRelay relay = new CountingRelay(address);
        Measurement measurement = switch (part) {
            case WAITERS -> new FullSemaphore(new Instances(store, relay.address()), counters, relay);
            case INSTANCES -> new HotName(new Instances(store, relay.address()), counters, relay);
            case NAMES -> new NamesUsedOnce(new Instances(store, address), counters, Long.parseLong(arguments[3]));
        };
        for (int i = 4; i < arguments.length; i++) {
            int size = Integer.parseInt(arguments[i]);
            Line line;
            try {
                line = measurement.measure(size);
            } catch (Exception e) {
                line = Line.withoutFigures(Line.load(part, size), "failed: " + e, true);
            }
            System.out.println(line.encode());
        }
        Runtime.getRuntime().halt(0);
    }
}
