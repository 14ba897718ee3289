package io.jangada.objects.outcome;

import static java.util.Objects.requireNonNullElse;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.internal.MemberReports;
import io.jangada.api.internal.ProgramLink;
import io.jangada.api.internal.SessionFormat;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.NodeId;
import io.jangada.objects.outcome.HandedRequest.Kind;
import io.jangada.objects.outcome.HandedRequest.Name;
import io.jangada.objects.outcome.HandedRequest.Ticket;
import io.jangada.session.Proposer;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Takes the commands of sessions from this member to the leader, and ends each when this member applies its outcome.
 * Thread-safe.
 *
 * <p>It hands a command to the instance of the leader, so that only the outcome is committed. The commands that manage
 * a session go through the log. So does a command that cannot be handed or is declined. It does not run there, but gets
 * the exact reason from the node or the sessions.
 */
public final class CommandRoute implements OutcomeMachine.Observer {
    private static final long SWEEP_NANOS = 250_000_000;

    /** The commands in flight must leave room for the protocol in the queue of the transport. */
    private static final long MAX_SENT_BYTES = HandedQueue.MAX_BYTES / 2;

    private static final byte[] LOST = RequestCodec.Reply.UNKNOWN.withText(
            "The result of the command is lost, because this member has lagged too long or the group was restored."
                    + " Read whether the command took effect before you repeat it");

    private static final class Attempt extends CompletableFuture<SessionReply<byte[]>> {
        final HandedRequest handed;
        final NodeId leader;
        final byte[] command;
        final Proposer<byte[]> log;
        final long deadlineNanos;

        Attempt(HandedRequest handed, NodeId leader, byte[] command, Proposer<byte[]> log, Duration timeout) {
            this.handed = handed;
            this.leader = leader;
            this.command = command;
            this.log = log;
            this.deadlineNanos = handed.arrivalNanos + timeout.toNanos();
        }
    }

    /** The sequence numbers that a session of this member has handed to leaders. The route guards it with its lock. */
    private static final class Handed {
        private long term;
        private long highest;
        private long highestBeforeTerm;

        /** Records an attempt, and returns whether the leader of another term may have had its command. */
        boolean add(long sequence, long attemptTerm) {
            highestBeforeTerm = attemptTerm == term ? highestBeforeTerm : highest;
            term = attemptTerm;
            highest = Math.max(highest, sequence);
            return sequence <= highestBeforeTerm;
        }
    }

    private final RaftNode<SessionReply<byte[]>> node;
    private final OutcomeMachine machine;
    private final Surroundings surroundings;
    private final HandedRequest.Origin self;
    private final Map<Name, Attempt> attempts = new LinkedHashMap<>();
    private final List<HandedRequest> replies = new ArrayList<>();
    private final ProgramLink link;
    private volatile @Nullable HandedQueue queue;
    private long lastTicket;
    private long sentBytes;
    private boolean sweeps;

    public CommandRoute(
            RaftNode<SessionReply<byte[]>> node,
            MemberReports members,
            OutcomeMachine machine,
            Surroundings surroundings) {
        this.node = node;
        this.machine = machine;
        this.surroundings = surroundings;
        this.self = new HandedRequest.Origin(
                node.status().raft().self(), surroundings.clock().nanoTime());
        // The lock delays the first message until the link is known.
        synchronized (this) {
            this.link = members.link(this::receive);
        }
        machine.observers.add(this);
        node.onStatusChange(this::statusChanged);
    }

    /** Returns a proposer that takes this route, and uses another one for the log. */
    public Proposer<byte[]> around(Proposer<byte[]> log) {
        return around(log, null);
    }

    /**
     * Returns such a proposer for all attempts of one session. A command that it repeats within one term needs no
     * announcement, so the end of a single leadership cannot reject it.
     */
    public Proposer<byte[]> aroundSession(Proposer<byte[]> log) {
        return around(log, new Handed());
    }

    private Proposer<byte[]> around(Proposer<byte[]> log, @Nullable Handed session) {
        return new Proposer<>() {
            @Override
            public CompletableFuture<SessionReply<byte[]>> propose(byte[] command) {
                return propose(command, SessionOptions.DEFAULT.attemptTimeout());
            }

            @Override
            public CompletableFuture<SessionReply<byte[]>> propose(byte[] command, Duration timeout) {
                return send(command, timeout, log, session);
            }
        };
    }

