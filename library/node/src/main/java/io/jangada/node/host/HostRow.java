package io.jangada.node.host;

import io.jangada.core.message.GroupRow;
import io.jangada.core.model.NodeId;
import java.util.Map;

/**
 * The state of a host itself. It is the row of group 0 in the heartbeats, which older versions neither send nor read.
 *
 * @param lagNanos the {@link LoopLag} of the host, or 0 if it is too short to disturb an election
 */
record HostRow(LeaderPolicy policy, long lagNanos) {
    static final HostRow ABSENT = new HostRow(LeaderPolicy.PASSIVE, 0);

    void addTo(Map<Long, GroupRow> table) {
        if (!equals(ABSENT)) {
            table.put(HostHeartbeats.GROUP.value(), new GroupRow(lagNanos, false, policy.code(), NodeId.NONE));
        }
    }

    static HostRow in(Map<Long, GroupRow> table) {
        GroupRow row = table.get(HostHeartbeats.GROUP.value());
        return row == null ? ABSENT : new HostRow(LeaderPolicy.of(row.term()), Math.max(0, row.identity()));
    }
}
