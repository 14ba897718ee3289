package io.jangada.node.host;

import io.jangada.core.message.GroupRow;
import io.jangada.core.model.NodeId;
import java.util.Map;

/**
 * The state of a host itself. It is the row of group 0 in the heartbeats.
 *
 * @param lagNanos the {@link LoopLag} of the host, or 0 if it is too short to disturb an election
 * @param otherLeaders the number of groups that the host leads and whose rows the receiver does not get. Among changed
 *     rows, it counts all groups that the host leads
 */
record HostRow(LeaderPolicy policy, long lagNanos, int otherLeaders) {
    static final HostRow ABSENT = new HostRow(LeaderPolicy.PASSIVE, 0, 0);

    void addTo(Map<Long, GroupRow> table) {
        NodeId count = otherLeaders == 0 ? NodeId.NONE : NodeId.of(otherLeaders);
        table.put(HostHeartbeats.GROUP.value(), new GroupRow(lagNanos, true, policy.code(), count));
    }

    /** Removes this row from a table, and returns it. */
    static HostRow takeFrom(Map<Long, GroupRow> table) {
        GroupRow row = table.remove(HostHeartbeats.GROUP.value());
        return row == null
                ? ABSENT
                : new HostRow(LeaderPolicy.of(row.term()), Math.max(0, row.identity()), (int)
                        row.leader().value());
    }
}
