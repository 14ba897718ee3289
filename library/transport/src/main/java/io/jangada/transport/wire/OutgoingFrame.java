package io.jangada.transport.wire;

import io.jangada.api.GroupId;
import io.jangada.api.internal.EntryCodec;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.GroupRow;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.HistoryNotice;
import io.jangada.core.message.HostHeartbeat;
import io.jangada.core.message.Message;
import io.jangada.core.message.MovedNotice;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.Entry;
import io.jangada.core.model.MembershipCodec;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/**
 * A message to send, with the exact size of its frame, so that queues can count it and a buffer can be allocated for
 * it.
 *
 * <p>This is the only object that is allocated for each message. Any thread creates it; the thread of the connection
 * encodes it.
 */
public final class OutgoingFrame {
    private static final byte[] NOTHING = {};

    private final GroupId group;
    private final Message message;
    private final boolean extensible;
    private final MessageType type;
    private final byte[] membership;
    private final long bodyBytes;

    private OutgoingFrame(GroupId group, Message message, boolean extensible) {
        this.group = group;
        this.message = message;
        this.extensible = extensible;
        Message content = ReplicaMessage.unwrap(message);
        this.type = MessageType.of(content);
        this.membership = membershipOf(content);
        this.bodyBytes = variableBytesOf(content, extensible) + type.fixedBytes() + membership.length;
    }

    /**
     * Creates the frame of a message for a peer that reads no extensible frames. It has the base form of an extension
     * message.
     *
     * @throws IllegalArgumentException if the message contains a membership, or a membership change, with a text or
     *     list that is too long to encode
     */
    public static OutgoingFrame of(GroupId group, Message message) {
        return new OutgoingFrame(group, ExtensionCodec.encode(message), false);
    }

    /** Creates an extensible frame, in which each message has its own type. Fails as {@link #of} does. */
    public static OutgoingFrame extensible(GroupId group, Message message) {
        return new OutgoingFrame(group, message, true);
    }

    public GroupId group() {
        return group;
    }

    public Message message() {
        return message;
    }

    /**
     * Returns the size of the whole frame in bytes, with the length field and the checksum. It may exceed the limit for
     * frames.
     */
    public long size() {
        return needsBatch() ? FrameLayout.BATCH_OVERHEAD_BYTES + sizeInBatch() : FrameLayout.OVERHEAD_BYTES + bodyBytes;
    }

    public byte[] toBytes() {
        ByteBuffer target = ByteBuffer.allocate(Math.toIntExact(size()));
        new FrameEncoder(target).encode(this);
        return target.array();
    }

    public boolean namesReplicas() {
        return message instanceof ReplicaMessage;
    }

    boolean isExtensible() {
        return extensible;
    }

    /** Returns whether the frame is a batch even if it is alone. Only a batch has fields for replicas. */
    boolean needsBatch() {
        return extensible || namesReplicas();
    }

    long sizeInBatch() {
        return FrameLayout.PART_HEADER_BYTES + (namesReplicas() ? FrameLayout.REPLICAS_BYTES : 0) + bodyBytes;
    }

    long bodyBytes() {
        return bodyBytes;
    }

    /** Returns the kind of connection that carries the message. */
    public ConnectionKind kind() {
        return type == MessageType.SNAPSHOT_REQUEST ? ConnectionKind.BULK : ConnectionKind.MESSAGES;
    }

    MessageType type() {
        return type;
    }

    /** Returns the encoded membership or membership change in the message; empty if there is none. */
    byte[] membership() {
        return membership;
    }

    private static byte[] membershipOf(Message message) {
        if (message instanceof HistoryNotice notice) {
            return MembershipCodec.encode(notice.latest().membership());
        } else if (message instanceof MovedNotice notice) {
            return MembershipCodec.encode(notice.members());
        } else if (message instanceof SnapshotRequest request) {
            return MembershipCodec.encode(request.snapshot().membership().membership());
        }
        return message instanceof ChangeRequest request ? MembershipCodec.encode(request.change()) : NOTHING;
    }

    /** Returns the bytes of a body in addition to its fixed fields and its membership. */
    private static long variableBytesOf(Message message, boolean extensible) {
        if (message instanceof AppendRequest request) {
            return sizeOf(request.entries(), extensible ? Long.BYTES : 0);
        } else if (message instanceof HeartbeatResponse) {
            return extensible ? 2 * Long.BYTES : 0;
        } else if (message instanceof ForwardRequest request) {
            return request.command().length;
        } else if (message instanceof SnapshotRequest request) {
            return request.chunk().length;
        } else if (message instanceof RepairResponse response) {
            return sizeOf(response.entries(), 0);
        }
        Map<Long, GroupRow> table = message instanceof HostHeartbeat heartbeat ? heartbeat.table() : null;
        return table == null ? 0 : (long) table.size() * MessageType.GROUP_ROW_BYTES;
    }

    private static long sizeOf(List<Entry> entries, int originBytes) {
        long size = 0;
        for (int i = 0; i < entries.size(); i++) {
            size += (long) EntryCodec.HEADER_BYTES
                    + originBytes
                    + entries.get(i).payload().length;
        }
        return size;
    }
}