    private CompletableFuture<SessionReply<byte[]>> send(
            byte[] command, Duration timeout, Proposer<byte[]> log, @Nullable Handed session) {
        SessionFormat.Header header = SessionFormat.read(ByteBuffer.wrap(command));
        NodeStatus status = node.status();
        boolean isCommand = header.sequence() >= SessionCommand.FIRST_ORDERED_SEQUENCE
                && OutcomeMachine.isCommand(command, SessionCommand.EXECUTE_HEADER_BYTES);
        if (isCommand && serves(status) && !machine.isUpgraded()) {
            // Before that entry, the log would store the command as an open request, which the leader rejects.
            return CompletableFuture.failedFuture(new NotLeaderException("This member has not applied the entry UPGRADE"
                    + " yet, and the command had no effect. Start all members, and check the log of the leader"));
        } else if (!isCommand || !canHand(command, status)) {
            return log.propose(command, timeout).thenCompose(this::withResult);
        }
        boolean isRepeated = header.nowMillis() == SessionFormat.CLOCK_OF_REPETITION;
        Name name = new Name(header.sessionId(), header.sequence());
        byte[] request = Arrays.copyOfRange(command, SessionCommand.EXECUTE_HEADER_BYTES, command.length);
        long nowNanos = surroundings.clock().nanoTime();
        long term = status.raft().term();
        Attempt attempt;
        Attempt earlier;
        synchronized (this) {
            if (sentBytes >= MAX_SENT_BYTES) {
                return CompletableFuture.failedFuture(overloaded());
            }
            boolean hadOtherLeader = session == null || session.add(name.sequence(), term);
            Kind kind = isRepeated && hadOtherLeader ? Kind.REPEATED : Kind.FIRST;
            HandedRequest handed = new HandedRequest(
                    kind, new Ticket(self, term, ++lastTicket), name, header.acknowledged(), request, nowNanos);
            attempt = new Attempt(handed, status.raft().leader(), command, log, timeout);
            earlier = attempts.put(name, attempt);
            sentBytes += sentBytesOf(attempt) - (earlier == null ? 0 : sentBytesOf(earlier));
            sweepLater();
            if (!status.raft().leads()) {
                link.send(attempt.leader, handed.encode());
            }
        }
        if (earlier != null) {
            failUnknown(earlier, "Its client has repeated it");
        }
        if (!(isRepeated && endIfExecuted(attempt)) && status.raft().leads()) {
            queueOf(term).add(attempt.handed);
        }
        return attempt;
    }

    /** Replaces the number that a session stores for a command by the result of that command. */
    private CompletableFuture<SessionReply<byte[]>> withResult(SessionReply<byte[]> reply) {
        if (!(reply instanceof SessionReply.Done<byte[]> done)
                || OutcomeMachine.kindOf(done.result()) != OutcomeMachine.ACCEPTED) {
            return CompletableFuture.completedFuture(reply);
        }
        long number = OutcomeMachine.numberIn(done.result());
        ObjectVersion version = machine.version();
        return version.requests.has(number)
                ? CompletableFuture.failedFuture(unknown("The log has it without an outcome"))
                : CompletableFuture.completedFuture(
                        new SessionReply.Done<>(requireNonNullElse(version.replyTo(number), LOST), done.duplicate()));
    }

    private boolean canHand(byte[] command, NodeStatus status) {
        return command.length <= link.config().limits().maxCommandBytes()
                && serves(status)
                && !status.raft().leader().isNone()
                && (status.raft().leads() || link.config().options().forwardProposals());
    }

    private static boolean serves(NodeStatus status) {
        return status.health() == NodeStatus.Health.RUNNING
                && !status.removed()
                && status.rejectedBy().isNone();
    }

    private long sentBytesOf(Attempt attempt) {
        return attempt.leader.equals(self.member()) ? 0 : attempt.command.length;
    }

    /** Returns the queue of a term in which this member leads or has led. */
    public HandedQueue queueOf(long term) {
        HandedQueue current = queue;
        return current != null && current.term == term ? current : newQueue(term);
    }

    private synchronized HandedQueue newQueue(long term) {
        HandedQueue current = queue;
        if (current != null && current.term == term) {
            return current;
        }
        HandedQueue next = new HandedQueue(term, link.config().limits().maxCommandBytes(), this::reply);
        queue = current == null || current.term < term ? next : current;
        return next;
    }

    private void receive(NodeId sender, byte[] bytes) {
        HandedRequest message =
                HandedRequest.decode(sender, bytes, surroundings.clock().nanoTime());
        if (message != null && !message.isForLeader()) {
            queueReply(message);
        } else if (message != null && leadsOrHasLed(message.ticket.term())) {
            queueOf(message.ticket.term()).receive(message);
        }
    }

    /** Without the queue of its term, a request gets no reply, because another copy may have run. */
    private boolean leadsOrHasLed(long term) {
        HandedQueue current = queue;
        RaftStatus status = node.status().raft();
        return (current != null && current.term == term) || (status.leads() && status.term() == term);
    }

    private void reply(HandedRequest message) {
        if (message.ticket.origin().equals(self)) {
            queueReply(message);
        } else {
            link.send(message.ticket.origin().member(), message.encode());
        }
    }

    /** The code of a session must run neither on the loop of the node, nor under the lock of the runner. */
    private synchronized void queueReply(HandedRequest message) {
        replies.add(message);
        if (replies.size() == 1) {
            surroundings.threads().execute(() -> takeReplies().forEach(this::declined));
        }
    }

    private synchronized List<HandedRequest> takeReplies() {
        List<HandedRequest> all = List.copyOf(replies);
        replies.clear();
        return all;
    }

