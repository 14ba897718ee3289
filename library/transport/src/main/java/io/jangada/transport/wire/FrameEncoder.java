package io.jangada.transport.wire;

import io.jangada.api.internal.EntryCodec;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.ExtensionMessage;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.ForwardResponse;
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
import io.jangada.core.message.RemovalReport;
import io.jangada.core.message.RepairRequest;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.message.StateNotice;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.SnapshotMeta;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;

/** Writes frames to a big-endian buffer, one after the other. Not thread-safe. */
public final class FrameEncoder implements MessageHandler {
    private final ByteBuffer target;
    private byte[] membership = {};
    private boolean extensible;

    public FrameEncoder(ByteBuffer target) {
        this.target = target;
    }

    /** Writes the frame at the position of the buffer, which must have room for {@link OutgoingFrame#size()} bytes. */
    public void encode(OutgoingFrame frame) {
        if (frame.needsBatch()) {
            encodeBatch(List.of(frame));
            return;
        }
        Message message = frame.message();
        int start = target.position();
        int size = Math.toIntExact(frame.size());
        target.putInt(size - FrameLayout.LENGTH_BYTES);
        target.put((byte) Protocol.VERSION);
        target.put((byte) frame.type().code());
        target.putLong(frame.group().value());
        target.putLong(message.from().value());
        target.putLong(message.to().value());
        target.putLong(message.term());
        putBody(frame);
        target.putInt(Protocol.checksum(target, start, target.position()));
    }

    /**
     * Writes messages with the same sender, receiver and form as one frame. It needs at most the sum of their
     * {@linkplain OutgoingFrame#size() sizes}, if there are several.
     */
    public void encodeBatch(List<OutgoingFrame> frames) {
        int start = target.position();
        Message first = frames.get(0).message();
        target.putInt(0);
        target.put((byte) Protocol.VERSION);
        target.put((byte) (frames.get(0).isExtensible() ? FrameLayout.EXTENSIBLE_TYPE : FrameLayout.BATCH_TYPE));
        target.putLong(first.from().value());
        target.putLong(first.to().value());
        for (int i = 0; i < frames.size(); i++) {
            putPart(frames.get(i));
        }
        int end = target.position();
        target.putInt(start, end + Protocol.CHECKSUM_BYTES - start - FrameLayout.LENGTH_BYTES);
        target.putInt(Protocol.checksum(target, start, end));
    }

    private void putPart(OutgoingFrame frame) {
        target.put((byte) (frame.type().code() | (frame.namesReplicas() ? FrameLayout.HAS_REPLICAS : 0)));
        target.putInt(Math.toIntExact(frame.bodyBytes()));
        target.putLong(frame.group().value());
        target.putLong(frame.message().term());
        if (frame.message() instanceof ReplicaMessage envelope) {
            target.putLong(envelope.sender());
            target.putLong(envelope.receiver());
        }
        putBody(frame);
    }

    private void putBody(OutgoingFrame frame) {
        int start = target.position();
        membership = frame.membership();
        extensible = frame.isExtensible();
        Message message = ReplicaMessage.unwrap(frame.message());
        if (message instanceof ExtensionMessage extension) {
            putExtension(extension);
        } else {
            message.accept(this);
        }
        if (target.position() - start != frame.bodyBytes()) {
            throw new IllegalStateException("encoded the body of " + frame.message() + " into "
                    + (target.position() - start) + " bytes instead of " + frame.bodyBytes());
        }
    }

    /** Writes the body of an extension message. Most queries and notices have none. */
    private void putExtension(ExtensionMessage message) {
        if (message instanceof RemovalReport report) {
            target.putLong(report.membershipIndex());
            target.put((byte)
                    switch (report.source()) {
                        case NON_LEADER -> 0;
                        case LEADER -> 1;
                        case LEADER_OF_FORMER_MEMBER -> 2;
                    });
        } else if (message instanceof FoundingReport report) {
            target.put((byte)
                    switch (report.finding()) {
                        case NO_GROUP -> 0;
                        case GROUP_EXISTS -> 1;
                        case REJECTED -> 2;
                    });
        } else if (message instanceof HostHeartbeat heartbeat) {
            Map<Long, GroupRow> table = heartbeat.table();
            target.putLong(heartbeat.version());
            target.putLong(heartbeat.acknowledged());
            putBoolean(table != null);
            putRows(table == null ? Map.of() : table);
        } else if (message instanceof StateNotice notice) {
            target.put((byte) notice.kind().code());
            target.putLong(notice.id());
            target.putInt(notice.format());
            target.putLong(notice.value());
        } else if (message instanceof HistoryNotice notice) {
            putBoolean(notice.asks());
            target.put((byte) notice.stage().code());
            target.putLong(notice.latest().index());
            putBytes(membership);
        } else if (message instanceof MovedNotice) {
            putBytes(membership);
        }
    }

