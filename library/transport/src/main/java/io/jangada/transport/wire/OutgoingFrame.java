package io.jangada.transport.wire;

import io.jangada.api.GroupId;
import io.jangada.api.spi.EntryCodec;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.ExtensionMessage;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.FoundingQuery;
import io.jangada.core.message.FoundingReport;
import io.jangada.core.message.GroupRow;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.HistoryNotice;
import io.jangada.core.message.HostHeartbeat;
import io.jangada.core.message.Message;
import io.jangada.core.message.MessageHandler;
import io.jangada.core.message.MovedNotice;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.message.ReadIndexResponse;
import io.jangada.core.message.RemovalQuery;
import io.jangada.core.message.RemovalReport;
import io.jangada.core.message.RepairRequest;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.message.ReplicaNotice;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.message.StateNotice;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.message.TransferNotice;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.Entry;
import io.jangada.core.model.MembershipCodec;
import java.util.List;
import java.util.Map;

/**
 * A message to send, with the exact size of its frame, so that queues can count it and a buffer can be allocated for
 * it.
 *
 * <p>This is the only object that is allocated for each message. Any thread creates it; the thread of the connection
 * encodes it.
 */
public final class OutgoingFrame implements MessageHandler {
    private static final byte[] NOTHING = {};

    private final GroupId group;
    private final Message message;
    private final boolean extensible;
    private MessageType type = MessageType.VOTE_RESPONSE;
    private long bodyBytes;
    private byte[] membership = NOTHING;

    private OutgoingFrame(GroupId group, Message message, boolean extensible) {
        this.group = group;
        this.message = message;
        this.extensible = extensible;
        Message content = ReplicaMessage.unwrap(message);
        if (content instanceof ExtensionMessage extension) {
            onExtension(extension);
        } else {
            content.accept(this);
        }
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

    private void is(MessageType type, long variableBytes) {
        this.type = type;
        this.bodyBytes = type.fixedBytes() + variableBytes;
    }

    private void onExtension(ExtensionMessage extension) {
        if (extension instanceof HostHeartbeat heartbeat) {
            Map<Long, GroupRow> table = heartbeat.table();
            is(MessageType.HOST_HEARTBEAT, table == null ? 0 : (long) table.size() * MessageType.GROUP_ROW_BYTES);
        } else if (extension instanceof RemovalQuery) {
            is(MessageType.REMOVAL_QUERY, 0);
        } else if (extension instanceof RemovalReport) {
            is(MessageType.REMOVAL_REPORT, 0);
        } else if (extension instanceof FoundingQuery) {
            is(MessageType.FOUNDING_QUERY, 0);
        } else if (extension instanceof FoundingReport) {
            is(MessageType.FOUNDING_REPORT, 0);
        } else if (extension instanceof ReplicaNotice) {
            is(MessageType.REPLICA_NOTICE, 0);
        } else if (extension instanceof StateNotice) {
            is(MessageType.STATE_NOTICE, 0);
        } else if (extension instanceof TransferNotice) {
            is(MessageType.TRANSFER_NOTICE, 0);
        } else if (extension instanceof HistoryNotice notice) {
            membership = MembershipCodec.encode(notice.latest().membership());
            is(MessageType.HISTORY_NOTICE, membership.length);
        } else if (extension instanceof MovedNotice notice) {
            membership = MembershipCodec.encode(notice.members());
            is(MessageType.MOVED_NOTICE, membership.length);
        } else {
            throw new IllegalArgumentException(extension + " has no message type");
        }
    }

    @Override
    public void onPreVoteRequest(PreVoteRequest message) {
        is(MessageType.PRE_VOTE_REQUEST, 0);
    }

    @Override
    public void onPreVoteResponse(PreVoteResponse message) {
        is(MessageType.PRE_VOTE_RESPONSE, 0);
    }

    @Override
    public void onVoteRequest(VoteRequest message) {
        is(MessageType.VOTE_REQUEST, 0);
    }

    @Override
    public void onVoteResponse(VoteResponse message) {
        is(MessageType.VOTE_RESPONSE, 0);
    }

    @Override
    public void onAppendRequest(AppendRequest message) {
        long origins = extensible ? (long) Long.BYTES * message.entries().size() : 0;
        is(MessageType.APPEND_REQUEST, sizeOf(message.entries()) + origins);
    }

    private static long sizeOf(List<Entry> entries) {
        long size = 0;
        for (Entry entry : entries) {
            size += (long) EntryCodec.HEADER_BYTES + entry.payload().length;
        }
        return size;
    }

    @Override
    public void onAppendResponse(AppendResponse message) {
        is(MessageType.APPEND_RESPONSE, 0);
    }

    @Override
    public void onHeartbeatRequest(HeartbeatRequest message) {
        is(MessageType.HEARTBEAT_REQUEST, 0);
    }

    @Override
    public void onHeartbeatResponse(HeartbeatResponse message) {
        is(MessageType.HEARTBEAT_RESPONSE, extensible ? 2 * Long.BYTES : 0);
    }

    @Override
    public void onReadIndexRequest(ReadIndexRequest message) {
        is(MessageType.READ_INDEX_REQUEST, 0);
    }

    @Override
    public void onReadIndexResponse(ReadIndexResponse message) {
        is(MessageType.READ_INDEX_RESPONSE, 0);
    }

    @Override
    public void onForwardRequest(ForwardRequest message) {
        is(MessageType.FORWARD_REQUEST, message.command().length);
    }

    @Override
    public void onForwardResponse(ForwardResponse message) {
        is(MessageType.FORWARD_RESPONSE, 0);
    }

    @Override
    public void onCommitNotice(CommitNotice message) {
        is(MessageType.COMMIT_NOTICE, 0);
    }

    @Override
    public void onTimeoutNow(TimeoutNow message) {
        is(MessageType.TIMEOUT_NOW, 0);
    }

    @Override
    public void onSnapshotRequest(SnapshotRequest message) {
        membership = MembershipCodec.encode(message.snapshot().membership().membership());
        is(MessageType.SNAPSHOT_REQUEST, (long) membership.length + message.chunk().length);
    }

    @Override
    public void onSnapshotResponse(SnapshotResponse message) {
        is(MessageType.SNAPSHOT_RESPONSE, 0);
    }

    @Override
    public void onChangeRequest(ChangeRequest message) {
        membership = MembershipCodec.encode(message.change());
        is(MessageType.CHANGE_REQUEST, membership.length);
    }

    @Override
    public void onChangeResponse(ChangeResponse message) {
        is(MessageType.CHANGE_RESPONSE, 0);
    }

    @Override
    public void onRepairRequest(RepairRequest message) {
        is(MessageType.REPAIR_REQUEST, 0);
    }

    @Override
    public void onRepairResponse(RepairResponse message) {
        is(MessageType.REPAIR_RESPONSE, sizeOf(message.entries()));
    }
}
