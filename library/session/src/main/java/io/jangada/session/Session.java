package io.jangada.session;

import static java.util.Objects.requireNonNull;

import io.jangada.api.RaftNode;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.SessionExpiredException;
import io.jangada.api.internal.GroupErrors;
import io.jangada.api.internal.RequestMemory;
import io.jangada.api.internal.SessionFormat;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A client session, in which each command takes effect exactly once (Raft thesis, §6.3).
 *
 * <pre>{@code
 * Session<Long> session = Session.open(node, SessionOptions.DEFAULT).get();
 * CompletableFuture<Long> sum = session.submit(command);
 * }</pre>
 *
 * <p>If the outcome of a command is unknown, for example after a loss of the leader, the session sends the command
 * again. The nodes recognize the repetition by its sequence number. For this, their state machine must be a
 * {@link SessionStateMachine}.
 *
 * <ul>
 *   <li><strong>Order</strong>: if one call of {@link #submit} returns before another one begins, its command never
 *       takes effect after the other one, even if it fails or its outcome is unknown. A failed command does not stop
 *       the later ones.
 *   <li><strong>Errors</strong>: a future fails with a {@link RaftException}. After an {@link OutcomeUnknownException},
 *       the command can still take effect. Its effect is final when a later command of this session succeeds: it then
 *       took place or never will.
 *   <li><strong>Lifetime</strong>: the session sends keep-alives while the process runs. If none arrives for
 *       {@link SessionLimits#timeToLiveMillis}, the session expires, and commands fail with a
 *       {@link SessionExpiredException}. Open another session then.
 *   <li><strong>Threads</strong>: all methods are thread-safe and return at once. Futures complete on threads of the
 *       node or of the {@link SessionClock}, so a dependent action must not block.
 * </ul>
 *
 * @param <R> the result of a command
 */
public final class Session<R extends @Nullable Object> implements AutoCloseable {
    /** The parts of a first sequence number. The time repeats after 199 days. */
    private static final int TIME_BITS = 34;

    private static final int RANDOM_BITS = 27;

    /** The position of the sequence number in a command. The acknowledged number follows it. */
    private static final int SEQUENCE_OFFSET = 18;

    /** Two consecutive keep-alives can be lost before the session expires. */
    private static final int KEEP_ALIVES_PER_TIME_TO_LIVE = 3;

    private final CommandSender<R> sender;
    private final SessionOptions options;
    private final SessionClock clock;
    private final long id;
    private final long keepAliveNanos;
    private final RequestMemory memory = new RequestMemory();

    private final Object lock = new Object();

    /** The sequence numbers in use, in ascending order. */
    private final Set<Long> unanswered = new LinkedHashSet<>();

    private final Set<Submission> waiting = new LinkedHashSet<>();
    private long nextSequence;

    /**
     * How far the group lets a command be ahead, as its refusals have shown. Later commands wait here. Otherwise each
     * would be refused and pause, and then hold up those after it in turn.
     */
    private long window = Long.MAX_VALUE;

    /** The time of the last command or keep-alive that has a reply. */
    private long lastUsedNanos;

    private boolean closed;

    /** The reason why the session has ended; null while it is open. */
    private @Nullable String endReason;

    private Session(Opening<R> opening, SessionReply.Opened<R> opened) {
        this.sender = opening.sender;
        this.options = opening.options;
        this.clock = opening.clock;
        this.id = opened.sessionId();
        this.keepAliveNanos =
                Math.max(1, TimeUnit.MILLISECONDS.toNanos(opened.timeToLiveMillis()) / KEEP_ALIVES_PER_TIME_TO_LIVE);
        this.lastUsedNanos = opening.startedNanos;
        this.nextSequence = firstSequence(clock);
    }

    /**
     * Returns a start for the sequence numbers that is lower for a later session. An id is a log index, so after a
     * restore two clients can have the same one. With equal sequence numbers, one would get the result of the other.
     * With distant ones, the higher numbers acknowledge the lower ones, whose client gets {@link SessionReply.Stale}.
     */
    private static long firstSequence(SessionClock clock) {
        // The seed comes from the clock, so that a simulation repeats.
        long seed = new SplittableRandom(clock.epochMillis()).nextLong() + clock.nanoTime();
        long age = -clock.epochMillis() & ((1L << TIME_BITS) - 1);
        long random = new SplittableRandom(seed).nextLong(1, 1L << RANDOM_BITS);
        return SessionCommand.FIRST_ORDERED_SEQUENCE + (age << RANDOM_BITS) + random;
    }

    /**
     * Opens a session that uses a node of this process and the clock of this machine. The session ends with the node.
     *
     * <p>The future fails like that of {@link #submit}, and with an {@link OverloadedException} if the group has
     * {@link SessionLimits#maxSessions} sessions until the deadline.
     */
    public static <R extends @Nullable Object> CompletableFuture<Session<R>> open(
            RaftNode<SessionReply<R>> node, SessionOptions options) {
        return open(node, options, SessionClock.system());
    }

    /** Opens a session that uses a node of this process. The session ends with the node. */
    public static <R extends @Nullable Object> CompletableFuture<Session<R>> open(
            RaftNode<SessionReply<R>> node, SessionOptions options, SessionClock clock) {
        return open(node, UnaryOperator.identity(), options, clock);
    }

    /**
     * Opens a session that uses a node of this process through a wrapper. The session ends with the node.
     *
     * @param wrapper gets the proposer for the node, and returns one that can delay or replace its replies
     */
    public static <R extends @Nullable Object> CompletableFuture<Session<R>> open(
            RaftNode<SessionReply<R>> node,
            UnaryOperator<Proposer<R>> wrapper,
            SessionOptions options,
            SessionClock clock) {
        Proposer<R> proposer = wrapper.apply(NodeProposer.to(requireNonNull(node, "node")));
        return new Opening<>(new CommandSender<>(proposer, true, options, clock), options, clock).start();
    }

    /**
     * Opens a session that sends its commands through a {@link Proposer}, which can use another node for each attempt.
     * It also retries if a node is closed.
     *
     * <p>If the future fails with an {@link OutcomeUnknownException}, the group may have a session without a client.
     * That session expires.
     */
    public static <R extends @Nullable Object> CompletableFuture<Session<R>> open(
            Proposer<R> proposer, SessionOptions options, SessionClock clock) {
        requireNonNull(proposer, "proposer");
        return new Opening<>(new CommandSender<>(proposer, false, options, clock), options, clock).start();
    }

    /** Returns the identity of this session. A group uses it again only after a restore. */
    public long id() {
        return id;
    }

    /**
     * Returns whether the session has ended and rejects commands: it was closed, it expired, or its node has stopped.
     */
    public boolean isOver() {
        synchronized (lock) {
            return closed || endReason != null;
        }
    }

    /**
     * Executes a command exactly once and returns its result.
     *
     * <p>The future fails with
     *
     * <ul>
     *   <li>an {@link OverloadedException} if {@link SessionOptions#maxInFlight} commands are in progress and it may
     *       not {@linkplain SessionOptions#waiting wait}, or if the eighth of the heap that all sessions share is full,
     *   <li>a {@link SessionExpiredException} if the session has ended,
     *   <li>an {@link OutcomeUnknownException} after {@link SessionOptions#deadline}, if an attempt may have taken
     *       effect,
     *   <li>otherwise the exception of the last attempt.
     * </ul>
     *
     * <p>{@link RaftException#safeToRetry} returns whether to submit the same command again.
     *
     * @param command the bytes for the wrapped state machine, which are copied
     */
    public CompletableFuture<R> submit(byte[] command) {
        return submit(command, options.deadline());
    }

    /**
     * Executes a command, as {@link #submit(byte[])} does, with a deadline of its own.
     *
     * @param deadline the time after which the command fails; greater than 0 and at most one day
     */
    public CompletableFuture<R> submit(byte[] command, Duration deadline) {
        requireNonNull(command, "command");
        try {
            SessionOptions.require("deadline", requireNonNull(deadline, "deadline"));
        } catch (IllegalArgumentException e) {
            throw GroupErrors.named(sender.group, e);
        }
        Submission submission;
        synchronized (lock) {
            if (closed || endReason != null) {
                String why = endReason == null ? "Session " + id + " was closed. Open another session" : endReason;
                return rejected(new SessionExpiredException(why, true));
            }
            boolean waits = !hasRoom() || !waiting.isEmpty();
            int inProgress = unanswered.size() + waiting.size();
            if (inProgress >= options.maxInFlight() && !options.waiting()) {
                return rejected(new OverloadedException("Session " + id + " has " + inProgress
                        + " commands in progress, and maxInFlight is " + options.maxInFlight()
                        + ". Wait until one of them completes, or use SessionOptions.withWaiting"));
            }
            // Another clock can drop its timers. The command would then never end, and keep the shared memory.
            boolean counts = waits || SharedTimer.CLOCK.getClass().isInstance(clock);
            submission = new Submission(counts ? RequestMemory.costOf(command.length, waits) : 0);
            if (waits) {
                submission.encode(command);
            }
            if (!memory.reserve(submission.reservedBytes)) {
                return rejected(memory.rejection());
            }
            if (waits) {
                waiting.add(submission);
                sender.hold(submission, deadline);
                return submission.result;
            }
            number(submission);
        }
        try {
            submission.encode(command);
        } catch (Throwable e) {
            sender.withdraw(submission); // The command was not sent, so no reply will come.
            ended(submission);
            throw e;
        }
        sender.start(submission, deadline);
        return submission.result;
    }

    private CompletableFuture<R> rejected(RaftException why) {
        return CompletableFuture.failedFuture(GroupErrors.named(sender.group, why));
    }

    private void number(Submission submission) {
        unanswered.add(nextSequence);
        sender.number(submission, nextSequence++);
    }

    private boolean hasRoom() {
        return unanswered.isEmpty()
                || (unanswered.size() < options.maxInFlight()
                        && nextSequence - unanswered.iterator().next() < window);
    }

    private boolean isIdle() {
        return unanswered.isEmpty() && waiting.isEmpty();
    }

    /**
     * Closes the session: rejects new commands, completes those in progress, and then deletes the session from the
     * group. Returns at once and does all this in the background.
     */
    @Override
    public void close() {
        synchronized (lock) {
            if (closed || endReason != null) {
                return;
            }
            closed = true;
            if (!isIdle()) {
                return;
            }
        }
        sender.start(new Closing());
    }

    /** Marks a command as acknowledged: it has its reply, or has failed. */
    private void ended(Submission submission) {
        memory.release(submission.reservedBytes);
        boolean last;
        synchronized (lock) {
            unanswered.remove(submission.sequence);
            if (submission.sequence == 0) {
                waiting.remove(submission);
            }
            last = closed && endReason == null && isIdle();
            while (!waiting.isEmpty() && hasRoom()) {
                Submission next = waiting.iterator().next();
                waiting.remove(next);
                number(next);
            }
        }
        sender.sendNumbered();
        if (last) {
            sender.start(new Closing());
        }
    }

    /** Returns the sequence number before the oldest command without a reply. */
    private long acknowledged() {
        synchronized (lock) {
            return (unanswered.isEmpty() ? nextSequence : unanswered.iterator().next()) - 1;
        }
    }

    /** Returns whether the group has an acknowledgement of a number that this client has never used. */
    private boolean belongsToAnother(SessionReply<R> reply) {
        synchronized (lock) {
            return reply instanceof SessionReply.Stale<R> stale && stale.acknowledged() >= nextSequence;
        }
    }

    private void used(long sentNanos) {
        synchronized (lock) {
            // The time to live starts when the command is applied, which is never before it is sent.
            if (sentNanos - lastUsedNanos > 0) {
                lastUsedNanos = sentNanos;
            }
        }
    }

    private void endWith(String why) {
        synchronized (lock) {
            endReason = why;
        }
        sender.stop(why);
    }

    /** Ends this session, because the group does not have it. */
    private RaftException expired(boolean mayHaveEffect) {
        String why = "Session " + id + " has expired: no command arrived from it for its time to live, or its group was"
                + " restored or bootstrapped again. Read whether commands without a reply took effect,"
                + " then open another session";
        endWith(why);
        return GroupErrors.named(sender.group, new SessionExpiredException(why, !mayHaveEffect));
    }

    private static IllegalStateException unexpected(SessionReply<?> reply) {
        return new IllegalStateException("Unexpected reply to a session command: " + reply
                + ". Run the same version of this program on all nodes");
    }

    private void keepAliveLater(long delayNanos) {
        clock.after(delayNanos, this::keepAliveIfIdle);
    }

    private void keepAliveIfIdle() {
        long wait;
        synchronized (lock) {
            if (endReason != null || (closed && isIdle())) {
                return;
            }
            wait = lastUsedNanos + keepAliveNanos - clock.nanoTime();
        }
        if (wait > 0) {
            keepAliveLater(wait);
        } else {
            sender.start(new KeepAlive());
        }
    }

    /** The command that opens a session. */
    private static final class Opening<R> extends PendingCommand<R> {
        private final CompletableFuture<Session<R>> result = new CompletableFuture<>();
        private final CommandSender<R> sender;
        private final SessionOptions options;
        private final SessionClock clock;

        Opening(CommandSender<R> sender, SessionOptions options, SessionClock clock) {
            this.sender = sender;
            this.options = options;
            this.clock = clock;
        }

        @Override
        byte[] encoded() {
            return SessionCommand.open(clock.epochMillis());
        }

        @Override
        void replied(SessionReply<R> reply, boolean earlierEffect) {
            if (reply instanceof SessionReply.Opened<R> opened) {
                Session<R> session = new Session<>(this, opened);
                session.keepAliveLater(session.keepAliveNanos);
                result.complete(session);
            } else {
                result.completeExceptionally(GroupErrors.named(sender.group, unexpected(reply)));
            }
        }

        @Override
        void failed(RaftException why) {
            result.completeExceptionally(why);
        }

        CompletableFuture<Session<R>> start() {
            sender.start(this);
            CompletableFuture<Session<R>> guarded = sender.newFuture();
            result.whenComplete((session, failure) -> {
                if (failure == null) {
                    guarded.complete(session);
                } else {
                    guarded.completeExceptionally(failure);
                }
            });
            return guarded;
        }
    }

    private final class Submission extends PendingCommand<R> {
        final CompletableFuture<R> result = sender.newFuture();
        private final long reservedBytes;
        /** The bytes of the last attempt. The node may keep this array in its log, so never write to it. */
        private volatile byte[] bytes = {};

        private volatile long ahead;

        Submission(long reservedBytes) {
            this.reservedBytes = reservedBytes;
        }

        /** Copies the payload, because the caller may modify its array later. {@link #encoded} fills in the header. */
        private void encode(byte[] payload) {
            bytes = SessionCommand.of(id, 1, 0, 0, payload);
        }

        @Override
        byte[] encoded() {
            byte[] next = attempts > 1 ? bytes.clone() : bytes;
            SessionCommand.setClock(next, mayHaveEffect ? SessionFormat.CLOCK_OF_REPETITION : clock.epochMillis());
            ByteBuffer.wrap(next).position(SEQUENCE_OFFSET).putLong(sequence).putLong(acknowledged);
            ahead = sequence - acknowledged;
            bytes = next;
            return next;
        }

        @Override
        void replied(SessionReply<R> reply, boolean earlierEffect) {
            used(startedNanos);
            if (reply instanceof SessionReply.Done<R> done) {
                ended(this);
                result.complete(done.result());
            } else if (reply instanceof SessionReply.ResultLost<R> lost) {
                failed(GroupErrors.named(sender.group, new OutcomeUnknownException(lost.detail())));
            } else if (reply instanceof SessionReply.Expired<R> || belongsToAnother(reply)) {
                RaftException why = expired(earlierEffect);
                ended(this);
                result.completeExceptionally(why);
            } else {
                ended(this);
                result.completeExceptionally(GroupErrors.named(sender.group, unexpected(reply)));
            }
        }

        @Override
        void tooFarAhead() {
            synchronized (lock) {
                // A low limit must not slow this session for good, because an operator can raise it again.
                window = Math.max(Math.min(window, ahead - 1), SessionLimits.DEFAULT.maxResultsPerSession());
            }
        }

        @Override
        void failed(RaftException why) {
            ended(this);
            result.completeExceptionally(why);
        }
    }

    private final class KeepAlive extends PendingCommand<R> {
        @Override
        byte[] encoded() {
            return SessionCommand.keepAlive(id, acknowledged(), clock.epochMillis());
        }

        @Override
        void replied(SessionReply<R> reply, boolean earlierEffect) {
            if (reply instanceof SessionReply.Alive<R>) {
                used(startedNanos);
                keepAliveIfIdle();
            } else {
                expired(true);
            }
        }

        @Override
        void failed(RaftException why) {
            if (sender.isEndOfNode(why)) {
                endWith("The node of session " + id + " has stopped (" + why.getMessage()
                        + "). Open a session on another node");
            } else {
                // Continues until the group replies that the session has expired.
                keepAliveLater(options.maxBackoff().toNanos());
            }
        }
    }

    private final class Closing extends PendingCommand<R> {
        @Override
        byte[] encoded() {
            return SessionCommand.close(id, clock.epochMillis());
        }

        @Override
        void replied(SessionReply<R> reply, boolean earlierEffect) {
            // The session is closed, or had expired before.
        }

        @Override
        void failed(RaftException why) {
            // The session will expire.
        }
    }
}