    private void putRows(Map<Long, GroupRow> table) {
        target.putInt(table.size());
        table.forEach((group, row) -> {
            target.putLong(group);
            target.putLong(row.identity());
            putBoolean(row.committed());
            target.putLong(row.term());
            target.putLong(row.leader().value());
        });
    }

    @Override
    public void onPreVoteRequest(PreVoteRequest message) {
        target.putLong(message.lastLogIndex());
        target.putLong(message.lastLogTerm());
    }

    @Override
    public void onPreVoteResponse(PreVoteResponse message) {
        target.putLong(message.currentTerm());
        putBoolean(message.granted());
        putBoolean(false);
    }

    @Override
    public void onVoteRequest(VoteRequest message) {
        target.putLong(message.lastLogIndex());
        target.putLong(message.lastLogTerm());
        putBoolean(message.transfer());
    }

    @Override
    public void onVoteResponse(VoteResponse message) {
        putBoolean(message.granted());
        putBoolean(false);
    }

    @Override
    public void onAppendRequest(AppendRequest message) {
        target.putLong(message.prevLogIndex());
        target.putLong(message.prevLogTerm());
        target.putLong(message.leaderCommit());
        putEntries(message.entries());
        if (extensible) {
            for (int i = 0; i < message.entries().size(); i++) {
                target.putLong(message.entries().get(i).origin());
            }
        }
    }

    @Override
    public void onAppendResponse(AppendResponse message) {
        putBoolean(message.success());
        target.putLong(message.matchIndex());
        target.putLong(message.conflictTerm());
        target.putLong(message.conflictIndex());
        putBoolean(message.lost());
    }

    @Override
    public void onHeartbeatRequest(HeartbeatRequest message) {
        target.putLong(message.round());
        target.putLong(message.commitIndex());
    }

    @Override
    public void onHeartbeatResponse(HeartbeatResponse message) {
        target.putLong(message.round());
        target.putLong(message.lastLogIndex());
        if (extensible) {
            target.putLong(message.appliedIndex());
            target.putLong(message.delayNanos());
        }
    }

    @Override
    public void onReadIndexRequest(ReadIndexRequest message) {
        target.putLong(message.requestId());
    }

    @Override
    public void onReadIndexResponse(ReadIndexResponse message) {
        target.putLong(message.requestId());
        putBoolean(message.confirmed());
        target.putLong(message.readIndex());
    }

    @Override
    public void onForwardRequest(ForwardRequest message) {
        target.putLong(message.requestId());
        putBytes(message.command());
    }

    @Override
    public void onForwardResponse(ForwardResponse message) {
        target.putLong(message.requestId());
        target.put((byte) message.outcome().code());
        target.putLong(message.index());
        target.putLong(message.entryTerm());
    }

    @Override
    public void onCommitNotice(CommitNotice message) {
        target.putLong(message.commitIndex());
    }

    @Override
    public void onTimeoutNow(TimeoutNow message) {
        // There are only the common fields.
    }

    @Override
    public void onSnapshotRequest(SnapshotRequest message) {
        SnapshotMeta snapshot = message.snapshot();
        target.putLong(snapshot.index());
        target.putLong(snapshot.term());
        target.putLong(snapshot.sizeBytes());
        target.putLong(snapshot.fingerprint());
        target.putInt(snapshot.manifestBytes());
        target.putLong(snapshot.membership().index());
        target.putLong(message.offset());
        putBytes(membership);
        putBytes(message.chunk());
    }

    @Override
    public void onSnapshotResponse(SnapshotResponse message) {
        target.putLong(message.snapshotIndex());
        target.putLong(message.fingerprint());
        target.put((byte) message.outcome().code());
        target.putLong(message.nextOffset());
    }

    @Override
    public void onChangeRequest(ChangeRequest message) {
        target.putLong(message.requestId());
        putBytes(membership);
    }

    @Override
    public void onChangeResponse(ChangeResponse message) {
        ChangeRefusal refusal = message.refusal();
        target.putLong(message.requestId());
        target.put((byte) message.outcome().code());
        target.put((byte) (refusal == null ? 0 : refusal.code()));
        target.putLong(message.index());
    }

    @Override
    public void onRepairRequest(RepairRequest message) {
        putPosition(message.previous());
        target.putLong(message.toIndex());
        putPosition(message.successor());
        putPosition(message.end());
    }

    @Override
    public void onRepairResponse(RepairResponse message) {
        putPosition(message.previous());
        putPosition(message.successor());
        putEntries(message.entries());
    }

    private void putPosition(LogPosition position) {
        target.putLong(position.index());
        target.putLong(position.term());
    }

    private void putEntries(List<Entry> entries) {
        target.putInt(entries.size());
        for (int i = 0; i < entries.size(); i++) {
            EntryCodec.encode(entries.get(i), target);
        }
    }

    private void putBytes(byte[] bytes) {
        target.putInt(bytes.length);
        target.put(bytes);
    }

    private void putBoolean(boolean value) {
        target.put((byte) (value ? 1 : 0));
    }
}
