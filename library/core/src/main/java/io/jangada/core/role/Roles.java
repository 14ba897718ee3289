package io.jangada.core.role;

import io.jangada.core.config.RaftConfig;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.event.Recovered;
import io.jangada.core.log.RaftLog;
import io.jangada.core.membership.MembershipLog;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.model.Damage;
import io.jangada.core.model.DiskStall;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.model.RoleName;
import io.jangada.core.model.SnapshotMeta;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Runs each step of a node in its current role, and gives access to the state that {@code Raft} shows. */
public final class Roles {
    private final Context context;
    private final Transitions transitions;
    private final TermGate gate;
    private final RemovalCheck removal;
    private final FoundingCheck founding;
    private final ForwardedBatches batches;
    private final Consumer<NodeId> onReplaced;
    /** The last entry that the node has been told to apply. */
    private long lastApplicable;

    public Roles(RaftConfig config, Recovered recovered, long seed, long nowNanos, boolean witness) {
        this.context = new Context(config, recovered, seed, nowNanos, witness);
        this.founding = new FoundingCheck(context);
        this.transitions = new Transitions(context, founding);
        this.gate = new TermGate(context, transitions);
        this.removal = new RemovalCheck(context, transitions, gate);
        this.batches = new ForwardedBatches(context, transitions);
        this.onReplaced = peer -> transitions.role().replicaReplaced(peer);
        this.lastApplicable = context.log.commitIndex();
    }

    public void step(Event event, long nowNanos, Effects effects) {
        if (context.isStopped()) {
            return;
        }
        context.beginStep(nowNanos, effects);
        if (event instanceof Event.Persisted persisted) {
            context.persisted(persisted.sequence());
        } else if (event instanceof Event.Space space) {
            context.disk.space().update(space);
        }
        founding.observe(event);
        context.histories.observe(event);
        event.accept(transitions.role());
        endStep(effects);
    }

    public void receive(Message received, long nowNanos, Effects effects) {
        if (context.isStopped()) {
            return;
        }
        context.beginStep(nowNanos, effects);
        handle(received);
        transitions.role().messagesHandled();
        endStep(effects);
    }

    /** Handles messages of one run of {@code Raft.receiveAll}. Only the first can change the role. */
    public void receive(List<Message> run, long nowNanos, Effects effects) {
        if (context.isStopped()) {
            return;
        }
        context.beginStep(nowNanos, effects);
        run.forEach(this::handle);
        transitions.role().messagesHandled();
        endStep(effects);
    }

    private void handle(Message received) {
        Message message = ReplicaMessage.unwrap(received);
        // These checks also answer nodes that the gate rejects.
        boolean handled = SenderFilter.isForThisNode(context, message)
                && (removal.receiveFromHost(message)
                        || !context.replicas.accepts(received, onReplaced)
                        || context.histories.receive(message, leader())
                        || batches.receive(message)
                        || removal.receive(message)
                        || founding.receive(message));
        if (!handled && gate.receive(message)) {
            removal.observe(message);
        }
    }

    private void endStep(Effects effects) {
        if (transitions.role() instanceof AbstractCandidate && !founding.mayStand()) {
            transitions.toFollower(NodeId.NONE);
        }
        context.histories.endStep();
        founding.endStep();
        removal.endStep();
        context.endStep();
        SnapshotMeta install = effects.install();
        if (install != null) {
            // The snapshot contains the effects of these entries.
            lastApplicable = install.index();
        }
        long applicable = context.log.applicableIndex();
        if (applicable > lastApplicable) {
            lastApplicable = applicable;
            effects.applyTo(applicable);
        }
    }

    /** See {@link EntryFetch}. */
    public List<Entry> fetch(long index, long nowNanos, Effects effects) {
        return context.fetch.poll(index, nowNanos, effects);
    }

    /** Unlike a commit notice, an empty append also reaches a follower whose acknowledgement is in flight. */
    public List<Message> lastMessages() {
        long commit = context.log.commitIndex();
        List<Message> messages = new ArrayList<>();
        if (name() == RoleName.LEADER) {
            long term = context.log.termAt(commit);
            for (NodeId peer : context.others()) {
                messages.add(new AppendRequest(context.self(), peer, context.term(), commit, term, List.of(), commit));
            }
        }
        return messages;
    }