    private void declined(HandedRequest message) {
        Attempt attempt;
        synchronized (this) {
            attempt = attempts.get(message.name);
            if (attempt == null
                    || attempt.handed.ticket.number() != message.ticket.number()
                    || self.run() != message.ticket.origin().run()) {
                return;
            }
            remove(attempt);
        }
        switch (message.kind) {
            case DECLINED ->
                follow(
                        attempt,
                        attempt.log.propose(attempt.command, timeLeft(attempt)).thenCompose(this::withResult));
            case OVERLOADED -> attempt.completeExceptionally(overloaded());
            default -> failUnknown(attempt, "The leader does not have it");
        }
    }

    private Duration timeLeft(Attempt attempt) {
        return Duration.ofNanos(
                Math.max(1, attempt.deadlineNanos - surroundings.clock().nanoTime()));
    }

    private static void follow(Attempt attempt, CompletableFuture<SessionReply<byte[]>> source) {
        source.handle((reply, why) -> why == null ? attempt.complete(reply) : attempt.completeExceptionally(why));
    }

    private static OverloadedException overloaded() {
        return new OverloadedException(
                "Too many commands wait for the leader, and this call had no effect. Send fewer at once");
    }

    private static void failUnknown(Attempt attempt, String reason) {
        attempt.completeExceptionally(unknown(reason));
    }

    private static OutcomeUnknownException unknown(String reason) {
        return new OutcomeUnknownException(
                reason + ", so the command may or may not take effect. Repeat it only with an idempotency key");
    }

    /** Ends an attempt whose outcome this member has applied earlier, or has skipped with a snapshot. */
    private boolean endIfExecuted(Attempt attempt) {
        SessionReply<byte[]> stored = machine.replyTo(attempt.handed.name, 0, 0);
        boolean isExecuted = stored instanceof SessionReply.Done;
        if (stored != null && isExecuted && remove(attempt)) {
            follow(attempt, withResult(stored));
        }
        return isExecuted;
    }

    private synchronized boolean remove(Attempt attempt) {
        boolean wasOpen = attempts.remove(attempt.handed.name, attempt);
        sentBytes -= wasOpen ? sentBytesOf(attempt) : 0;
        return wasOpen;
    }

    @Override
    public void applied(BatchOutcome outcome) {
        List<BatchOutcome.Answer> answers = outcome.answers();
        @Nullable Attempt[] ended = new Attempt[answers.size()];
        synchronized (this) {
            for (int i = 0; i < ended.length && !attempts.isEmpty(); i++) {
                Attempt attempt = attempts.remove(answers.get(i).name);
                sentBytes -= attempt == null ? 0 : sentBytesOf(attempt);
                ended[i] = attempt;
            }
        }
        for (int i = 0; i < ended.length; i++) {
            Attempt attempt = ended[i];
            if (attempt != null) {
                attempt.complete(new SessionReply.Done<>(answers.get(i).reply, false));
            }
        }
    }

    /**
     * Lets the sessions repeat their commands as soon as another leader can run them, which is after its first commit.
     * Until then, a previous leader that is alive declines its attempts, so that they need no announcement.
     */
    private void statusChanged(NodeStatus status) {
        HandedQueue current = queue;
        if (current != null && current.term < status.raft().term()) {
            current.close();
        }
        List<Attempt> orphans = select(attempt -> isOrphan(attempt, status));
        Runnable repeat = () -> fail(orphans, "Its leader has stopped");
        if (orphans.isEmpty() || !serves(status)) {
            repeat.run();
        } else {
            node.readBarrier().whenCompleteAsync((_, _) -> repeat.run(), surroundings.threads());
        }
    }

    private static boolean isOrphan(Attempt attempt, NodeStatus status) {
        return !serves(status)
                || (attempt.handed.ticket.term() < status.raft().term()
                        && !status.raft().leader().isNone());
    }

    private void sweepLater() {
        if (!sweeps && !attempts.isEmpty()) {
            sweeps = true;
            surroundings.clock().after(SWEEP_NANOS, this::sweep);
        }
    }

    private void sweep() {
        long nowNanos = surroundings.clock().nanoTime();
        statusChanged(node.status());
        fail(attempt -> nowNanos - attempt.deadlineNanos >= 0, "The leader has not answered in time");
        for (Attempt slow : select(attempt -> nowNanos - attempt.handed.arrivalNanos >= SWEEP_NANOS)) {
            if (!endIfExecuted(slow) && !slow.leader.equals(self.member())) {
                link.send(slow.leader, slow.handed.as(Kind.QUERY).encode());
            }
        }
        synchronized (this) {
            sweeps = false;
            sweepLater();
        }
    }

    private synchronized List<Attempt> select(Predicate<Attempt> condition) {
        return attempts.values().stream().filter(condition).toList();
    }

    private void fail(Predicate<Attempt> condition, String reason) {
        fail(select(condition), reason);
    }

    private void fail(List<Attempt> selected, String reason) {
        selected.stream().filter(this::remove).toList().forEach(attempt -> failUnknown(attempt, reason));
    }

    /** Fails the open calls, after the node has been closed. */
    public void close() {
        fail(attempt -> true, "The member was closed");
    }
}
