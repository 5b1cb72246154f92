package io.distributedlock.benchmarks.child;

import io.distributedlock.benchmarks.measure.LockLoad;
import io.distributedlock.benchmarks.measure.MappedGuard;
import io.distributedlock.benchmarks.measure.Threads;
import java.nio.file.Path;
import java.util.List;

/**
 * Runs threads that contend with other JVMs for one lock. Arguments: adapter, lock, threads, seconds, guard file,
 * number of the first worker.
 */
final class SharedSlice implements Command {

    private final Clients clients;

    SharedSlice(Clients clients) {
        this.clients = clients;
    }

    @Override
    public String run(List<String> arguments) throws Exception {
        LockLoad load = new LockLoad(
                Threads.platform(), Integer.parseInt(arguments.get(2)), Double.parseDouble(arguments.get(3)), 0);
        MappedGuard guard = new MappedGuard(Path.of(arguments.get(4)));
        return load.onSharedName(
                        clients.of(arguments.get(0)), arguments.get(1), guard, Integer.parseInt(arguments.get(5)))
                .toLine();
    }
}
