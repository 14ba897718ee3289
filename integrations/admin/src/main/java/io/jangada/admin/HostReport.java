package io.jangada.admin;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.StateComparison;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of a host or of a single node.
 *
 * @param endpoint the address of its {@link AdminServer}
 * @param address its address for other members
 * @param cluster the identity of the cluster of a host; null for a single node
 * @param usableBytes the free disk space above the reserve
 */
public record HostReport(
        String endpoint,
        NodeId id,
        String address,
        @Nullable ClusterId cluster,
        boolean draining,
        long usableBytes,
        List<Replica> replicas) {
    /**
     * The node of one group on this host.
     *
     * @param role the name of its {@link RoleName}, or LEARNER, JOINING, REMOVED, FAILED or STOPPED
     * @param members the latest membership that it knows, which may be outdated or uncommitted
     * @param lag the committed entries that it has not applied, by the highest commit index that any replica reports
     * @param snapshotBytes the size of its newest snapshot
     * @param logEntries the number of entries in its log
     * @param divergence the comparison that names this replica as a suspect; otherwise null
     */
    public record Replica(
            GroupId group,
            String role,
            NodeId leader,
            long term,
            MembershipAt members,
            long appliedIndex,
            long lag,
            long snapshotBytes,
            long logEntries,
            @Nullable StateComparison divergence) {
        /** Creates the report of a replica that is no suspect. */
        public Replica(
                GroupId group,
                String role,
                NodeId leader,
                long term,
                MembershipAt members,
                long appliedIndex,
                long lag,
                long snapshotBytes,
                long logEntries) {
            this(group, role, leader, term, members, appliedIndex, lag, snapshotBytes, logEntries, null);
        }
    }

    /** Returns the replica of a group on this host. */
    public Optional<Replica> replica(GroupId group) {
        return replicas.stream()
                .filter(replica -> replica.group().equals(group))
                .findFirst();
    }
}
