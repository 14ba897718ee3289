package io.jangada.node;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.Raft;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.FoundingQuery;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerFeature;
import java.util.Set;

/** The view of one group on a {@link SharedTransport}. Drops the messages of unrelated groups with the same id. */
final class GroupTransport implements Transport {
    private final SharedTransport shared;
    private final GroupId id;
    private final GroupContacts contacts;

    GroupTransport(SharedTransport shared, GroupId id) {
        this.shared = shared;
        this.id = id;
        this.contacts = new GroupContacts(shared, id);
    }

    /** Returns the timers for the event loop of this group. */
    LoopTimers timersFor(Raft raft, Inbox<?> inbox, Journal journal, LoopReports reports, LoopMeter meter) {
        journal.measureOnRequest(shared.groups::spaceIsLow);
        HostedLoop hosted = new HostedLoop(raft, contacts, inbox, journal, reports, meter);
        shared.groups.add(id, hosted);
        contacts.publish(raft.status());
        return hosted;
    }

    @Override
    public void register(GroupId group, MessageReceiver receiver) {
        shared.transport.register(id, new MessageReceiver() {
            @Override
            public void receive(Message message) {
                // A node that is about to found the group must get an answer, especially if it is not a member.
                boolean founds = ExtensionCodec.decode(message) instanceof FoundingQuery;
                if (founds || contacts.accepts(message.from())) {
                    receiver.receive(message);
                }
            }

            @Override
            public void peerConnected(NodeId peer, long incarnation) {
                receiver.peerConnected(peer, incarnation);
            }

            @Override
            public void peerConnected(NodeId peer, long incarnation, boolean readsIdentity) {
                receiver.peerConnected(peer, incarnation, readsIdentity);
            }

            @Override
            public void peerReadsWitnesses(NodeId peer, boolean reads) {
                receiver.peerReadsWitnesses(peer, reads);
            }

            @Override
            public void peerConnected(NodeId peer, long incarnation, Set<PeerFeature> features) {
                receiver.peerConnected(peer, incarnation, features);
            }

            @Override
            public void peerRefused(NodeId peer) {
                receiver.peerRefused(peer);
            }

            @Override
            public void peerDisowned(NodeId peer) {
                receiver.peerDisowned(peer);
            }

            @Override
            public void peerKnowsGroup(NodeId peer, boolean knows) {
                receiver.peerKnowsGroup(peer, knows);
            }

            @Override
            public void notSent(Message message) {
                receiver.notSent(message);
            }
        });
    }

    @Override
    public void send(GroupId group, Message message) {
        shared.transport.send(id, message);
    }

    @Override
    public void members(GroupId group, Membership membership) {
        shared.members.update(id, membership);
    }

    @Override
    public void close() {
        shared.groups.remove(id);
        shared.members.update(id, Membership.NONE);
        shared.transport.unregister(id);
    }
}
