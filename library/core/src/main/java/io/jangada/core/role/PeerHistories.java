package io.jangada.core.role;

import io.jangada.core.event.Event;
import io.jangada.core.log.RaftLog;
import io.jangada.core.membership.GroupRelation;
import io.jangada.core.membership.Lineage;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.FoundingQuery;
import io.jangada.core.message.FoundingReport;
import io.jangada.core.message.HistoryNotice;
import io.jangada.core.message.HistoryNotice.Stage;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.RemovalReport;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the logs of different groups apart. Equal index and term mean equal state only within one group (§5.3). So a
 * node with entries follows and elects only peers whose {@link HistoryNotice} shows the same group.
 *
 * <p>A node sends its notice with each connection and membership. If a request arrives without sufficient evidence, the
 * node drops it and asks the sender. If the transport reports no incarnations, the logs lack the evidence, and peers
 * are not checked.
 */
final class PeerHistories {
    private static final int MAX_EARLY = 256;

    private final Context context;
    private final Map<NodeId, Evidence> peers = new HashMap<>();
    private MembershipAt announced;

    /** The memberships up to the first one with an identity. A lagging peer recognizes the group only by these. */
    private final List<MembershipAt> early = new ArrayList<>();

    private static final class Evidence {
        /** The latest notice, until it has proven the same group. */
        @Nullable
        Lineage claimed;

        boolean proven;
        boolean hasEntries;

        /** True if this node has reached the peer, so that the transport has reported its incarnation if it can. */
        boolean reached;

        /** True if the transport has reported its incarnation, or if it has sent a notice. */
        boolean checked;

        boolean warned;
        long nextQuestionNanos;
    }

    PeerHistories(Context context, List<MembershipAt> logged) {
        this.context = context;
        this.announced = context.memberships.latest();
        logged.forEach(this::appended);
    }

    void appended(MembershipAt next) {
        early.removeIf(replaced -> replaced.index() >= next.index());
        if (early.size() < MAX_EARLY
                && (early.isEmpty() || early.get(early.size() - 1).membership().identity() == 0)) {
            early.add(next);
        }
    }

    private Lineage own() {
        RaftLog log = context.log;
        return Lineage.of(context.memberships::at, log.snapshotIndex(), log.commitIndex(), log.lastIndex());
    }

    private Evidence of(NodeId node) {
        Evidence peer = peers.get(node);
        if (peer == null) {
            peer = new Evidence();
            peer.nextQuestionNanos = context.now();
            peers.put(node, peer);
        }
        return peer;
    }

    /** Returns whether this node and a peer exchange notices. */
    boolean isChecked(NodeId node) {
        return context.config.options().incarnation() != 0 && of(node).checked;
    }

    /** Returns whether the latest notice of a peer shows more than an initial state. */
    boolean hasEntries(NodeId node) {
        Evidence peer = peers.get(node);
        return peer != null && peer.hasEntries;
    }

    void observe(Event event) {
        if (event instanceof Event.PeerConnected connected) {
            NodeId node = connected.peer();
            if (!context.incarnations.mayBeOn(node, connected.incarnation())) {
                peers.remove(node);
            }
            of(node).reached = true;
            of(node).checked |= connected.incarnation() != 0;
            if (context.membership().isMember(node) || of(node).claimed != null) {
                announce(node);
            }
        }
    }

    void endStep() {
        if (!announced.equals(context.memberships.latest())) {
            if (GroupRelation.between(
                            announced.membership().identity(),
                            context.membership().identity())
                    == GroupRelation.SUCCESSOR) {
                peers.values().forEach(peer -> peer.proven = false);
            }
            announced = context.memberships.latest();
            context.others().forEach(this::announce);
        }
    }

    private void announce(NodeId node) {
        if (isChecked(node)) {
            send(node, !isProven(of(node)));
        }
    }

    private void send(NodeId node, boolean asks) {
        Lineage own = own();
        context.out().send(new HistoryNotice(context.self(), node, own.stage(), own.latest(), asks));
    }

    /** Shows a member without an identity the membership that it can recognize. */
    private void remind(NodeId node, Lineage claimed) {
        if (context.membership().isMember(node)
                && claimed.stage() == Stage.STARTED
                && claimed.relationTo(own()) != GroupRelation.SAME) {
            for (MembershipAt each : early) {
                if (claimed.relationTo(new Lineage(Stage.STARTED, each)) == GroupRelation.SAME) {
                    context.out().send(new HistoryNotice(context.self(), node, Stage.STARTED, each, false));
                    return;
                }
            }
        }
    }

