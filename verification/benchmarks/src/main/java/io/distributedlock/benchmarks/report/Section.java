package io.distributedlock.benchmarks.report;

import java.util.List;

/**
 * The results of one scenario.
 *
 * @param scenario the scenario's name
 * @param description a description of the load
 * @param rows one row per adapter
 */
public record Section(String scenario, String description, List<Row> rows) {}
