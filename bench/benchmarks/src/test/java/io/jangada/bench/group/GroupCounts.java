package io.jangada.bench.group;

import io.jangada.bench.measure.Counters;
import io.jangada.bench.measure.Load;
import io.jangada.bench.measure.MeasuredProcess;
import io.jangada.bench.measure.Processes;
import java.io.IOException;
import java.util.Map;

/**
 * The costs that only hosts with many groups have, on {@link SteppedHosts}.
 *
 * @param slowBytecodes for a command that takes 300 ms
 * @param singleBytecodes for a command to an idle group, without the work of the idle hosts
 * @param heapBytes of an idle replica
 * @param messages for a new group
 */
record GroupCounts(double slowBytecodes, double singleBytecodes, double heapBytes, double messages) {
    /** Doubles the number of groups at the end. */
    static GroupCounts of(MeasuredProcess hosts, Counters counters, int groups)
            throws IOException, InterruptedException {
        double slow = sum(counters.bytecodes(load(hosts, "slow", 8 * groups)));
        // The first sync after a load encodes the rows of that load.
        load(hosts, "single", groups).run();
        double single = sum(counters.bytecodes(load(hosts, "single", groups)))
                - sum(counters.bytecodes(load(hosts, "rest", groups)));
        long heap = Long.parseLong(hosts.ask("objects"));
        load(hosts, "groups", groups).run();
        double heapBytes = (Long.parseLong(hosts.ask("objects")) - heap) / (double) (Cluster.NODES * groups);
        return new GroupCounts(slow, single, heapBytes, Double.parseDouble(hosts.ask("messages")));
    }

    private static Processes.Execution load(MeasuredProcess hosts, String name, int requests) {
        return () -> Load.Result.of(hosts.ask(name + " " + requests));
    }

    static double sum(Map<String, Double> methods) {
        return methods.values().stream().reduce(0.0, Double::sum);
    }
}