    /** Handles a notice, or drops a message that may be from another group. Returns false for all other messages. */
    boolean receive(Message message, NodeId leader) {
        if (message instanceof HistoryNotice notice) {
            Evidence peer = of(notice.from());
            peer.claimed = new Lineage(notice.stage(), notice.latest());
            peer.checked = true;
            peer.hasEntries = notice.latest().index() > 0;
            peer.warned &= !isProven(peer);
            if (notice.asks()) {
                send(notice.from(), false);
                remind(notice.from(), new Lineage(notice.stage(), notice.latest()));
            }
            return true;
        } else if (message instanceof FoundingReport) {
            of(message.from()).reached = true;
        } else if (message instanceof RepairResponse || message instanceof RemovalReport) {
            Lineage claimed = of(message.from()).claimed;
            return claimed != null && own().relationTo(claimed).isSeparate() && !accepts(message.from());
        }
        return (SenderFilter.isFromLeader(message)
                        || message instanceof VoteRequest
                        || message instanceof PreVoteRequest)
                && !accepts(message.from())
                && !passesUnproven(message, leader);
    }

    /**
     * A leader that has compacted its early memberships cannot prove its group to a lagging member. That member then
     * takes only a snapshot that replaces its whole log, so two histories never mix.
     */
    private boolean passesUnproven(Message message, NodeId leader) {
        Lineage claimed = of(message.from()).claimed;
        if (claimed == null || !mayLagBehind(claimed) || !(leader.isNone() || leader.equals(message.from()))) {
            return false;
        } else if (message instanceof AppendRequest append) {
            if (append.term() == context.term() && append.prevLogIndex() > 0) {
                context.sendAfterTerm(new AppendResponse(
                        context.self(), append.from(), context.term(), false, append.prevLogIndex(), 0, 0, true));
            }
            return false;
        }
        return !(message instanceof SnapshotRequest piece)
                || piece.snapshot().index() > context.log.lastIndex()
                || piece.snapshot().term() > context.log.lastTerm();
    }

    private boolean mayLagBehind(Lineage claimed) {
        return claimed.latest().index() > context.log.commitIndex()
                && own().mayLagBehind(context.self(), context.config.options().incarnation(), claimed);
    }

    /** Each leader that this node needs has all committed entries, and so the committed identity (§5.4). */
    private boolean isProven(Evidence peer) {
        Lineage claimed = peer.claimed;
        if (claimed != null) {
            Lineage own = own();
            peer.proven = own.relationTo(claimed) == GroupRelation.SAME
                    && (!own.hasCommittedIdentity() || own.identity() == claimed.identity());
            peer.claimed = peer.proven ? null : claimed;
        }
        return peer.proven;
    }

    private boolean accepts(NodeId node) {
        Evidence peer = of(node);
        long incarnation = context.config.options().incarnation();
        if (isProven(peer) || incarnation == 0 || (!isChecked(node) && (peer.reached || !own().hasEvidence()))) {
            return true;
        }
        ask(node, peer);
        Lineage own = own();
        Lineage claimed = peer.claimed;
        if (claimed == null || own.isEmpty()) {
            return own.isEmpty();
        } else if (own.precedesAddition(context.self(), incarnation, claimed)
                || own.continuesIn(context.self(), incarnation, claimed)) {
            return true;
        } else if (own.relationTo(claimed).isSeparate()) {
            warn(node, peer, claimed);
            return false;
        }
        // A leader without evidence can still replace the uncommitted evidence of its predecessor.
        boolean replaceable = !own.hasCommittedIdentity() && own.latest().index() > context.log.commitIndex();
        return !claimed.isEmpty() && (replaceable || !own.hasEvidence());
    }

    private void ask(NodeId node, Evidence peer) {
        if (context.now() - peer.nextQuestionNanos >= 0) {
            peer.nextQuestionNanos = context.now() + context.config.timing().heartbeatIntervalNanos() / 2;
            if (isChecked(node)) {
                send(node, true);
            } else {
                // A custom transport need not report connections.
                context.out().send(new FoundingQuery(context.self(), node));
            }
        }
    }

    private void warn(NodeId node, Evidence peer, Lineage claimed) {
        if (!peer.warned && !mayLagBehind(claimed) && own().relationTo(claimed) != GroupRelation.PREDECESSOR) {
            peer.warned = true;
            context.out()
                    .warn("node " + node + " is ignored: its group "
                            + claimed.members().members()
                            + " and the group " + context.membership().members()
                            + " of this node share no history. They"
                            + " were bootstrapped separately, or from different initial states, or this node has left"
                            + " long ago. Choose the group that continues. Stop the nodes of the other one, move their"
                            + " data away, and start them without it");
        }
    }

    /**
     * Returns whether a voter that has acknowledged no entry has the same history as this leader. Only then may its
     * incarnation become evidence.
     */
    boolean startsAlike(NodeId node) {
        if (!isChecked(node) || isProven(of(node))) {
            return !isChecked(node) || context.memberships.latest().index() == 0;
        }
        Lineage claimed = of(node).claimed;
        return claimed != null
                && claimed.stage() == own().stage()
                && claimed.latest().index() == 0
                && !own().relationTo(claimed).isSeparate()
                && claimed.members().members().equals(context.membership().members());
    }
}
