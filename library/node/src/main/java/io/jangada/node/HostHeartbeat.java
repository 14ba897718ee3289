package io.jangada.node;

import io.jangada.api.GroupId;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The heartbeat from one host to another, for all their groups. It is sent as the command of a {@link ForwardRequest}
 * in {@link SharedTransport#HOST_GROUP}, so each transport can carry it. {@code docs/internals/formats/wire.md} has the
 * bytes.
 *
 * @param version identifies the current table of the sender
 * @param acknowledged the version of the receiver's table that the sender has
 * @param table null if the receiver has acknowledged this version
 */
record HostHeartbeat(
        long version, long acknowledged, @Nullable Map<GroupId, GroupRow> table) {
    private static final int HEADER_BYTES = 17;
    private static final int ROW_BYTES = 33;
    private static final byte WITHOUT_TABLE = 0;
    private static final byte WITH_TABLE = 1;

    Message toMessage(NodeId from, NodeId to) {
        ByteBuffer bytes = ByteBuffer.allocate(HEADER_BYTES + (table == null ? 0 : table.size() * ROW_BYTES));
        bytes.put(table == null ? WITHOUT_TABLE : WITH_TABLE).putLong(version).putLong(acknowledged);
        if (table != null) {
            table.forEach((group, row) -> bytes.putLong(group.value())
                    .putLong(row.identity())
                    .put((byte) (row.committed() ? 1 : 0))
                    .putLong(row.term())
                    .putLong(row.leader().value()));
        }
        return new ForwardRequest(from, to, 0, 0, bytes.array());
    }

    /** Returns the heartbeat in a message, or null if this version cannot read one in it. */
    static @Nullable HostHeartbeat of(Message message) {
        if (!(message instanceof ForwardRequest request) || request.command().length % ROW_BYTES != HEADER_BYTES) {
            return null;
        }
        ByteBuffer bytes = ByteBuffer.wrap(request.command());
        byte kind = bytes.get();
        long version = bytes.getLong();
        long acknowledged = bytes.getLong();
        if (kind != WITH_TABLE) {
            return kind == WITHOUT_TABLE ? new HostHeartbeat(version, acknowledged, null) : null;
        }
        Map<GroupId, GroupRow> table = new HashMap<>();
        while (bytes.hasRemaining()) {
            table.put(
                    new GroupId(bytes.getLong()),
                    new GroupRow(bytes.getLong(), bytes.get() != 0, bytes.getLong(), new NodeId(bytes.getLong())));
        }
        return new HostHeartbeat(version, acknowledged, table);
    }
}
