package io.jangada.labs;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.message.ReadIndexResponse;
import io.jangada.core.message.RepairRequest;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.trace.MessageText;
import io.jangada.transport.PeerFrames;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of a node as remote calls. The other node's answer becomes the reply of the call; messages without
 * an answer have an empty reply.
 *
 * <p>The content is encoded as in the peer protocol, which does not say to which request an answer belongs. This is not
 * needed: each answer is complete in itself. So the next answer goes to the oldest open call of the right kind.
 *
 * <p>A lost call is not repeated. The node detects the loss and sends again.
 */
final class RpcTransport implements Transport, RpcHandler {
    /**
     * The maximum number of open calls of one kind from one peer. If there are more, the oldest gets an empty reply.
     */
    private static final int MAX_OPEN_CALLS = 256;

    /**
     * The time for which a commit notice waits for the next append, which replaces it. The scenario Count allows 42
     * calls for 12 commands; an append and a notice for each command and follower would be 48.
     */
    private static final long NOTICE_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The key of the open calls that wait for an answer of this node. */
    private record Slot(NodeId peer, Class<?> kind) {
        // Written by hand: the generated methods of a record use method handles, which are slow until compiled, and
        // each call needs both methods.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Slot slot && kind == slot.kind && peer.value() == slot.peer.value();
        }

        @Override
        public int hashCode() {
            return 31 * Long.hashCode(peer.value()) + kind.hashCode();
        }
    }

    private final LabTime time;
    private final NodeId self;
    private final List<ClientEnd> peers;
    private final HeartbeatLimiter heartbeatLimiter = new HeartbeatLimiter();
    private final Map<NodeId, CommitNotice> delayedNotices = new ConcurrentHashMap<>();
    private final Map<Slot, Deque<Consumer<Rpc>>> open = new HashMap<>();
    private volatile @Nullable MessageReceiver receiver;
    private volatile boolean closed;

    RpcTransport(NodeId self, List<ClientEnd> peers) {
        this.self = self;
        this.peers = List.copyOf(peers);
        this.time = peers.get(0).network().time();
    }

    @Override
    public void register(GroupId group, MessageReceiver messages) {
        receiver = messages;
    }

    @Override
    public void members(GroupId group, Membership membership) {
        // The membership of a lab is fixed.
    }

    @Override
    public void send(GroupId group, Message message) {
        Consumer<Rpc> waiting = takeOpen(new Slot(message.to(), message.getClass()));
        if (waiting != null && !closed) {
            waiting.accept(rpcOf(message));
        } else if (message instanceof CommitNotice notice) {
            delay(notice);
        } else if (message instanceof AppendRequest) {
            delayedNotices.remove(message.to());
            call(message);
        } else if (!(message instanceof HeartbeatRequest heartbeat)
                || heartbeatLimiter.permits(heartbeat, time.elapsedNanos())) {
            call(message);
        }
    }

    private void delay(CommitNotice notice) {
        delayedNotices.put(notice.to(), notice);
        time.after(NOTICE_DELAY_NANOS, () -> {
            if (delayedNotices.remove(notice.to(), notice)) {
                call(notice);
            }
        });
    }

    private static Rpc rpcOf(Message message) {
        return new Rpc(
                message.getClass().getSimpleName(),
                PeerFrames.encode(GroupId.FIRST, message),
                () -> MessageText.of(message));
    }

    private void call(Message message) {
        if (closed) {
            return;
        }
        ClientEnd end = peers.get((int) (message.to().value() - 1));
        end.call(rpcOf(message)).thenAccept(reply -> {
            reply.ifPresent(answer -> replied(message.to(), answer));
        });
    }

    private void replied(NodeId from, Rpc reply) {
        if (reply.bytes().length == 0) {
            return;
        }
        try {
            receive(decode(from, reply.bytes()));
        } catch (RuntimeException e) {
            time.fail(e);
        }
    }

    @Override
    public void handle(int from, Rpc request, Consumer<Rpc> reply) {
        if (closed) {
            return;
        }
        Message message = decode(Persister.nodeOf(from), request.bytes());
        Class<?> answer = answerTo(message);
        if (answer == null) {
            reply.accept(Rpc.EMPTY);
        } else {
            addOpen(new Slot(message.from(), answer), reply);
        }
        receive(message);
    }

    private void receive(Message message) {
        MessageReceiver present = receiver;
        if (present != null && !closed) {
            present.receive(message);
        }
    }

    private void addOpen(Slot slot, Consumer<Rpc> reply) {
        Consumer<Rpc> oldest = null;
        synchronized (open) {
            Deque<Consumer<Rpc>> calls = open.computeIfAbsent(slot, any -> new ArrayDeque<>());
            if (calls.size() >= MAX_OPEN_CALLS) {
                oldest = calls.poll();
            }
            calls.add(reply);
        }
        if (oldest != null) {
            oldest.accept(Rpc.EMPTY);
        }
    }

    private @Nullable Consumer<Rpc> takeOpen(Slot slot) {
        synchronized (open) {
            Deque<Consumer<Rpc>> calls = open.get(slot);
            return calls == null ? null : calls.poll();
        }
    }

    /** Returns the type of the answer to this message, or null if it needs none. */
    private static @Nullable Class<?> answerTo(Message message) {
        if (message instanceof AppendRequest) {
            return AppendResponse.class;
        } else if (message instanceof HeartbeatRequest) {
            return HeartbeatResponse.class;
        } else if (message instanceof VoteRequest) {
            return VoteResponse.class;
        } else if (message instanceof PreVoteRequest) {
            return PreVoteResponse.class;
        } else if (message instanceof SnapshotRequest) {
            return SnapshotResponse.class;
        } else if (message instanceof ReadIndexRequest) {
            return ReadIndexResponse.class;
        } else if (message instanceof ForwardRequest) {
            return ForwardResponse.class;
        } else if (message instanceof RepairRequest) {
            return RepairResponse.class;
        } else {
            return message instanceof ChangeRequest ? ChangeResponse.class : null;
        }
    }

    private Message decode(NodeId from, byte[] frame) {
        try {
            return PeerFrames.decode(from, self, frame);
        } catch (IOException e) {
            throw new IllegalStateException(
                    "cannot decode a frame, although the lab's network does not change the content", e);
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
