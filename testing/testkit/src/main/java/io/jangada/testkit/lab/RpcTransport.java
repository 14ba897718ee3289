package io.jangada.testkit.lab;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.MessageText;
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
import io.jangada.transport.PeerFrames;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of a node as remote calls. The other node's answer becomes the reply of the call; messages without
 * an answer have an empty reply.
 *
 * <p>The content is encoded as in the peer protocol, which does not say to which request an answer belongs. This is not
 * needed: each answer is complete in itself. So the next answer goes to the oldest open call of the right kind.
 */
final class RpcTransport implements Transport, RpcHandler {
    /**
     * The maximum number of open calls of one kind from one peer. If there are more, the oldest gets an empty reply.
     */
    private static final int MAX_OPEN_CALLS = 256;

    /** The number of attempts for a call that the network loses, as in a TCP connection. */
    private static final int TRIES = 3;

    /** A call that fails within this time was lost. A later failure means that the server is not connected. */
    private static final long LOSS_NANOS = TimeUnit.MILLISECONDS.toNanos(40);

    /** The maximum duration of a call on a reliable network. */
    private static final long QUICK_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** The maximum duration of a call on an unreliable network that does not lose it. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(30);

    /** In a group of this size, the majority needs every remaining server when one is away. */
    private static final int SMALL_GROUP = 3;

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
    private final List<PeerAvailability> availability;
    private final List<AppendBatcher> batchers;
    private final List<HeartbeatRetry> heartbeatRetries;
    private final HeartbeatLimiter heartbeatLimiter = new HeartbeatLimiter();
    private final PreVoteThrottle preVotes;
    private final boolean isPaced;
    private final boolean isSmallGroup;
    private final Map<Slot, Deque<Consumer<Rpc>>> open = new HashMap<>();
    private LeaderCommit latestCommit = LeaderCommit.NONE;
    private volatile @Nullable MessageReceiver receiver;
    private volatile boolean closed;

    RpcTransport(NodeId self, List<ClientEnd> peers, long paceNanos) {
        this.self = self;
        this.isPaced = paceNanos > 0;
        this.isSmallGroup = isPaced && peers.size() == SMALL_GROUP;
        this.peers = List.copyOf(peers);
        this.time = peers.get(0).network().time();
        this.availability = peers.stream().map(end -> new PeerAvailability()).toList();
        this.heartbeatRetries = availability.stream()
                .map(peer -> new HeartbeatRetry(time, peer, heartbeat -> call(heartbeat, 1)))
                .toList();
        this.preVotes = new PreVoteThrottle(time, this::sendNow);
        this.batchers = IntStream.range(0, peers.size())
                .mapToObj(index -> new AppendBatcher(time, paceNanos, () -> spareNanos(index), this::sendNow))
                .toList();
    }

    /**
     * Returns how long an append to this server may wait for the commit of its entries: as long as the answers of other
     * servers usually take, if they suffice for a majority. Returns 0 if
     *
     * <ul>
     *   <li>this server's answer is needed for the majority,
     *   <li>this server is silent: when it returns, it has much to catch up on,
     *   <li>the network is slow, and the slowest of several answers would decide, or a server is unsteady.
     * </ul>
     */
    private long spareNanos(int index) {
        long now = time.elapsedNanos();
        if (!availability.get(index).isAnswering(now)) {
            return 0;
        }
        int missing = peers.size() / 2;
        long longest = 0;
        for (int other = 0; other < index && missing > 0; other++) {
            if (other != indexOf(self) && availability.get(other).isAnswering(now)) {
                missing--;
                longest = Math.max(longest, availability.get(other).callNanos());
            }
        }
        boolean isSlow = longest > QUICK_NANOS;
        if (missing > 0 || (isSlow && (!isSmallGroup || isAnyUnsteady()))) {
            return 0;
        }
        return isSlow ? SLOW_NANOS : QUICK_NANOS + 3 * longest;
    }

    private boolean isAnyUnsteady() {
        long now = time.elapsedNanos();
        return availability.stream().anyMatch(peer -> peer.isUnsteady(now));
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
        LeaderCommit heard = new LeaderCommit(message.term(), AppendBatcher.commitIn(message));
        if (isNewCommit(heard)) {
            batchers.forEach(batcher -> batcher.committed(heard.term(), heard.commit()));
        }
        if (isSmallGroup && message instanceof HeartbeatRequest heartbeat) {
            heartbeatRetries.get(indexOf(message.to())).heartbeatMade(heartbeat);
        }
        if (message instanceof PreVoteResponse answer && answer.granted()) {
            preVotes.preVoteGranted();
        }
        if (isPaced && message instanceof PreVoteRequest question) {
            preVotes.ask(question);
        } else if (!(message instanceof HeartbeatRequest heartbeat) || goesOut(heartbeat)) {
            batchers.get(indexOf(message.to())).send(message);
        }
    }