    /** See {@link Replicas}. */
    public Message address(Message message) {
        return context.replicas.address(message);
    }

    public RoleName name() {
        return transitions.role().name();
    }

    public NodeId leader() {
        return transitions.role().leader();
    }

    public long deadlineNanos() {
        long deadline = context.repair.nextDeadlineNanos(transitions.role().deadlineNanos());
        return founding.deadlineNanos(removal.deadlineNanos(deadline));
    }

    public long deadlineNanos(Predicate<NodeId> inContact, long nowNanos) {
        if (founding.isAlone() && !context.writes.isPending()) {
            return Long.MAX_VALUE;
        }
        long hangsAtNanos = context.disk.hangsAtNanos();
        ActiveRole role = transitions.role();
        boolean steady = nowNanos < hangsAtNanos
                && !removal.hasReports()
                && damage().isNone()
                && role.needsNoTicks(inContact, nowNanos);
        // Contact postpones the election timeout of a follower without end, so it cannot replace the other deadline.
        return Math.min(steady ? hangsAtNanos : deadlineNanos(), role.overdueAtNanos(inContact));
    }

    public void setAbsent(Set<NodeId> nodes) {
        founding.setAbsent(nodes);
    }

    /** See {@link FoundingCheck}. */
    public NodeId rejectedBy() {
        return founding.rejectedBy();
    }

    /** See {@link FoundingCheck}. */
    public Map<NodeId, String> foundingObstacles() {
        return founding.obstacles();
    }

    /** See {@link RemovalCheck}. */
    public boolean awaitsEpoch() {
        return context.awaitsEpoch();
    }

    public boolean termAwaitsEpoch() {
        return context.termAwaitsEpoch();
    }

    public boolean isRemoved() {
        return removal.isRemoved();
    }

    /**
     * Returns the membership in force, with the members after gaps of a damaged log as learners. It has an identity
     * only if that is committed: a later leader can commit another one, whose nodes would refuse this node. The same
     * holds for a new member that has not reached its addition, because a recovery changes the identity.
     */
    public Membership knownMembership() {
        Membership known = removal.addSuccessorsTo(context.damage.knownMembership());
        // A leader appends a membership only after the previous one is committed.
        long committed =
                Math.max(context.log.commitIndex(), context.memberships.latest().index() - 1);
        long identity = context.memberships.at(committed).membership().identity();
        if (known.identity() == identity && known.isMember(context.self())) {
            return known;
        }
        return new Membership(known.voters(), known.learners(), known.outgoing(), known.promotions(), known.info());
    }

    /** Returns what a damaged disk has lost. */
    public Damage damage() {
        return context.repair.report();
    }

    public HardState hardState() {
        return context.hardState();
    }

    public MembershipLog memberships() {
        return context.memberships;
    }

    /** Returns the last entry that this node need not send to any follower. */
    public long replicatedIndex() {
        return transitions.role() instanceof Leader leader ? leader.lowestMatchIndex() : log().lastIndex();
    }

    /** Returns the replication state of all followers; empty if this node does not lead. */
    public List<PeerProgress> progress(long nowNanos) {
        return transitions.role() instanceof Leader leader ? leader.progress(nowNanos) : List.of();
    }

    public DiskStall diskStall(long nowNanos) {
        return context.disk.stall(nowNanos);
    }

    public RaftLog log() {
        return context.log;
    }

    /** Returns the number of messages that were dropped because of their sender or receiver. */
    public long ignoredMessages() {
        return gate.ignored();
    }

    public void contact(NodeId peer, long atNanos) {
        context.hasContacts = true;
        if (context.membership().isMember(peer)) {
            transitions.role().contact(peer, atNanos);
        } else {
            removal.contact(peer, atNanos);
        }
    }

    public void setDraining(Set<NodeId> nodes) {
        context.draining = nodes;
    }

    public boolean isFitToLead(NodeId peer, long nowNanos) {
        return transitions.role() instanceof Leader leader && leader.isFitSuccessor(peer, nowNanos);
    }

    public boolean hasAmpleSpace() {
        return context.disk.space().isAmple();
    }
}
