package io.jangada.testkit.conformance;

import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.ForwardOutcome;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.message.ReadIndexResponse;
import io.jangada.core.message.RepairRequest;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Base messages of all types. Their fields have different values, so that a swap or a loss of one is visible. */
final class SampleMessages {
    /** A membership that uses every field. */
    static final Membership MEMBERSHIP = new Membership(
            List.of(NodeId.of(1), NodeId.of(2)),
            List.of(NodeId.of(4)),
            List.of(NodeId.of(1), NodeId.of(3)),
            new TreeMap<>(Map.of(NodeId.of(4), NodeId.of(2))),
            new TreeMap<>(Map.of(NodeId.of(4), new MemberInfo("four.invalid:7000", MemberInfo.WITNESS, -6))),
            7);

    private SampleMessages() {}

    /** Returns at least one message of each type. The term must be above 10. */
    static List<Message> ofEachType(NodeId from, NodeId to, long term) {
        List<Entry> entries = List.of(
                Entry.time(21, 4, 1L << 41),
                Entry.command(22, 4, new byte[] {0, -1, 2}),
                Entry.membership(23, 5, MEMBERSHIP));
        LogPosition previous = new LogPosition(20, 3);
        LogPosition successor = new LogPosition(24, 6);
        SnapshotMeta snapshot = new SnapshotMeta(30, 7, new MembershipAt(23, MEMBERSHIP), 1L << 33, -8, 90);
        return List.of(
                new PreVoteRequest(from, to, term, 20, 3),
                new PreVoteResponse(from, to, term, 9, true),
                new PreVoteResponse(from, to, term, 9, false),
                new VoteRequest(from, to, term, 20, 3, true),
                new VoteResponse(from, to, term, true),
                new VoteResponse(from, to, term, false),
                new AppendRequest(from, to, term, 20, 3, entries, 19),
                new AppendResponse(from, to, term, true, 23, 0, 0, false),
                new AppendResponse(from, to, term, false, 20, 2, 17, true),
                new HeartbeatRequest(from, to, term, 40, 19),
                new HeartbeatResponse(from, to, term, 40, 23),
                new CommitNotice(from, to, term, 22),
                new ForwardRequest(from, to, term, 50, new byte[] {3, -4}),
                new ForwardResponse(from, to, term, 50, ForwardOutcome.APPENDED, 22, 4),
                new ReadIndexRequest(from, to, term, 51),
                new ReadIndexResponse(from, to, term, 51, true, 22),
                new ChangeRequest(from, to, term, 52, change()),
                new ChangeResponse(from, to, term, 52, ForwardOutcome.REFUSED, ChangeRefusal.INDEX_MISMATCH, 23),
                new TimeoutNow(from, to, term),
                new SnapshotRequest(from, to, term, snapshot, 1L << 32, new byte[] {5, -6}),
                new SnapshotResponse(from, to, term, 30, -8, SnapshotOutcome.WANTS_MORE, 1L << 32),
                new RepairRequest(from, to, term, previous, 23, successor, new LogPosition(26, 7)),
                new RepairResponse(from, to, term, previous, successor, entries));
    }

    private static MembershipChange change() {
        MemberInfo info = new MemberInfo("new.invalid:7000", 2, 3);
        return MembershipChange.of(
                        new MembershipStep.AddLearner(NodeId.of(11), info),
                        new MembershipStep.AddVoter(NodeId.of(12), info),
                        new MembershipStep.Replace(NodeId.of(13), info, NodeId.of(14)),
                        new MembershipStep.Promote(NodeId.of(15)),
                        new MembershipStep.Demote(NodeId.of(16)),
                        new MembershipStep.Remove(NodeId.of(17)),
                        new MembershipStep.Describe(NodeId.of(18), info))
                .ifAt(23)
                .forced();
    }
}
