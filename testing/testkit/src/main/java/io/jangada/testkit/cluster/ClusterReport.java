package io.jangada.testkit.cluster;

/**
 * The events of a test cluster, such as elections, proposals and power failures. It is added to each failure as a
 * suppressed exception, so that test frameworks print it.
 */
public final class ClusterReport extends RuntimeException {
    private static final long serialVersionUID = 1L;

    ClusterReport(ClusterEvents events) {
        super("the cluster did this:\n" + events);
    }
}
