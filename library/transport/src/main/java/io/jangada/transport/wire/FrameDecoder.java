package io.jangada.transport.wire;

import io.jangada.api.internal.EntryCodec;
import io.jangada.api.internal.EntryFormatException;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.ForwardOutcome;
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
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.message.StateNotice;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.message.TransferNotice;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decodes the frames that one node sends to another. It checks every length, count and code before using it. Stateless
 * and thread-safe.
 */
public final class FrameDecoder {
    private final NodeId from;
    private final NodeId to;

    /**
     * Creates a decoder.
     *
     * @param from the node at the other end, as in its handshake; messages of other senders are rejected
     * @param to this node; messages for other receivers are rejected
     */
    public FrameDecoder(NodeId from, NodeId to) {
        this.from = from;
        this.to = to;
    }

    /** Decodes a frame that must contain exactly one message. See {@link #decodeAll}. */
    public Frame decode(ByteBuffer source) throws MalformedFrameException {
        List<Frame> messages = new ArrayList<>(1);
        decodeAll(source, messages);
        if (messages.size() != 1) {
            throw new MalformedFrameException("frame with " + messages.size() + " messages instead of one");
        }
        return messages.get(0);
    }

    /**
     * Decodes the frame between the position and the limit of the big-endian source, and adds its messages to the list.
     * {@link FrameLayout#sizeOf} must have accepted its length field.
     *
     * @throws MalformedFrameException if no node of this version sends such bytes on this connection. The message
     *     contains the invalid value.
     */
    public void decodeAll(ByteBuffer source, List<Frame> messages) throws MalformedFrameException {
        int start = source.position();
        int end = source.limit() - Protocol.CHECKSUM_BYTES;
        Protocol.requireChecksum("frame", source, start, end);
        int version = source.get(start + FrameLayout.VERSION_AT) & 0xff;
        if (version != Protocol.VERSION) {
            throw new MalformedFrameException(
                    "frame of version " + version + " on a connection of version " + Protocol.VERSION);
        }
        int code = source.get(start + FrameLayout.TYPE_AT) & 0xff;
        if (code == FrameLayout.BATCH_TYPE || code == FrameLayout.EXTENSIBLE_TYPE) {
            requireNode("from", source.getLong(start + FrameLayout.BATCH_FROM_AT), from);
            requireNode("to", source.getLong(start + FrameLayout.BATCH_TO_AT), to);
            int first = start + FrameLayout.BATCH_PARTS_AT;
            ByteBuffer parts = source.slice(first, end - first);
            while (parts.hasRemaining()) {
                decodePart(parts, code == FrameLayout.EXTENSIBLE_TYPE, messages);
            }
            return;
        }
        MessageType type = MessageType.ofBaseCode(code);
        requireNode("from", source.getLong(start + FrameLayout.FROM_AT), from);
        requireNode("to", source.getLong(start + FrameLayout.TO_AT), to);
        long group = source.getLong(start + FrameLayout.GROUP_AT);
        long term = position("term", source.getLong(start + FrameLayout.TERM_AT));
        ByteBuffer body = source.slice(start + FrameLayout.BODY_AT, end - start - FrameLayout.BODY_AT);
        messages.add(new Frame(group, wholeMessage(type, term, body, false)));
    }

    /** Adds the next message of a batch to the list, or skips it if it belongs to a later version. */
    private void decodePart(ByteBuffer parts, boolean extensible, List<Frame> messages) throws MalformedFrameException {
        boolean hasReplicas = (parts.get(parts.position()) & FrameLayout.HAS_REPLICAS) != 0;
        int left = parts.remaining() - FrameLayout.PART_HEADER_BYTES - (hasReplicas ? FrameLayout.REPLICAS_BYTES : 0);
        if (left < 0) {
            throw new MalformedFrameException("batch with " + parts.remaining() + " bytes after its last message");
        }
        int code = parts.get() & 0xff & ~FrameLayout.HAS_REPLICAS;
        MessageType type = extensible ? MessageType.find(code) : MessageType.ofBaseCode(code);
        int length = parts.getInt();
        if (length < 0 || length > left) {
            throw new MalformedFrameException("message of type " + code + " in a batch that claims a length of "
                    + Integer.toUnsignedString(length) + " bytes where " + left + " are left");
        }
        long group = parts.getLong();
        long term = term(parts);
        long sender = hasReplicas ? parts.getLong() : 0;
        long receiver = hasReplicas ? parts.getLong() : 0;
        int end = parts.limit();
        int next = parts.position() + length;
        if (type != null) {
            Message message = wholeMessage(type, term, parts.limit(next), extensible);
            messages.add(new Frame(group, hasReplicas ? new ReplicaMessage(message, sender, receiver) : message));
        }
        parts.limit(end).position(next);
    }

