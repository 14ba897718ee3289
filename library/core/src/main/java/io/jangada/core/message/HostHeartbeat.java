package io.jangada.core.message;

import io.jangada.core.model.NodeId;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The heartbeat from one host to another, for all their groups. It belongs to no group, so {@code Raft} ignores it.
 *
 * <p>The table is shared, not copied. Do not modify it.
 *
 * @param version identifies the current table of the sender
 * @param acknowledged the version of the receiver's table that the sender has, or 0
 * @param table the row of each running group by its id; null if the receiver does not need it. Hosts send each other
 *     changed rows in another message.
 */
public record HostHeartbeat(
        NodeId from,
        NodeId to,
        long version,
        long acknowledged,
        @Nullable Map<Long, GroupRow> table) implements ExtensionMessage {}
