package io.jangada.transport.wire;

import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.FoundingQuery;
import io.jangada.core.message.FoundingReport;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.HistoryNotice;
import io.jangada.core.message.HostHeartbeat;
import io.jangada.core.message.Message;
import io.jangada.core.message.MovedNotice;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.message.ReadIndexResponse;
import io.jangada.core.message.RemovalQuery;
import io.jangada.core.message.RemovalReport;
import io.jangada.core.message.RepairRequest;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.ReplicaNotice;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.message.StateNotice;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.message.TransferNotice;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.message.VoteResponse;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The types of messages: their codes, which are never reused, and the sizes of the fixed fields in their bodies. The
 * codes 21 and 22 belong to batches. Only an extensible frame can have the types above them.
 */
enum MessageType {
    PRE_VOTE_REQUEST(1, 16, PreVoteRequest.class),
    PRE_VOTE_RESPONSE(2, 10, PreVoteResponse.class),
    VOTE_REQUEST(3, 17, VoteRequest.class),
    VOTE_RESPONSE(4, 2, VoteResponse.class),
    /** Followed by the entries. */
    APPEND_REQUEST(5, 28, AppendRequest.class),
    APPEND_RESPONSE(6, 26, AppendResponse.class),
    HEARTBEAT_REQUEST(7, 16, HeartbeatRequest.class),
    HEARTBEAT_RESPONSE(8, 16, HeartbeatResponse.class),
    READ_INDEX_REQUEST(9, 8, ReadIndexRequest.class),
    READ_INDEX_RESPONSE(10, 17, ReadIndexResponse.class),
    /** Followed by the command. */
    FORWARD_REQUEST(11, 12, ForwardRequest.class),
    FORWARD_RESPONSE(12, 25, ForwardResponse.class),
    COMMIT_NOTICE(13, 8, CommitNotice.class),
    TIMEOUT_NOW(14, 0, TimeoutNow.class),
    /** Followed by the membership and the chunk. */
    SNAPSHOT_REQUEST(15, 60, SnapshotRequest.class),
    SNAPSHOT_RESPONSE(16, 25, SnapshotResponse.class),
    /** Followed by the change. */
    CHANGE_REQUEST(17, 12, ChangeRequest.class),
    CHANGE_RESPONSE(18, 18, ChangeResponse.class),
    REPAIR_REQUEST(19, 56, RepairRequest.class),
    /** Followed by the entries. */
    REPAIR_RESPONSE(20, 36, RepairResponse.class),
    REMOVAL_QUERY(23, 0, RemovalQuery.class),
    REMOVAL_REPORT(24, 9, RemovalReport.class),
    FOUNDING_QUERY(25, 0, FoundingQuery.class),
    FOUNDING_REPORT(26, 1, FoundingReport.class),
    REPLICA_NOTICE(27, 0, ReplicaNotice.class),
    TRANSFER_NOTICE(28, 0, TransferNotice.class),
    /** Followed by the rows. */
    HOST_HEARTBEAT(29, 21, HostHeartbeat.class),
    /** Followed by the membership. */
    MOVED_NOTICE(30, 4, MovedNotice.class),
    /** Followed by the membership. */
    HISTORY_NOTICE(31, 14, HistoryNotice.class),
    STATE_NOTICE(32, 21, StateNotice.class);

    static final int GROUP_ROW_BYTES = 33;

    private static final @Nullable MessageType[] BY_CODE = new MessageType[FrameLayout.HAS_REPLICAS];
    private static final Map<Class<?>, MessageType> BY_CLASS = new HashMap<>();

    static {
        for (MessageType type : values()) {
            BY_CODE[type.code] = type;
            BY_CLASS.put(type.messageClass, type);
        }
    }

    private final int code;
    private final int fixedBytes;
    private final Class<?> messageClass;

    MessageType(int code, int fixedBytes, Class<? extends Message> messageClass) {
        this.code = code;
        this.fixedBytes = fixedBytes;
        this.messageClass = messageClass;
    }

    static MessageType of(Message message) {
        MessageType type = BY_CLASS.get(message.getClass());
        if (type == null) {
            throw new IllegalArgumentException(message + " has no message type");
        }
        return type;
    }

    int code() {
        return code;
    }

    int fixedBytes() {
        return fixedBytes;
    }

    /** Returns the type of a message in an extensible frame, or null if it belongs to a later version. */
    static @Nullable MessageType find(int code) {
        return BY_CODE[code];
    }

    /** Returns the type of a message in a frame that is not extensible. */
    static MessageType ofBaseCode(int code) throws MalformedFrameException {
        MessageType type = code < FrameLayout.BATCH_TYPE ? BY_CODE[code] : null;
        if (type == null) {
            throw new MalformedFrameException("frame with message type " + code + ", which this version does not know");
        }
        return type;
    }
}