    /** Decodes a message whose body ends at the limit of the buffer. */
    private Message wholeMessage(MessageType type, long term, ByteBuffer body, boolean extensible)
            throws MalformedFrameException {
        if (body.remaining() < type.fixedBytes()) {
            throw new MalformedFrameException(
                    type + " with a body of " + body.remaining() + " bytes; it has at least " + type.fixedBytes());
        }
        Message message = message(type, term, body);
        if (body.hasRemaining() && !extensible) {
            throw new MalformedFrameException(type + " with " + body.remaining() + " bytes after its end");
        }
        return message;
    }

    private Message message(MessageType type, long term, ByteBuffer body) throws MalformedFrameException {
        return switch (type) {
            case PRE_VOTE_REQUEST -> new PreVoteRequest(from, to, term, index(body), term(body));
            case PRE_VOTE_RESPONSE -> new PreVoteResponse(from, to, term, term(body), vote(body));
            case VOTE_REQUEST -> new VoteRequest(from, to, term, index(body), term(body), flag(body));
            case VOTE_RESPONSE -> new VoteResponse(from, to, term, vote(body));
            case APPEND_REQUEST -> appendRequest(term, body);
            case APPEND_RESPONSE -> appendResponse(term, body);
            case HEARTBEAT_REQUEST -> new HeartbeatRequest(from, to, term, body.getLong(), index(body));
            case HEARTBEAT_RESPONSE ->
                new HeartbeatResponse(from, to, term, body.getLong(), index(body), optional(body), optional(body));
            case READ_INDEX_REQUEST -> new ReadIndexRequest(from, to, term, body.getLong());
            case READ_INDEX_RESPONSE -> new ReadIndexResponse(from, to, term, body.getLong(), flag(body), index(body));
            case FORWARD_REQUEST -> new ForwardRequest(from, to, term, body.getLong(), bytes("command", body, 0));
            case FORWARD_RESPONSE -> forwardResponse(term, body);
            case COMMIT_NOTICE -> new CommitNotice(from, to, term, index(body));
            case TIMEOUT_NOW -> new TimeoutNow(from, to, term);
            case SNAPSHOT_REQUEST -> snapshotRequest(term, body);
            case SNAPSHOT_RESPONSE -> snapshotResponse(term, body);
            case CHANGE_REQUEST -> new ChangeRequest(from, to, term, body.getLong(), change(body));
            case CHANGE_RESPONSE -> changeResponse(term, body);
            case REPAIR_REQUEST ->
                new RepairRequest(from, to, term, logPosition(body), index(body), logPosition(body), logPosition(body));
            case REPAIR_RESPONSE -> repairResponse(term, body);
            case REMOVAL_QUERY -> new RemovalQuery(from, to);
            case REMOVAL_REPORT ->
                new RemovalReport(from, to, term, index(body), constant("source", RemovalReport.Source.values(), body));
            case FOUNDING_QUERY -> new FoundingQuery(from, to);
            case FOUNDING_REPORT ->
                new FoundingReport(from, to, constant("finding", FoundingReport.Finding.values(), body));
            case REPLICA_NOTICE -> new ReplicaNotice(from, to);
            case TRANSFER_NOTICE -> new TransferNotice(from, to);
            case HOST_HEARTBEAT -> hostHeartbeat(body);
            case MOVED_NOTICE -> movedNotice(body);
            case HISTORY_NOTICE -> historyNotice(body);
            case STATE_NOTICE ->
                new StateNotice(
                        from, to, StateNotice.Kind.ofCode(body.get()), body.getLong(), body.getInt(), body.getLong());
        };
    }

    private HistoryNotice historyNotice(ByteBuffer body) throws MalformedFrameException {
        try {
            boolean asks = flag(body);
            HistoryNotice.Stage stage = HistoryNotice.Stage.ofCode(body.get());
            MembershipAt latest =
                    new MembershipAt(body.getLong(), MembershipCodec.decode(bytes("membership", body, 0)));
            return new HistoryNotice(from, to, stage, latest, asks);
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException("notice of a history: " + e.getMessage());
        }
    }

    private MovedNotice movedNotice(ByteBuffer body) throws MalformedFrameException {
        try {
            return new MovedNotice(from, to, MembershipCodec.decode(bytes("membership", body, 0)));
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException("notice of a move: " + e.getMessage());
        }
    }

