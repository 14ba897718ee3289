package io.jangada.bench.run;

import java.io.IOException;
import java.util.Set;

/**
 * One entry in the table of loads. Measurements that can share a started cluster belong to one load.
 *
 * @param name selects the load on the command line
 * @param group selects the load together with related ones
 * @param description one line for {@code --help}
 * @param others the systems that can run the load in addition to this build: the baseline, and at most one peer
 */
public record Workload(String name, String group, String description, Set<Contender.Kind> others, Body body) {
    /** Starts a system, measures it once, and stops it. */
    @FunctionalInterface
    public interface Body {
        void run(Contender system, Settings settings, Figures figures) throws IOException, InterruptedException;
    }
}
