package io.jangada.testkit.sim.world;

import io.jangada.api.spi.MessageReceiver;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.ExtensionMessage;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerFeature;
import java.util.List;
import java.util.Set;

/**
 * The version that a simulated node announces, oldest first. Every node runs the current code, so only the greeting and
 * the readable messages differ.
 */
public enum AnnouncedVersion {
    /** Release 0.1.0, which knows neither group identities nor witnesses. */
    FIRST_RELEASE(15),
    /** Release 0.2.0. */
    SECOND_RELEASE(18),
    CURRENT(Integer.MAX_VALUE);

    private static final int LAST_RELEASED_ENTRY_TYPE = 2;
    private static final Set<String> RELEASED_MESSAGES = Set.of(
            "PreVoteRequest",
            "PreVoteResponse",
            "VoteRequest",
            "VoteResponse",
            "AppendRequest",
            "AppendResponse",
            "HeartbeatRequest",
            "HeartbeatResponse",
            "ReadIndexRequest",
            "ReadIndexResponse",
            "ForwardRequest",
            "ForwardResponse",
            "CommitNotice",
            "TimeoutNow",
            "SnapshotRequest",
            "SnapshotResponse",
            "ChangeRequest",
            "ChangeResponse",
            "RepairRequest",
            "RepairResponse");

    private final int lastRefusalCode;

    AnnouncedVersion(int lastRefusalCode) {
        this.lastRefusalCode = lastRefusalCode;
    }

    /** Returns the older of both versions. */
    public AnnouncedVersion min(AnnouncedVersion other) {
        return compareTo(other) <= 0 ? this : other;
    }

    /** Reports a new connection to a peer of this version, as the production transport does. */
    public void greet(MessageReceiver receiver, NodeId peer, long incarnation) {
        Set<PeerFeature> features =
                switch (this) {
                    case FIRST_RELEASE -> Set.of();
                    case SECOND_RELEASE -> Set.of(PeerFeature.GROUP_IDENTITY, PeerFeature.WITNESSES);
                    case CURRENT -> Set.of(PeerFeature.values());
                };
        receiver.peerConnected(peer, incarnation, features);
    }

    /** Returns a message without the origins and delays, unless this version knows those fields. */
    public Message carry(Message message) {
        if (this != CURRENT && message instanceof AppendRequest append) {
            List<Entry> entries = append.entries().stream()
                    .map(entry -> new Entry(entry.index(), entry.term(), entry.type(), entry.payload()))
                    .toList();
            return new AppendRequest(
                    append.from(),
                    append.to(),
                    append.term(),
                    append.prevLogIndex(),
                    append.prevLogTerm(),
                    entries,
                    append.leaderCommit());
        } else if (this != CURRENT && message instanceof HeartbeatResponse full) {
            return new HeartbeatResponse(
                    full.from(), full.to(), full.term(), full.round(), full.lastLogIndex(), full.appliedIndex());
        }
        return message;
    }

    /** Returns whether this version can decode the message. */
    public boolean reads(Message message) {
        if (this == CURRENT) {
            // The transports of users know only the base messages, in every version.
            return !(message instanceof ExtensionMessage);
        } else if (message instanceof AppendRequest append) {
            return reads(append.entries());
        } else if (message instanceof RepairResponse repair) {
            return reads(repair.entries());
        } else if (message instanceof SnapshotRequest piece) {
            return reads(piece.snapshot().membership().membership());
        } else if (message instanceof ChangeRequest request) {
            return this != FIRST_RELEASE || request.change().steps().stream().noneMatch(AnnouncedVersion::namesWitness);
        } else if (message instanceof ChangeResponse response) {
            ChangeRefusal refusal = response.refusal();
            return refusal == null || refusal.code() <= lastRefusalCode;
        }
        return RELEASED_MESSAGES.contains(message.getClass().getSimpleName());
    }

    private boolean reads(List<Entry> entries) {
        for (Entry entry : entries) {
            if (entry.type().code() > LAST_RELEASED_ENTRY_TYPE
                    || (entry.type() == EntryType.MEMBERSHIP && !reads(MembershipCodec.decode(entry.payload())))) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether this version can decode the membership. */
    public boolean reads(Membership membership) {
        return this != FIRST_RELEASE
                || (membership.identity() == 0
                        && membership.info().values().stream().noneMatch(MemberInfo::isWitness));
    }

    /** Returns whether this step contains the properties of a witness. */
    public static boolean namesWitness(MembershipStep step) {
        return (step instanceof MembershipStep.AddLearner learner
                        && learner.info().isWitness())
                || (step instanceof MembershipStep.AddVoter voter
                        && voter.info().isWitness())
                || (step instanceof MembershipStep.Replace replace
                        && replace.info().isWitness())
                || (step instanceof MembershipStep.Describe describe
                        && describe.info().isWitness());
    }
}
