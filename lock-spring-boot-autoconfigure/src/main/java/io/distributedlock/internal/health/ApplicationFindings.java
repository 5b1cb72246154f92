package io.distributedlock.internal.health;

import java.util.List;
import java.util.function.Supplier;

/**
 * Problems in the application itself that the store's health check reports.
 *
 * @param fenceProblems why entering the application's fence would fail
 * @param configuration findings about the application's properties
 */
public record ApplicationFindings(Supplier<List<String>> fenceProblems, Supplier<List<String>> configuration) {}
