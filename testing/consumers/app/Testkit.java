package app;

import io.jangada.api.StateMachine;
import io.jangada.testkit.cluster.TestCluster;

/** A test cluster applies a command. */
public final class Testkit implements StateMachine<String> {
    @Override
    public String apply(long index, long term, byte[] command) {
        return command.length + " bytes";
    }

    public static void main(String[] args) {
        try (var cluster = TestCluster.of(3, Testkit::new)) {
            Checks.contains(cluster.propose("red"), "3 bytes");
        }
    }
}
