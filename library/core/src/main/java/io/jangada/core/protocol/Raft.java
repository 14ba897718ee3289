package io.jangada.core.protocol;

import io.jangada.core.RaftStatus;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.event.Recovered;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.model.DiskStall;
import io.jangada.core.model.Entry;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.role.Roles;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The Raft protocol of one node as a deterministic state machine. Events and messages go in, effects come out.
 *
 * <p>This class has no threads and does no I/O. The caller passes the time to each call, and a seed at the start, so
 * the same calls always return the same effects. After each call, carry out the effects in the order that
 * {@link Effects} describes, before you make the next call.
 *
 * <p>The effects can contain {@linkplain io.jangada.core.message.ExtensionMessage extension messages}. If your encoder
 * tests the classes of messages, call {@link ExtensionCodec#encode} first.
 *
 * <p>Not thread-safe.
 */
public final class Raft {
    private final RaftConfig config;
    private final Roles roles;

    private Raft(RaftConfig config, Roles roles) {
        this.config = config;
        this.roles = roles;
    }

    /**
     * Starts a node as a follower.
     *
     * @param recovered the durable state of the node
     * @param seed the seed of the random election timeouts
     * @param nowNanos the current time of a monotonic clock, which all later calls must use too
     */
    public static Raft start(RaftConfig config, Recovered recovered, long seed, long nowNanos) {
        return new Raft(config, new Roles(config, recovered, seed, nowNanos, false));
    }

    /**
     * Starts a witness, as {@link #start} starts a full member. The caller takes no snapshots, and needs to store only
     * the index, term and membership of those that it receives.
     */
    public static Raft startWitness(RaftConfig config, Recovered recovered, long seed, long nowNanos) {
        return new Raft(config, new Roles(config, recovered, seed, nowNanos, true));
    }

    /** Handles an event on this node and adds its effects to {@code effects}. */
    public void step(Event event, long nowNanos, Effects effects) {
        roles.step(event, nowNanos, effects);
    }

    /**
     * Handles a message from a peer and adds its effects to {@code effects}. An invalid message is ignored or rejected;
     * it never causes an exception. An extension message may have its own type or that of its base message.
     */
    public void receive(Message message, long nowNanos, Effects effects) {
        roles.receive(ExtensionCodec.decode(message), nowNanos, effects);
    }

    /**
     * Returns whether {@link #receiveAll} accepts two messages in one step: forwarded commands of one sender and term,
     * or the responses to them.
     */
    public static boolean canShareStep(Message first, Message next) {
        if (first instanceof ReplicaMessage one && next instanceof ReplicaMessage other) {
            return one.sender() == other.sender()
                    && one.receiver() == other.receiver()
                    && canShareStep(one.message(), other.message());
        }
        return (isCommand(first)
                        ? isCommand(next)
                        : first instanceof ForwardResponse && next instanceof ForwardResponse)
                && first.term() == next.term()
                && first.from().equals(next.from());
    }

    private static boolean isCommand(Message message) {
        return message instanceof ForwardRequest && ExtensionCodec.decode(message) instanceof ForwardRequest;
    }

    /**
     * Handles several messages in one step, so that their commands share one write and one append to each follower.
     *
     * @throws IllegalArgumentException unless all {@linkplain #canShareStep can share a step} with the first
     */
    public void receiveAll(List<Message> messages, long nowNanos, Effects effects) {
        for (Message next : messages) {
            if (!canShareStep(messages.get(0), next)) {
                throw new IllegalArgumentException(next + " cannot share a step with " + messages.get(0));
            }
        }
        roles.receive(messages, nowNanos, effects);
    }

    /**
     * Returns a message of the latest step as it must be sent: in a {@link ReplicaMessage} if its sender or its
     * receiver has returned to a host, and otherwise unchanged. Only hosts need this method.
     */
    public Message address(Message message) {
        return roles.address(message);
    }

    /** Returns the time at which the caller must call {@link #step} with {@link Event.Tick}. */
    public long nextDeadline() {
        return roles.deadlineNanos();
    }

    /**
     * As {@link #nextDeadline()}, for a caller that reports {@linkplain #contact contact}. A steady group needs a tick
     * only if an answer or a write is overdue, so the result is {@link Long#MAX_VALUE} while it awaits none. The result
     * is valid until the next step, or until a result of {@code inContact} changes.
     *
     * <p>A leader does not check that its last commit notice has arrived, because a follower asks for a missing one.
     *
     * @param inContact tests whether the caller has current {@linkplain #contact contact} with a peer
     */
    public long nextDeadline(Predicate<NodeId> inContact, long nowNanos) {
        return roles.deadlineNanos(inContact, nowNanos);
    }

    /**
     * Returns entries from memory, from {@code from} to {@code to} inclusive. The result is limited to
     * {@code maxBytes}, but has at least one entry. It is empty if {@code from} is only on disk.
     */
    public List<Entry> entries(long from, long to, long maxBytes) {
        return roles.log().slice(from, to, maxBytes);
    }

    /**
     * Reports that the caller has taken all {@link #entries} up to this index. They leave the memory unless a follower
     * lacks them, so that the garbage collector need not copy them.
     */
    public void entriesTaken(long index) {
        roles.log().release(Math.min(index, roles.replicatedIndex()));
    }

    /** Returns the term of an entry that the log has, or of the last compacted one. Otherwise returns 0. */
    public long termAt(long index) {
        return index < roles.log().baseIndex() || index > roles.log().lastIndex()
                ? 0
                : roles.log().termAt(index);
    }

    /**
     * Requests a committed entry that the disk cannot read from the other members. Repeat the call regularly, and after
     * each {@link io.jangada.core.message.RepairResponse}. If the leader lacks the entry, this node stores a snapshot
     * of the leader instead, which the caller must restore even without {@link Effects#install()}.
     *
     * @param index the entry, or 0 to end the request
     * @param effects receives only {@linkplain Effects#messages() messages}
     * @return consecutive entries from this index on; empty until a member has sent them
     */
    public List<Entry> fetch(long index, long nowNanos, Effects effects) {
        return roles.fetch(index, nowNanos, effects);
    }

    /** Returns the messages with which a leader announces its commit index before it stops. Empty for other roles. */
    public List<Message> lastMessages() {
        return roles.lastMessages();
    }

    /** Returns the weight of the entries in memory. */
    public long bytesInMemory() {
        return roles.log().bytesInMemory();
    }

    /** Removes all durable entries from memory. They are then read from the disk, as after a restart. */
    public void releaseDurableEntries() {
        roles.log().releaseDurable();
    }

    /** Returns how many messages were ignored because they were for another node or not from a member of the group. */
    public long ignoredMessages() {
        return roles.ignoredMessages();
    }

    /**
     * Returns the membership to connect to. On a damaged log, it contains further members as learners, because only
     * they may have the missing entries. It lacks the identity of the group until that is committed.
     */
    public Membership knownMembership() {
        return roles.knownMembership();
    }

    /** Returns the membership that was in force at this entry. */
    public MembershipAt membershipAt(long index) {
        return roles.memberships().at(index);
    }

    /** Returns an immutable snapshot of the current state. */
    public RaftStatus status() {
        return new RaftStatus(
                config.self(),
                roles.name(),
                roles.hardState().term(),
                roles.leader(),
                roles.log().firstIndex(),
                roles.log().lastIndex(),
                roles.log().persistedIndex(),
                roles.log().commitIndex(),
                roles.log().snapshotIndex(),
                roles.memberships().latest(),
                roles.damage());
    }

    /**
     * Returns whether this node knows that it was removed from its group. A committed membership without the node does
     * not imply this: it can be older than the addition of the node.
     */
    public boolean isRemoved() {
        return roles.isRemoved();
    }

    /** Returns whether the group was recovered or restored, and this node has not entered the new epoch. */
    public boolean awaitsEpoch() {
        return roles.awaitsEpoch();
    }

    /** Like {@link #awaitsEpoch}, but also before this node has an entry of its current term. */
    public boolean termAwaitsEpoch() {
        return roles.termAwaitsEpoch();
    }

    /**
     * Returns a peer whose existing group rejects this node with its empty log, or {@link NodeId#NONE}. A rejected node
     * neither votes nor stands, so that it cannot found a second group.
     */
    public NodeId rejectedBy() {
        return roles.rejectedBy();
    }

    /** Returns the first members that keep this node with its empty log from founding a group, each with the reason. */
    public Map<NodeId, String> foundingObstacles() {
        return roles.foundingObstacles();
    }

    /**
     * Returns for how long the disk has hung, or {@link DiskStall#NONE}. While the disk hangs, this node neither leads
     * nor votes.
     */
    public DiskStall diskStall(long nowNanos) {
        return roles.diskStall(nowNanos);
    }

    /** Returns the replication progress of each other member; empty if this node is not the leader. */
    public List<PeerProgress> progress(long nowNanos) {
        return roles.progress(nowNanos);
    }

    /**
     * Records that a peer had the same term and leader as this node at about this time. The caller knows that from
     * heartbeats that many groups share. The contact delays elections and keeps a leader in its role. It confirms no
     * read and extends no lease, so a wrong contact cannot violate safety. A leader that has contact with a former
     * member reports the removal to it.
     */
    public void contact(NodeId peer, long atNanos) {
        roles.contact(peer, atNanos);
    }

    /**
     * Sets the nodes whose hosts want no leadership. A leader does not choose them as its successor, whatever their
     * priority is, and this node stands for election last if it is one of them. Safety does not depend on the set.
     *
     * @param nodes immutable
     */
    public void setDraining(Set<NodeId> nodes) {
        roles.setDraining(nodes);
    }

    /**
     * Sets the members whose hosts do not run this group. A node with an empty log does not poll them, and needs no
     * tick while all others are absent.
     *
     * @param nodes immutable
     */
    public void setAbsent(Set<NodeId> nodes) {
        roles.setAbsent(nodes);
    }

    /** Returns whether the disk has enough free space for this node to accept commands as a leader. */
    public boolean hasAmpleSpace() {
        return roles.hasAmpleSpace();
    }

    /**
     * Returns whether this node leads, and a peer may get the leadership by an automatic transfer: it is a voter that
     * may lead, answers, keeps up with the log, and has not reported that it is unfit.
     *
     * @param peer a member, or {@link NodeId#NONE} for any member
     */
    public boolean isFitToLead(NodeId peer, long nowNanos) {
        return roles.isFitToLead(peer, nowNanos);
    }
}
