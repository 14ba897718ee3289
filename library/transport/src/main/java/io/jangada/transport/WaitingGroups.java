package io.jangada.transport;

import io.jangada.api.GroupId;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.message.ReadIndexResponse;
import io.jangada.core.model.NodeId;
import io.jangada.transport.wire.Frame;
import io.jangada.transport.wire.OutgoingFrame;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides which groups can have a heartbeat that waits after the arriving bytes of one connection. For the others,
 * these bytes must not hide a stopped node. Only for the thread of the connection.
 *
 * <p>A stopped node and a backlog both look like silence, so this class sends probes to the group that it has heard
 * last. The answer arrives after all messages that the peer had queued at the time of the probe.
 */
final class WaitingGroups {
    /** The silence after which a node counts as stopped. It exceeds the usual heartbeat intervals. */
    private static final long SILENCE_NANOS = 2_000_000_000;

    private final long startNanos = System.nanoTime();
    /** The time at which each group has stopped being {@link #latest}. */
    private final Map<GroupId, Long> heardAtNanos = new HashMap<>();

    private @Nullable GroupId latest;
    private long probedAtNanos = startNanos;
    /** The time of the latest probe whose answer has arrived. */
    private long answeredNanos = startNanos;

    /** Records a message. Returns whether it answers a probe, so that its group must not receive it. */
    boolean received(Frame frame, long nowNanos) {
        Message message = frame.message();
        if (message instanceof ReadIndexResponse answer
                && !answer.confirmed()
                && answer.requestId() > answeredNanos
                && answer.requestId() <= probedAtNanos) {
            answeredNanos = answer.requestId();
            return true;
        }
        if (isReplication(message) && (latest == null || latest.value() != frame.group())) {
            if (latest != null) {
                heardAtNanos.put(latest, nowNanos);
            }
            latest = new GroupId(frame.group());
        }
        return false;
    }

    /** Votes do not count, because a former leader sends them too. */
    private static boolean isReplication(Message message) {
        return message instanceof AppendRequest
                || message instanceof AppendResponse
                || message instanceof HeartbeatRequest
                || message instanceof HeartbeatResponse;
    }

    /** Reports arriving bytes to the groups that can wait for them. */
    void report(NodeId self, NodeId peer, Receivers receivers, @Nullable PeerLink link, long nowNanos) {
        receivers.peerSending(peer, this::mayWait);
        if (latest != null && link != null && receivers.hasOtherThan(latest)) {
            probedAtNanos = nowNanos;
            // Each release rejects a read of an outdated term, and repeats its id.
            link.send(OutgoingFrame.extensible(latest, new ReadIndexRequest(self, peer, 0, nowNanos)));
        }
    }

    private boolean mayWait(GroupId group) {
        boolean backlog = answeredNanos != probedAtNanos;
        return latest == null
                || latest.equals(group)
                || (backlog && answeredNanos - heardAtNanos.getOrDefault(group, startNanos) < SILENCE_NANOS);
    }
}