    private boolean goesOut(HeartbeatRequest heartbeat) {
        return !isPaced
                || heartbeatLimiter.permits(heartbeat, isAnyCallDue(), time.elapsedNanos())
                || batchers.get(indexOf(heartbeat.to())).isNewCommit(heartbeat);
    }

    /** Returns whether an answering server has not been called for a while, or no server answers. */
    private boolean isAnyCallDue() {
        boolean isAnyThere = false;
        for (int index = 0; index < peers.size(); index++) {
            if (index != indexOf(self) && availability.get(index).isAnswering(time.elapsedNanos())) {
                isAnyThere = true;
                if (batchers.get(index).uncalledNanos() >= HeartbeatLimiter.LEAST_NANOS) {
                    return true;
                }
            }
        }
        return !isAnyThere;
    }

    private synchronized boolean isNewCommit(LeaderCommit heard) {
        boolean isNew = heard.commit() >= 0 && latestCommit.isOlderThan(heard);
        latestCommit = isNew ? heard : latestCommit;
        return isNew;
    }

    /** Returns the message with the latest commit index, for a repeated call. */
    private synchronized Message withLatestCommit(Message message) {
        return message instanceof AppendRequest append
                        && append.term() == latestCommit.term()
                        && append.leaderCommit() < latestCommit.commit()
                ? AppendBatcher.withCommit(append, latestCommit.commit())
                : message;
    }

    private void sendNow(Message message) {
        if (closed) {
            return;
        }
        Consumer<Rpc> waiting = takeOpen(new Slot(message.to(), message.getClass()));
        // Candidates repeat their requests themselves.
        boolean matters = !(message instanceof VoteRequest || message instanceof PreVoteRequest);
        if (waiting != null) {
            waiting.accept(rpcOf(message));
        } else if (availability.get(indexOf(message.to())).mayCall(matters, time.elapsedNanos())) {
            call(message, TRIES);
            if (isUrgent(message)) {
                call(message, 1);
            }
        }
    }

    /**
     * Returns whether to call twice at once, so that one of the calls arrives sooner than a single one would. This is
     * useful on a slow network if one of three servers is unsteady: the third server's answer is then needed for each
     * commit, and a server that returns has much to catch up on.
     */
    private boolean isUrgent(Message message) {
        boolean isLarge = message instanceof SnapshotRequest request && request.chunk().length > 0;
        return isSmallGroup
                && !isLarge
                && !(message instanceof HeartbeatRequest)
                && availability.stream().anyMatch(peer -> peer.callNanos() > QUICK_NANOS)
                && isAnyUnsteady();
    }

    private static Rpc rpcOf(Message message) {
        return new Rpc(
                message.getClass().getSimpleName(),
                PeerFrames.encode(GroupId.FIRST, message),
                () -> MessageText.of(message));
    }

    private void call(Message message, int tries) {
        if (closed) {
            return;
        }
        long beganNanos = time.elapsedNanos();
        var unused = end(message.to()).call(rpcOf(message)).thenAccept(reply -> {
            long tookNanos = time.elapsedNanos() - beganNanos;
            boolean lost = reply.isEmpty() && tookNanos < LOSS_NANOS;
            if (lost && tries > 1 && !closed && (isPaced || !(message instanceof HeartbeatRequest))) {
                call(withLatestCommit(message), tries - 1);
            } else if (reply.isPresent()) {
                availability.get(indexOf(message.to())).answeredAfter(tookNanos);
                replied(message, reply.get());
            }
        });
    }

    private static int indexOf(NodeId peer) {
        return (int) (peer.value() - 1);
    }

    private ClientEnd end(NodeId peer) {
        return peers.get(indexOf(peer));
    }

    private void replied(Message request, Rpc reply) {
        heard(request.to());
        if (reply.bytes().length == 0) {
            return;
        }
        try {
            Message answer = decode(request.to(), reply.bytes());
            if (request instanceof AppendRequest append
                    && answer instanceof AppendResponse response
                    && response.success()
                    && response.matchIndex() >= AppendBatcher.lastIndexOf(append)) {
                batchers.get(indexOf(request.to())).answered(append);
            }
            if (peers.size() > SMALL_GROUP && answer instanceof PreVoteResponse response && !response.granted()) {
                preVotes.preVoteRejected();
            }
            receive(answer);
        } catch (RuntimeException e) {
            time.fail(e);
        }
    }

    /** Records a message from this peer. If it was silent, the node is notified as after a new connection. */
    private void heard(NodeId peer) {
        MessageReceiver present = receiver;
        if (availability.get(indexOf(peer)).heard(time.elapsedNanos()) && present != null && !closed) {
            preVotes.peerReturned();
            present.peerConnected(peer, 0);
        }
    }

    @Override
    public void handle(int from, Rpc request, Consumer<Rpc> reply) {
        if (closed) {
            return;
        }
        Message message = decode(Persister.nodeOf(from), request.bytes());
        heard(message.from());
        if (message instanceof AppendRequest
                || message instanceof HeartbeatRequest
                || message instanceof SnapshotRequest) {
            preVotes.leaderHeard();
        }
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
