package io.jangada.node.host;

import io.jangada.api.GroupId;
import io.jangada.api.internal.Extensions;
import io.jangada.api.internal.ForwardingReceiver;
import io.jangada.api.internal.ReadsExtensions;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Storage;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.FoundingQuery;
import io.jangada.core.message.HistoryNotice;
import io.jangada.core.message.Message;
import io.jangada.core.message.MovedNotice;
import io.jangada.core.message.RemovalReport;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.message.TransferNotice;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.protocol.Raft;
import io.jangada.node.apply.Applier;
import io.jangada.node.apply.CallWatchdog;
import io.jangada.node.compare.ComparisonBudget;
import io.jangada.node.disk.Journal;
import io.jangada.node.leadership.Fitness;
import io.jangada.node.life.Standing;
import io.jangada.node.loop.LoopReports;
import io.jangada.node.loop.LoopTimers;
import io.jangada.node.memory.HostMemory;
import io.jangada.node.observe.Meters;
import io.jangada.node.observe.RecentDelays;
import io.jangada.node.request.Inbox;
import io.jangada.node.thread.Outbox;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The view of one group on a {@link io.jangada.node.SharedTransport}. Drops the messages of unrelated groups with the
 * same id.
 */
@ReadsExtensions
public final class GroupTransport implements Transport {
    /** The parts of a node that its host observes. */
    public record Parts(
            Raft raft,
            Inbox<?> inbox,
            Journal journal,
            Applier<?> applier,
            Standing standing,
            Fitness fitness,
            LoopReports reports,
            CallWatchdog watchdog) {}

    private final GroupId id;
    private final Transport transport;
    private final HostedGroups groups;
    private final HostMembers members;
    private final GroupContacts contacts;
    private final HostHeartbeats heartbeats;

    /** A transfer that arrives before this time was chosen by a host. */
    private volatile long announcedUntilNanos;

    private volatile long requestedTerm;
    private volatile @Nullable MessageReceiver registered;

    public GroupTransport(
            GroupId id, Transport transport, HostedGroups groups, HostHeartbeats heartbeats, HostMembers members) {
        this.id = id;
        this.transport = transport;
        this.groups = groups;
        this.members = members;
        this.contacts = new GroupContacts(id, groups, heartbeats);
        this.heartbeats = heartbeats;
        this.announcedUntilNanos = heartbeats.nanoTime();
    }

    public ComparisonBudget budget() {
        return groups.budget();
    }

    public HostMemory memory() {
        return groups.memory();
    }

    /**
     * Returns how late the loops of this host run. Its heartbeats measure that, because they do not wait for groups.
     */
    public RecentDelays lateness() {
        return groups.loopLag().pauses();
    }

    /** Returns whether the heartbeats show that a member has recovered the group. Only for the thread of the loop. */
    public boolean seesSuccessor() {
        return contacts.seesSuccessor();
    }

    public Journal journalFor(Storage storage, Inbox<?> inbox, Meters meters, Clock clock) {
        return new Journal(storage, inbox, meters, clock, groups.journal(), groups::spaceIsLow);
    }

    /** Returns the timers for the event loop of this group. */
    public LoopTimers timersFor(Parts parts) {
        GroupLeadership leadership = new GroupLeadership(id, this, heartbeats, contacts, parts.inbox);
        HostedLoop hosted = new HostedLoop(this, parts, contacts, leadership, groups.loopLag());
        groups.add(id, hosted);
        contacts.publish(parts.raft.status());
        return hosted;
    }

    @Override
    public void register(GroupId group, MessageReceiver receiver) {
        MessageReceiver filter = new ForwardingReceiver(receiver) {
            @Override
            public void peerSending(NodeId peer) {
                // The bytes may belong to another group, so HostHeartbeats judges them.
            }

            @Override
            public void receive(Message message) {
                Message content = ExtensionCodec.decode(ReplicaMessage.unwrap(message));
                if (content instanceof MovedNotice notice) {
                    // The sender has no row of this group. The core checks the identity.
                    Membership last = members.withKnownAddresses(notice.members());
                    receiver.receive(Extensions.formFor(receiver, new MovedNotice(notice.from(), notice.to(), last)));
                } else if (isForOutsiders(content) || contacts.accepts(message.from())) {
                    contacts.heard(message.from());
                    observeTransfer(content);
                    receiver.receive(Extensions.formFor(receiver, message));
                }
            }
        };
        transport.register(id, filter);
        registered = filter;
    }

    /** Returns whether the host sends this notice together with those of its other groups, at the end of the round. */
    public boolean collects(CommitNotice notice, Outbox outbox) {
        return heartbeats.commits().add(id, notice, outbox);
    }

    /** Takes a notice that has arrived together with those of other groups. Thread-safe. */
    void receive(CommitNotice notice) {
        MessageReceiver receiver = registered;
        if (receiver != null) {
            receiver.receive(notice);
        }
    }

    /** Records the messages that show who has chosen a transfer. Without a notice, it counts as that of a user. */
    private void observeTransfer(Message message) {
        if (message instanceof TransferNotice) {
            announcedUntilNanos = heartbeats.nanoTime() + heartbeats.timing().electionTimeoutMaxNanos();
        } else if (message instanceof TimeoutNow && heartbeats.nanoTime() - announcedUntilNanos >= 0) {
            requestedTerm = message.term() + 1;
        }
    }

    /** Returns the term that this node wins if the latest transfer of a user succeeds. */
    long requestedTerm() {
        return requestedTerm;
    }

    /**
     * A node that is about to found the group must get an answer, especially if it is not a member. A removed node asks
     * later members, whose rows it may not have; the core checks them.
     */
    private boolean isForOutsiders(Message message) {
        return message instanceof FoundingQuery
                || message instanceof HistoryNotice
                || (message instanceof RemovalReport && !contacts.membership().isMember(message.from()));
    }

    @Override
    public void send(GroupId group, Message message) {
        transport.send(id, Extensions.formFor(transport, message));
    }

    @Override
    public void members(GroupId group, Membership membership) {
        members.update(id, membership);
    }

    @Override
    public CompletableFuture<byte[]> ask(GroupId group, String address, byte[] question) {
        return transport.ask(group, address, question);
    }

    @Override
    public void close() {
        groups.remove(id);
        members.update(id, Membership.NONE);
        transport.unregister(id);
    }
}
