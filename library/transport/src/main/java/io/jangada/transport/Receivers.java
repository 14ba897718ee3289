package io.jangada.transport;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.GroupId;
import io.jangada.api.internal.Extensions;
import io.jangada.api.internal.HostReceiver;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import io.jangada.transport.wire.Announcement;
import io.jangada.transport.wire.Frame;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The receivers of all groups. Thread-safe. */
final class Receivers {
    private static final Logger LOG = LoggerFactory.getLogger(Receivers.class);
    private static final GroupId HOST = new GroupId(0);

    private final Map<GroupId, MessageReceiver> byGroup = new ConcurrentHashMap<>();
    private final Counters counters;
    private final LogThrottle throttle;
    private volatile @Nullable Throwable transportFailure;

    /** The time that all connections have needed to decode and deliver messages. */
    final LongAdder decodingNanos = new LongAdder();

    Receivers(Counters counters, LogThrottle throttle) {
        this.counters = counters;
        this.throttle = throttle;
    }

    void register(GroupId group, MessageReceiver receiver) {
        if (byGroup.putIfAbsent(group, receiver) != null) {
            throw new IllegalStateException("group " + group + " already has a receiver");
        }
        Throwable cause = transportFailure;
        if (cause != null) {
            receiver.transportFailed(cause);
        }
    }

    /** Reports the failure of the transport to all current and later receivers. Waits while the heap is full. */
    void transportFailed(Throwable cause) {
        transportFailure = cause;
        while (true) {
            try {
                byGroup.values().forEach(receiver -> receiver.transportFailed(cause));
                return;
            } catch (OutOfMemoryError e) {
                LockSupport.parkNanos(100_000_000);
            }
        }
    }

    /** Removes the receiver of a group and returns it. */
    @Nullable
    MessageReceiver unregister(GroupId group) {
        return byGroup.remove(group);
    }

    void deliver(Frame frame) {
        MessageReceiver receiver = byGroup.get(new GroupId(frame.group()));
        if (receiver == null) {
            counters.droppedNoReceiver.increment();
            return;
        }
        try {
            receiver.receive(Extensions.formFor(receiver, frame.message()));
        } catch (RuntimeException e) {
            failed(receiver, "message " + frame.message(), e);
        }
    }

    @Nullable
    MessageReceiver of(GroupId group) {
        return byGroup.get(group);
    }

    Collection<MessageReceiver> all() {
        return byGroup.values();
    }

    void peerConnected(MessageReceiver receiver, NodeId peer, OutgoingConnection connection) {
        try {
            Announcement announced = connection.announcement();
            receiver.peerKnowsGroup(
                    peer,
                    announced.identities().keySet().stream().anyMatch(group -> receiver.equals(byGroup.get(group))));
            receiver.peerConnected(peer, connection.peerIncarnation());
        } catch (RuntimeException e) {
            failed(receiver, "new connection to node " + peer, e);
        }
    }

    /** Returns whether these are the groups of a host. Its heartbeats show which groups run on a peer. */
    boolean isHost() {
        return HostReceiver.isHost(byGroup.get(HOST));
    }

    boolean hasOtherThan(GroupId group) {
        return byGroup.size() > (byGroup.containsKey(group) ? 1 : 0);
    }

    /** Reports arriving bytes to these groups. A host can have thousands, so only its heartbeats get the report. */
    void peerSending(NodeId peer, Predicate<GroupId> groups) {
        for (GroupId group : isHost() ? List.of(HOST) : byGroup.keySet()) {
            MessageReceiver receiver = byGroup.get(group);
            if (receiver != null && groups.test(group)) {
                try {
                    receiver.peerSending(peer);
                } catch (RuntimeException e) {
                    failed(receiver, "report of bytes from node " + peer, e);
                }
            }
        }
    }

    /** Reports a lost connection to all receivers. */
    void peerLost(NodeId peer, Consumer<MessageReceiver> report) {
        for (MessageReceiver receiver : all()) {
            try {
                report.accept(receiver);
            } catch (RuntimeException e) {
                failed(receiver, "lost connection to node " + peer, e);
            }
        }
    }

    void peerRefused(MessageReceiver receiver, NodeId peer, OutgoingConnection.Refusal refusal) {
        try {
            if (refusal == OutgoingConnection.Refusal.OTHER_INCARNATION) {
                receiver.peerDisowned(peer);
            } else if (refusal == OutgoingConnection.Refusal.OTHER_IDS) {
                receiver.peerRefused(peer);
            }
        } catch (RuntimeException e) {
            failed(receiver, "refusal of node " + peer, e);
        }
    }

    /** Reports a message that was dropped before any byte of it was sent. */
    void notSent(GroupId group, Message message) {
        counters.of(message.to()).droppedMessages.increment();
        MessageReceiver receiver = byGroup.get(group);
        if (receiver == null) {
            return;
        }
        try {
            receiver.notSent(Extensions.formFor(receiver, message));
        } catch (RuntimeException e) {
            failed(receiver, "dropped message " + message, e);
        }
    }

    /** Logs the exception. The connection stays open, because other groups use it too. */
    private void failed(MessageReceiver receiver, String what, RuntimeException e) {
        counters.receiverFailures.increment();
        throttle.log(
                "receiver " + e,
                1,
                suffix -> LOG.error(
                        inGroup(
                                groupOf(receiver),
                                "a receiver threw an exception on a {}; this is a bug in the receiver{}"),
                        what,
                        suffix,
                        e));
    }

    /** Returns null if the receiver has been removed. Visits all groups, so only throttled code may call this. */
    private @Nullable GroupId groupOf(MessageReceiver receiver) {
        return byGroup.entrySet().stream()
                .filter(entry -> entry.getValue().equals(receiver))
                .map(Map.Entry::getKey)
                .findAny()
                .orElse(null);
    }
}
