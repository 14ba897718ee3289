package io.jangada.node.life;

import io.jangada.api.GroupId;
import io.jangada.api.internal.Addresses;
import io.jangada.api.internal.Extensions;
import io.jangada.api.spi.Transport;
import io.jangada.core.event.Effects;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.protocol.Raft;
import io.jangada.node.bootstrap.InstanceReport;
import io.jangada.node.request.Inbox;
import io.jangada.node.thread.Outbox;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;

/** The use of the transport by one node, as far as its life cycle permits it. Only for the thread of the loop. */
public final class Connections {

    private final GroupId group;
    private final Raft raft;
    private final Transport transport;
    private final Inbox<?> inbox;
    private final BiPredicate<CommitNotice, Outbox> collector;
    private final Map<NodeId, String> newAddresses = new HashMap<>(0);
    private boolean identityIsUncommitted;
    private boolean silent;

    /** @param collector returns whether it sends a notice together with those of other groups */
    public Connections(
            GroupId group,
            Raft raft,
            Transport transport,
            Inbox<?> inbox,
            BiPredicate<CommitNotice, Outbox> collector) {
        this.collector = collector;
        this.group = group;
        this.raft = raft;
        this.transport = transport;
        this.inbox = inbox;
    }

    /** Passes a message to the transport when the outbox is handed over. */
    public void send(Message message, Outbox outbox) {
        if (silent || (message instanceof CommitNotice notice && collector.test(notice, outbox))) {
            return;
        }
        outbox.send(() -> {
            try {
                transport.send(group, Extensions.formFor(transport, message));
            } catch (Throwable e) {
                inbox.failed("its transport threw an exception. A transport must drop what it cannot send", e);
            }
        });
    }

    CompletableFuture<byte[]> ask(String address, byte[] question) {
        return transport.ask(group, address, question);
    }

    boolean peersProveCredential() {
        return transport.peersProveCredential();
    }

    /** Informs the transport if a step has changed the members, or may have committed the identity of the group. */
    public void update(Effects effects) {
        if (effects.membership() != null || (identityIsUncommitted && effects.applyTo() > 0)) {
            connectToMembers();
        }
    }

    /** Passes the members to the transport. */
    public void connectToMembers() {
        Membership members = raft.knownMembership();
        identityIsUncommitted =
                members.identity() != raft.status().currentMembership().identity();
        newAddresses
                .entrySet()
                .removeIf(each -> Addresses.same(
                        each.getValue(), members.infoOf(each.getKey()).address()));
        if (silent) {
            transport.members(group, Membership.ofVoters(raft.status().self()));
        } else if (!members.isNone()) {
            transport.members(
                    group,
                    newAddresses.isEmpty()
                            ? members
                            : InstanceReport.withAddresses(members, newAddresses::getOrDefault));
        }
    }

    /** Stops or resumes all messages and connections. Those of a copy would replace the connections of its original. */
    void setSilent(boolean value) {
        if (silent != value) {
            silent = value;
            connectToMembers();
        }
    }

    /** Makes the transport use these addresses until the membership has them. */
    void connectTo(Map<NodeId, String> addresses) {
        if (!addresses.isEmpty()) {
            newAddresses.putAll(addresses);
            connectToMembers();
        }
    }
}
