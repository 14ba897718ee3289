package io.jangada.core.trace;

import io.jangada.core.internal.ReplicaIncarnation;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.ExtensionCodec;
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
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MembershipChange;
import java.util.List;
import java.util.Map;

/** Describes a message on one line, for traces. The text can change between versions. */
public final class MessageText {
    private static final Payloads SIZES = new Payloads() {};

    private MessageText() {}

    /** Describes the data of users in a message. */
    public interface Payloads {
        default String entries(List<Entry> entries) {
            return entries.size() == 1 ? "1 entry" : entries.size() + " entries";
        }

        default String command(byte[] command) {
            return "(" + command.length + " B)";
        }

        default String change(MembershipChange change) {
            return change.steps().toString();
        }
    }

    /** Returns type, term and fields, without sender and receiver, and without the bytes of commands. */
    public static String of(Message message) {
        return of(message, SIZES);
    }

    /**
     * Returns type, term and fields, with another description of the data of users. A base message that carries an
     * extension message is described as that extension message.
     */
    public static String of(Message message, Payloads payloads) {
        if (message instanceof ReplicaMessage envelope) {
            return of(envelope.message(), payloads) + " (generation "
                    + ReplicaIncarnation.generationOf(envelope.sender()) + " to "
                    + ReplicaIncarnation.generationOf(envelope.receiver()) + ")";
        }
        if (ExtensionCodec.decode(message) instanceof ExtensionMessage extension) {
            return extension.getClass().getSimpleName() + fieldsOf(extension);
        }
        Fields fields = new Fields(payloads);
        message.accept(fields);
        return message.getClass().getSimpleName() + " term " + message.term()
                + (fields.words.isEmpty() ? "" : ", " + fields.words);
    }

    private static String fieldsOf(ExtensionMessage message) {
        if (message instanceof RemovalReport m) {
            return " term " + m.term() + ", not in membership " + m.membershipIndex() + ", from " + m.source();
        } else if (message instanceof FoundingReport m) {
            return " " + m.finding();
        } else if (message instanceof StateNotice m) {
            return " " + m.kind() + " " + m.id() + ": " + m.value();
        } else if (message instanceof HistoryNotice m) {
            return " " + m.stage() + ", membership " + m.latest().index() + (m.asks() ? ", asks" : "");
        } else if (message instanceof MovedNotice m) {
            return " " + m.members().members();
        } else if (message instanceof HostHeartbeat m) {
            Map<Long, GroupRow> table = m.table();
            return " version " + m.version() + ", acknowledges " + m.acknowledged()
                    + (table == null ? "" : ", groups " + table.size());
        }
        return "";
    }

    /** The fields of the base messages. */
    private static final class Fields implements MessageHandler {
        private final Payloads payloads;
        private String words = "";

        Fields(Payloads payloads) {
            this.payloads = payloads;
        }

        private static String yes(boolean granted) {
            return granted ? "yes" : "no";
        }

        @Override
        public void onPreVoteRequest(PreVoteRequest m) {
            words = "last " + m.lastLogIndex() + "@" + m.lastLogTerm();
        }

        @Override
        public void onPreVoteResponse(PreVoteResponse m) {
            words = yes(m.granted()) + ", current term " + m.currentTerm();
        }

        @Override
        public void onVoteRequest(VoteRequest m) {
            words = "last " + m.lastLogIndex() + "@" + m.lastLogTerm() + (m.transfer() ? ", for a transfer" : "");
        }

        @Override
        public void onVoteResponse(VoteResponse m) {
            words = yes(m.granted());
        }

        @Override
        public void onAppendRequest(AppendRequest m) {
            words = "after " + m.prevLogIndex() + "@" + m.prevLogTerm() + ": " + payloads.entries(m.entries())
                    + "; commit " + m.leaderCommit();
        }

        @Override
        public void onAppendResponse(AppendResponse m) {
            words = m.success()
                    ? "match " + m.matchIndex()
                    : "no match at " + m.matchIndex() + (m.lost() ? " (entry lost)" : "") + ", try " + m.conflictIndex()
                            + "@" + m.conflictTerm();
        }

        @Override
        public void onHeartbeatRequest(HeartbeatRequest m) {
            words = "round " + m.round() + ", commit " + m.commitIndex();
        }

        @Override
        public void onHeartbeatResponse(HeartbeatResponse m) {
            words = "round " + m.round() + ", last " + m.lastLogIndex();
        }

        @Override
        public void onReadIndexRequest(ReadIndexRequest m) {
            words = "#" + m.requestId();
        }

        @Override
        public void onReadIndexResponse(ReadIndexResponse m) {
            words = "#" + m.requestId() + (m.confirmed() ? " at " + m.readIndex() : " rejected");
        }

        @Override
        public void onForwardRequest(ForwardRequest m) {
            words = "#" + m.requestId() + " " + payloads.command(m.command());
        }

        @Override
        public void onForwardResponse(ForwardResponse m) {
            String where = m.index() == 0 ? "" : " " + m.index() + "@" + m.entryTerm();
            words = "#" + m.requestId() + " " + m.outcome() + where;
        }

        @Override
        public void onCommitNotice(CommitNotice m) {
            words = "commit " + m.commitIndex();
        }

        @Override
        public void onTimeoutNow(TimeoutNow m) {}

        @Override
        public void onSnapshotRequest(SnapshotRequest m) {
            words = "snapshot " + m.snapshot().index() + "@" + m.snapshot().term() + ", bytes " + m.offset() + ".."
                    + (m.offset() + m.chunk().length) + " of " + m.snapshot().sizeBytes();
        }

        @Override
        public void onSnapshotResponse(SnapshotResponse m) {
            words = "snapshot " + m.snapshotIndex() + ", " + m.outcome() + ", next byte " + m.nextOffset();
        }

        @Override
        public void onChangeRequest(ChangeRequest m) {
            words = "#" + m.requestId() + " " + payloads.change(m.change());
        }

        @Override
        public void onChangeResponse(ChangeResponse m) {
            words = "#" + m.requestId() + " " + m.outcome() + (m.refusal() == null ? "" : " " + m.refusal())
                    + (m.index() == 0 ? "" : " at " + m.index());
        }

        @Override
        public void onRepairRequest(RepairRequest m) {
            words = "lacks " + m.fromIndex() + ".." + m.toIndex() + " after " + position(m.previous())
                    + (m.isForEnd() ? ", last " : ", next ") + position(m.successor())
                    + (m.end().equals(m.successor()) ? "" : " to " + position(m.end()));
        }

        @Override
        public void onRepairResponse(RepairResponse m) {
            words = "after " + position(m.previous()) + ": "
                    + (m.entries().isEmpty() ? "not available" : payloads.entries(m.entries()));
        }

        private static String position(LogPosition position) {
            return position.index() + "@" + position.term();
        }
    }
}
