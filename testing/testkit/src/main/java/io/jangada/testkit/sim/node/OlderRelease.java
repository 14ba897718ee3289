package io.jangada.testkit.sim.node;

import io.jangada.api.GroupId;
import io.jangada.api.internal.ForwardingReceiver;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.HostHeartbeat;
import io.jangada.core.message.Message;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.core.replication.Notices;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * The transport of a host that behaves as release 0.6.0 towards the other hosts.
 *
 * <ul>
 *   <li>The version of its table is positive.
 *   <li>It sees only positive versions, so it sends whole tables and a commit notice for each group.
 *   <li>It ignores changed rows and shared commit notices.
 *   <li>Its followers do not ask for a lost commit notice, and its leaders ignore such questions.
 * </ul>
 */
public final class OlderRelease implements Transport {
    private record Replica(GroupId group, NodeId host) {}

    private final Transport network;
    /** The hosts whose latest version was negative. */
    private final Set<NodeId> newer = new HashSet<>();

    private final Set<Replica> unfit = new HashSet<>();
    /** The term of the latest heartbeat of each leader. */
    private final Map<Replica, Long> terms = new HashMap<>();

    public OlderRelease(Transport network) {
        this.network = network;
    }

    @Override
    public void send(GroupId group, Message message) {
        if (ExtensionCodec.decode(message) instanceof HostHeartbeat own) {
            long acknowledged = newer.contains(own.to()) ? otherSign(own.acknowledged()) : own.acknowledged();
            network.send(group, with(own, otherSign(own.version()), acknowledged));
        } else if (!asksForCommit(group, message)) {
            network.send(group, message);
        }
    }

    @Override
    public void register(GroupId group, MessageReceiver receiver) {
        network.register(group, new ForwardingReceiver(receiver) {
            @Override
            public void receive(Message message) {
                Class<? extends Notice> type = Notices.typeIn(message);
                if (ExtensionCodec.decode(message) instanceof HostHeartbeat other) {
                    receiver.receive(asPositive(other));
                } else if (type != Notice.Rows.class
                        && type != Notice.Commits.class
                        && !asksForCommit(group, message)) {
                    receiver.receive(message);
                }
            }
        });
    }

    private Message asPositive(HostHeartbeat other) {
        if (other.version() < 0) {
            newer.add(other.from());
        } else {
            newer.remove(other.from());
        }
        return with(other, other.version() & Long.MAX_VALUE, otherSign(other.acknowledged()));
    }

    private static long otherSign(long version) {
        return version == 0 ? 0 : version ^ Long.MIN_VALUE;
    }

    private static Message with(HostHeartbeat heartbeat, long version, long acknowledged) {
        return ExtensionCodec.encode(
                new HostHeartbeat(heartbeat.from(), heartbeat.to(), version, acknowledged, heartbeat.table()));
    }

    /** Release 0.6.0 sends a response without a round only to reject an old term, or to report its fitness. */
    private boolean asksForCommit(GroupId group, Message message) {
        Message content = ObservedGroups.contentOf(message);
        if (content instanceof HeartbeatRequest request) {
            terms.put(new Replica(group, request.from()), request.term());
        } else if (content instanceof HeartbeatResponse response
                && response.round() == 0
                && response.term() <= terms.getOrDefault(new Replica(group, response.to()), Long.MAX_VALUE)) {
            Replica sender = new Replica(group, response.from());
            if (response.delayNanos() < HeartbeatResponse.NO_SPACE) {
                return !unfit.remove(sender);
            }
            unfit.add(sender);
        }
        return false;
    }

    @Override
    public void unregister(GroupId group) {
        network.unregister(group);
    }

    @Override
    public void members(GroupId group, Membership membership) {
        network.members(group, membership);
    }

    @Override
    public void close() {
        network.close();
    }
}
