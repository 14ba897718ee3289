package io.jangada.core.config;

import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.util.function.Predicate;

/**
 * The configuration of one core.
 *
 * @param self the ID of this node
 * @param membership the initial membership, which must be the same on every node that starts the group;
 *     {@link Membership#NONE} on a node that joins later. A membership in the log or in a snapshot overrides it
 * @param freesSpace returns whether a command frees disk space, so that it is accepted while the disk is nearly full.
 *     Must not throw
 */
public record RaftConfig(
        NodeId self,
        Membership membership,
        Timing timing,
        Limits limits,
        SnapshotLimits snapshots,
        Options options,
        Predicate<byte[]> freesSpace) {
    public RaftConfig {
        if (!membership.isNone() && !membership.isMember(self)) {
            throw new IllegalArgumentException("node " + self + " is not in the initial membership "
                    + membership.members() + "; add it, or start it without a membership to join an existing group");
        }
    }

    /** Creates a configuration in which no command frees space. */
    public RaftConfig(
            NodeId self,
            Membership membership,
            Timing timing,
            Limits limits,
            SnapshotLimits snapshots,
            Options options) {
        this(self, membership, timing, limits, snapshots, options, command -> false);
    }

    /** Creates a configuration with the default snapshot limits. */
    public RaftConfig(NodeId self, Membership membership, Timing timing, Limits limits, Options options) {
        this(self, membership, timing, limits, SnapshotLimits.DEFAULT, options);
    }

    /** Returns a configuration with the default timing, limits and options. */
    public static RaftConfig of(NodeId self, Membership membership) {
        return new RaftConfig(
                self, membership, Timing.DEFAULT, Limits.DEFAULT, SnapshotLimits.DEFAULT, Options.DEFAULT);
    }

    /** Returns a copy in which these commands free space. */
    public RaftConfig withFreesSpace(Predicate<byte[]> commands) {
        return new RaftConfig(self, membership, timing, limits, snapshots, options, commands);
    }

    public RaftConfig withOptions(Options changed) {
        return new RaftConfig(self, membership, timing, limits, snapshots, changed, freesSpace);
    }

    /**
     * Returns a copy with other settings for a running node.
     *
     * @throws IllegalArgumentException if the change could make a read stale
     */
    public RaftConfig reconfigured(Timing newTiming, SnapshotLimits newSnapshots) {
        if (options.leaseReads() && newTiming.electionTimeoutMinNanos() != timing.electionTimeoutMinNanos()) {
            throw new IllegalArgumentException("Cannot change the shortest election timeout while lease reads are on:"
                    + " it is the length of a lease, and a read can be stale if two nodes disagree about it. Stop all"
                    + " nodes, and start them with the new timing");
        }
        return new RaftConfig(self, membership, newTiming, limits, newSnapshots, options, freesSpace);
    }
}
