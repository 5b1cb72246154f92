package io.distributedlock.benchmarks.child;

import java.util.List;

/** A command that a child JVM executes for its parent. */
interface Command {

    /**
     * Executes the command.
     *
     * @param arguments the words after the command name
     * @return the reply, without line breaks
     * @throws Exception if the command fails
     */
    String run(List<String> arguments) throws Exception;
}