    private HostHeartbeat hostHeartbeat(ByteBuffer body) throws MalformedFrameException {
        long version = body.getLong();
        long acknowledged = body.getLong();
        boolean hasTable = flag(body);
        int count = body.getInt();
        if (count < 0 || count > body.remaining() / MessageType.GROUP_ROW_BYTES) {
            throw new MalformedFrameException("heartbeat with " + Integer.toUnsignedString(count) + " rows in "
                    + body.remaining() + " bytes; a row has " + MessageType.GROUP_ROW_BYTES);
        }
        Map<Long, GroupRow> table = new HashMap<>(count * 4 / 3 + 1);
        for (int i = 0; i < count; i++) {
            table.put(body.getLong(), new GroupRow(body.getLong(), flag(body), term(body), new NodeId(body.getLong())));
        }
        return new HostHeartbeat(from, to, version, acknowledged, hasTable ? table : null);
    }

    private static <T> T constant(String what, T[] constants, ByteBuffer body) throws MalformedFrameException {
        int code = body.get() & 0xff;
        if (code >= constants.length) {
            throw new MalformedFrameException(what + " with value " + code + "; it is less than " + constants.length);
        }
        return constants[code];
    }

    private static long optional(ByteBuffer body) {
        return body.remaining() < Long.BYTES ? -1 : body.getLong();
    }

    private AppendRequest appendRequest(long term, ByteBuffer body) throws MalformedFrameException {
        long prevLogIndex = index(body);
        long prevLogTerm = term(body);
        long leaderCommit = index(body);
        Entry[] entries = entries("append", body);
        if (prevLogIndex > Long.MAX_VALUE - entries.length) {
            throw new MalformedFrameException("append after index " + prevLogIndex + ", which is too large");
        }
        if (entries.length > 0 && entries[0].index() != prevLogIndex + 1) {
            throw discontiguous("append", entries[0].index(), prevLogIndex + 1);
        }
        if (body.remaining() / Long.BYTES >= entries.length) {
            for (int i = 0; i < entries.length; i++) {
                Entry entry = entries[i];
                entries[i] = new Entry(entry.index(), entry.term(), entry.type(), entry.payload(), body.getLong());
            }
        }
        return new AppendRequest(from, to, term, prevLogIndex, prevLogTerm, List.of(entries), leaderCommit);
    }

    private RepairResponse repairResponse(long term, ByteBuffer body) throws MalformedFrameException {
        LogPosition previous = logPosition(body);
        LogPosition successor = logPosition(body);
        return new RepairResponse(from, to, term, previous, successor, Arrays.asList(entries("repair", body)));
    }

    private static Entry[] entries(String what, ByteBuffer body) throws MalformedFrameException {
        int count = body.getInt();
        if (count < 0 || count > body.remaining() / EntryCodec.HEADER_BYTES) {
            throw new MalformedFrameException(what + " of " + Integer.toUnsignedString(count) + " entries in "
                    + body.remaining() + " bytes; an entry has at least " + EntryCodec.HEADER_BYTES);
        }
        Entry[] entries = new Entry[count];
        for (int i = 0; i < count; i++) {
            entries[i] = entry(what, body);
            if (i > 0 && entries[i].index() != entries[i - 1].index() + 1) {
                throw discontiguous(what, entries[i].index(), entries[i - 1].index() + 1);
            }
        }
        return entries;
    }

    private static MalformedFrameException discontiguous(String what, long index, long expected) {
        return new MalformedFrameException(
                what + " with index " + index + " where " + expected + " must follow; entries are contiguous");
    }

    private static Entry entry(String what, ByteBuffer body) throws MalformedFrameException {
        try {
            return EntryCodec.decode(body);
        } catch (EntryFormatException e) {
            throw new MalformedFrameException(what + " with a malformed entry: " + e.getMessage());
        }
    }

    private AppendResponse appendResponse(long term, ByteBuffer body) throws MalformedFrameException {
        return new AppendResponse(from, to, term, flag(body), index(body), term(body), index(body), flag(body));
    }

    private ForwardResponse forwardResponse(long term, ByteBuffer body) throws MalformedFrameException {
        long requestId = body.getLong();
        int code = body.get() & 0xff;
        return new ForwardResponse(from, to, term, requestId, outcome(code), index(body), term(body));
    }

