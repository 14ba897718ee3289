package io.jangada.node.running;

import static io.jangada.api.internal.GroupScope.inGroup;
import static java.util.Objects.requireNonNull;

import io.jangada.api.RuntimeSettings;
import io.jangada.api.internal.SafeText;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.Timing;
import io.jangada.node.NodeConfig;
import io.jangada.node.SnapshotPolicy;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The current configuration of a node, and the rules for changing it. Thread-safe. */
public final class CurrentConfig {
    private static final Logger LOG = LoggerFactory.getLogger(CurrentConfig.class);

    private final int maxChunkBytes;
    private final boolean hosted;
    private final Consumer<NodeConfig> listener;
    private volatile NodeConfig config;

    /** @param listener gets each new configuration, in order */
    public CurrentConfig(NodeConfig initial, boolean hosted, Consumer<NodeConfig> listener) {
        this.config = initial;
        this.hosted = hosted;
        this.maxChunkBytes = initial.raft().snapshots().maxChunkBytes();
        this.listener = listener;
    }

    public NodeConfig current() {
        return config;
    }

    public RaftConfig raft() {
        return config.raft();
    }

    public Duration requestTimeout() {
        return config.requestTimeout();
    }

    int inboxCapacity() {
        return config.inboxCapacity();
    }

    public RuntimeSettings settings() {
        NodeConfig current = config;
        SnapshotPolicy policy = current.snapshots();
        return new RuntimeSettings(
                current.raft().timing(),
                current.requestTimeout(),
                policy.everyEntries(),
                policy.everyBytes(),
                policy.interval(),
                current.raft().snapshots());
    }

    /** See {@link io.jangada.api.RaftNode#reconfigure}. */
    public synchronized void change(UnaryOperator<RuntimeSettings> change) {
        RuntimeSettings next = requireNonNull(change.apply(settings()), "change has returned null");
        if (next.equals(settings())) {
            return;
        }
        if (hosted && !next.timing().equals(raft().timing())) {
            throw new IllegalArgumentException(
                    inGroup("Cannot change the timing of one group: all groups of a host share"
                            + " their heartbeats. Restart the hosts with another timing"));
        }
        NodeConfig changed = new NodeConfig(
                raft().reconfigured(next.timing(), next.snapshotLimits()),
                config.group(),
                next.requestTimeout(),
                config.inboxCapacity(),
                config.maxUnappliedEntries(),
                new SnapshotPolicy(next.snapshotEntries(), next.snapshotBytes(), next.snapshotInterval()));
        requireStableLeader(raft().timing(), next.timing());
        requireStableLeader(next.timing(), raft().timing());
        if (next.snapshotLimits().maxChunkBytes() > maxChunkBytes) {
            throw new IllegalArgumentException(inGroup("Cannot raise maxChunkBytes above " + maxChunkBytes
                    + ": the connections were sized for this value. Restart all " + (hosted ? "hosts" : "nodes")
                    + " with the new one"));
        }
        config = changed;
        listener.accept(changed);
        LOG.info(inGroup("node {} now has {}"), raft().self(), SafeText.escape(next));
    }

    /** Checks that two timings fit together, because the nodes of a group change one after the other. */
    private static void requireStableLeader(Timing leader, Timing follower) {
        if (follower.electionTimeoutMinNanos() / 2 < leader.heartbeatIntervalNanos()) {
            throw new IllegalArgumentException(
                    inGroup("Cannot change the timing in one step: a follower with an election"
                            + " timeout of " + follower.electionTimeoutMinNanos() / 1e6
                            + " ms would depose a leader with a"
                            + " heartbeat interval of " + leader.heartbeatIntervalNanos() / 1e6
                            + " ms. First give all nodes"
                            + " the shorter heartbeat interval with the longer election timeouts"));
        }
    }
}
