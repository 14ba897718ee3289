package io.jangada.bench.group;

import io.jangada.bench.BenchFolder;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The options of all scenarios.
 *
 * @param parent a folder on the disk to measure
 * @param seconds the duration of each measurement
 * @param outstanding the commands in progress during a disturbance
 * @param size the entries of the longest log, and the keys of the largest store
 */
record ScenarioSetup(Path parent, int heapMebibytes, int warmUpSeconds, int seconds, int outstanding, int size) {

    /** Measures a cluster. */
    @FunctionalInterface
    interface Measurement {
        void run(Cluster cluster) throws IOException, InterruptedException;
    }

    /**
     * Starts a cluster, warms it up, measures it, compares its nodes, and deletes it.
     *
     * @param properties the properties of {@link NodeControl} to enable
     */
    void withCluster(int members, List<String> properties, Measurement measurement)
            throws IOException, InterruptedException {
        withCluster(members, Duration.ZERO, properties, measurement);
    }

    /** Measures a cluster with this round trip between its nodes. */
    void withCluster(int members, Duration roundTrip, List<String> properties, Measurement measurement)
            throws IOException, InterruptedException {
        withCluster(Library.JANGADA.command(heapMebibytes, javaOptions(properties)), members, roundTrip, cluster -> {
            // The compilers of all nodes share the cores.
            cluster.warmUp(warmUpSeconds * members / Cluster.NODES);
            measurement.run(cluster);
        });
    }

    /** Returns the options that enable these system properties. */
    static String[] javaOptions(List<String> properties) {
        return properties.stream().map(name -> "-D" + name + "=true").toArray(String[]::new);
    }

    /** Measures a cluster of nodes that this command starts, without a warm-up. */
    void withCluster(List<String> command, int members, Duration roundTrip, Measurement measurement)
            throws IOException, InterruptedException {
        Path folder = BenchFolder.begin(parent);
        try (Cluster cluster = Cluster.start(command, members, folder, roundTrip)) {
            measurement.run(cluster);
            cluster.requireEqualNodes();
        } finally {
            BenchFolder.end(folder);
        }
    }
}
