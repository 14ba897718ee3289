package io.jangada.node.host;

import io.jangada.core.message.GroupRow;
import io.jangada.core.model.NodeId;
import java.util.Map;

/**
 * The attitude of a host to leaderships. It travels as the row of group 0 in the heartbeats, which older versions
 * neither send nor read. The codes are part of the wire format.
 */
enum LeaderPolicy {
    /** The host takes leaderships only by elections, by priorities, on request, or from a draining host. */
    PASSIVE(0),
    /** The host also takes leaderships from hosts that have more. */
    SPREADS(1),
    /** The host wants no leadership. */
    DRAINS(2);

    private final long code;

    LeaderPolicy(long code) {
        this.code = code;
    }

    void addTo(Map<Long, GroupRow> table) {
        if (this != PASSIVE) {
            table.put(HostHeartbeats.GROUP.value(), new GroupRow(0, false, code, NodeId.NONE));
        }
    }

    static LeaderPolicy in(Map<Long, GroupRow> table) {
        GroupRow row = table.get(HostHeartbeats.GROUP.value());
        for (LeaderPolicy policy : values()) {
            if (row != null && row.term() == policy.code) {
                return policy;
            }
        }
        return PASSIVE;
    }
}