    private static ForwardOutcome outcome(int code) throws MalformedFrameException {
        try {
            return ForwardOutcome.ofCode(code);
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException("answer to a forwarded request: " + e.getMessage());
        }
    }

    private SnapshotRequest snapshotRequest(long term, ByteBuffer body) throws MalformedFrameException {
        long index = index(body);
        long snapshotTerm = term(body);
        long size = position("size", body.getLong());
        long fingerprint = body.getLong();
        int manifest = body.getInt();
        long membershipIndex = index(body);
        long offset = position("offset", body.getLong());
        // The length field of the chunk follows the membership.
        byte[] membership = bytes("membership", body, Integer.BYTES);
        byte[] chunk = bytes("chunk", body, 0);
        if (offset > size || chunk.length > size - offset) {
            throw new MalformedFrameException(
                    "chunk of " + chunk.length + " bytes at offset " + offset + " of a snapshot of " + size + " bytes");
        }
        try {
            MembershipAt members = new MembershipAt(membershipIndex, MembershipCodec.decode(membership));
            SnapshotMeta meta = new SnapshotMeta(index, snapshotTerm, members, size, fingerprint, manifest);
            return new SnapshotRequest(from, to, term, meta, offset, chunk);
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException("snapshot request: " + e.getMessage());
        }
    }

    private SnapshotResponse snapshotResponse(long term, ByteBuffer body) throws MalformedFrameException {
        long index = index(body);
        long fingerprint = body.getLong();
        int code = body.get() & 0xff;
        long nextOffset = position("offset", body.getLong());
        try {
            return new SnapshotResponse(from, to, term, index, fingerprint, SnapshotOutcome.ofCode(code), nextOffset);
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException("snapshot response: " + e.getMessage());
        }
    }

    private static MembershipChange change(ByteBuffer body) throws MalformedFrameException {
        byte[] change = bytes("membership change", body, 0);
        try {
            return MembershipCodec.decodeChange(change);
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException("change request: " + e.getMessage());
        }
    }

    private ChangeResponse changeResponse(long term, ByteBuffer body) throws MalformedFrameException {
        long requestId = body.getLong();
        ForwardOutcome outcome = outcome(body.get() & 0xff);
        ChangeRefusal refusal = refusal(body.get() & 0xff);
        return new ChangeResponse(from, to, term, requestId, outcome, refusal, index(body));
    }

    private static @Nullable ChangeRefusal refusal(int code) throws MalformedFrameException {
        if (code == 0) {
            return null;
        }
        try {
            return ChangeRefusal.ofCode(code);
        } catch (IllegalArgumentException e) {
            throw new MalformedFrameException("change response: " + e.getMessage());
        }
    }

    /**
     * Reads bytes that follow their length field.
     *
     * @param followingBytes the minimum number of bytes that must follow them
     */
    private static byte[] bytes(String what, ByteBuffer body, int followingBytes) throws MalformedFrameException {
        int length = body.getInt();
        int left = body.remaining() - followingBytes;
        if (length < 0 || length > left) {
            throw new MalformedFrameException(what + " that claims a length of " + Integer.toUnsignedString(length)
                    + " bytes where " + left + " are left");
        }
        byte[] bytes = new byte[length];
        body.get(bytes);
        return bytes;
    }

    private static void requireNode(String field, long value, NodeId expected) throws MalformedFrameException {
        if (value != expected.value()) {
            throw new MalformedFrameException("message with '" + field + "' = " + new NodeId(value)
                    + " on a connection whose handshake says " + expected);
        }
    }

    private static LogPosition logPosition(ByteBuffer body) throws MalformedFrameException {
        return new LogPosition(index(body), term(body));
    }

    private static long index(ByteBuffer body) throws MalformedFrameException {
        return position("index", body.getLong());
    }

    private static long term(ByteBuffer body) throws MalformedFrameException {
        return position("term", body.getLong());
    }

    /** Reads whether a vote is granted, and the unused flag after that. */
    private static boolean vote(ByteBuffer body) throws MalformedFrameException {
        boolean granted = flag(body);
        flag(body);
        return granted;
    }

    private static boolean flag(ByteBuffer body) throws MalformedFrameException {
        int value = body.get();
        if (value != 0 && value != 1) {
            throw new MalformedFrameException("flag with value " + (value & 0xff) + "; it is 0 or 1");
        }
        return value == 1;
    }

    private static long position(String what, long value) throws MalformedFrameException {
        if (value < 0) {
            throw new MalformedFrameException("negative " + what + " " + value);
        }
        return value;
    }
}
