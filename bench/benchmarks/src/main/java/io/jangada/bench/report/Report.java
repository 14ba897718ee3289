package io.jangada.bench.report;

import java.util.List;

/**
 * The results of a benchmark.
 *
 * @param facts sentences about the machine and the method
 */
public record Report(String title, List<String> facts, List<Table> tables, List<Chart> charts) {}
