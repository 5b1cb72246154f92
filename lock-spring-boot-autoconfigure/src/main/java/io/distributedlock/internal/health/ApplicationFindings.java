package io.distributedlock.internal.health;

import java.util.List;
import java.util.function.Supplier;

/**
 * What the health of a store reports about the application itself.
 *
 * @param fenceProblems why entering the application's fence would fail
 * @param configuration findings about the application's properties
 */
public record ApplicationFindings(Supplier<List<String>> fenceProblems, Supplier<List<String>> configuration) {}
