package io.jangada.session;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.CommandTooLargeException;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.NodeFailedException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.RaftException;
import io.jangada.api.error.SessionExpiredException;
import io.jangada.api.internal.GroupErrors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Sends session commands, and repeats each one until it has a reply or its deadline has passed. The session table on
 * the nodes makes these repetitions safe. Numbered commands reach the proposer in their {@link SendOrder}.
 *
 * <p>Thread-safe. Calls the {@link Proposer}, the clock and all callbacks without holding its lock.
 */
final class CommandSender<R> {
    /**
     * The longest time between the node's timeout and the timeout of an attempt. With this margin, the node can still
     * report that a command had no effect. Short attempts use a sixth of their time.
     */
    private static final long MAX_MARGIN_NANOS = 1_000_000_000;

    /** The shortest useful attempt. A shorter one would time out before the node can report its outcome. */
    private static final long MIN_ATTEMPT_NANOS = 50_000_000;

    /** The time for which a command that a full disk rejects may delay later ones, which may free space. */
    private static final long FULL_DISK_NANOS = 1_000_000_000;

    /** The group that exceptions name; null unless the only node runs on a host. */
    final @Nullable GroupId group;

    private final Proposer<R> proposer;
    private final boolean oneNode;
    private final SessionOptions options;
    private final SessionClock clock;

    private final Object lock = new Object();
    private final Set<PendingCommand<R>> pending = new LinkedHashSet<>();
    private final SendOrder<R> order;

    /** True while a thread runs {@link #sendNumbered}. */
    private boolean sending;

    /** The latest failure of the oldest command, if it had no effect and no command has had a reply since. */
    private @Nullable RaftException obstacle;

    /** The times of all running timers. A new one starts only if it is the earliest, so there are few. */
    private final TreeSet<Long> timers = new TreeSet<>((one, other) -> Long.signum(one - other));

    /** A future of the node that was used last. */
    private volatile CompletableFuture<?> prototype = new CompletableFuture<>();
    /** The reason why the session has ended; null while it is open. */
    private @Nullable String endReason;

    /**
     * Creates a sender.
     *
     * @param oneNode whether the proposer always uses the same node. If that node has stopped, retries are useless
     */
    CommandSender(Proposer<R> proposer, boolean oneNode, SessionOptions options, SessionClock clock) {
        this.proposer = proposer;
        this.oneNode = oneNode;
        this.group =
                proposer instanceof NodeProposer<R> local ? local.node().group().orElse(null) : null;
        this.options = requireNonNull(options, "options");
        this.clock = requireNonNull(clock, "clock");
        this.order = new SendOrder<>(options.maxInFlight());
    }

    /** Sends a command that manages the session. It waits for no other one. */
    void start(PendingCommand<R> command) {
        long now = clock.nanoTime();
        Runnable attempt;
        synchronized (lock) {
            admit(command, now, options.deadline());
            attempt = nextAttempt(command, now);
        }
        attempt.run();
    }

    /** Sends a command that has a {@link #number}, after the earlier ones. */
    void start(PendingCommand<R> command, Duration deadline) {
        long now = clock.nanoTime();
        synchronized (lock) {
            admit(command, now, deadline);
        }
        sendNumbered();
        wakeAt(now + deadline.toNanos());
    }

    /** Keeps a command unsent until it has a {@link #number}. It fails at its deadline, or with the session. */
    void hold(PendingCommand<R> command, Duration deadline) {
        long now = clock.nanoTime();
        synchronized (lock) {
            admit(command, now, deadline);
            command.lastFailure = waitedTooLong();
        }
        wakeAt(now + deadline.toNanos());
    }

    private void admit(PendingCommand<R> command, long now, Duration deadline) {
        command.startedNanos = now;
        command.deadlineNanos = now + deadline.toNanos();
        command.dueNanos = command.deadlineNanos;
        command.waitsForRetry = true;
        pending.add(command);
    }

    private static RaftException waitedTooLong() {
        return new OverloadedException("The command has waited for earlier ones until its deadline."
                + " Send fewer commands, or raise maxInFlight or the deadline");
    }

    /** Gives a command the next sequence number. Runs no other code, so the caller may hold a lock. */
    void number(PendingCommand<R> command, long sequence) {
        synchronized (lock) {
            command.sequence = sequence;
            if (command.ended) {
                order.remove(command, false);
            } else {
                order.add(command);
            }
        }
    }

    /** Removes a numbered command that will not be started. */
    void withdraw(PendingCommand<R> command) {
        synchronized (lock) {
            end(command, false);
        }
    }

    /**
     * Sends the numbered commands that can be sent. One thread does so at a time, which keeps their order, and keeps
     * commands that end at once from overflowing the stack.
     */
    void sendNumbered() {
        synchronized (lock) {
            if (sending || !order.hasUnsent()) {
                return;
            }
            sending = true;
        }
        try {
            for (Runnable action = nextNumbered(); action != null; action = nextNumbered()) {
                action.run();
            }
        } catch (RuntimeException | Error e) {
            synchronized (lock) {
                sending = false;
            }
            throw e;
        }
    }

    private @Nullable Runnable nextNumbered() {
        long now = clock.nanoTime();
        synchronized (lock) {
            PendingCommand<R> command = order.sendable();
            if (command == null) {
                sending = false;
                return null;
            }
            long usefulNanos = Math.min(MIN_ATTEMPT_NANOS, (command.deadlineNanos - command.startedNanos) / 2);
            if (command.deadlineNanos - now < usefulNanos) {
                return failure(command);
            }
            order.sent(command);
            return nextAttempt(command, now);
        }
    }

    private void end(PendingCommand<R> command, boolean hasReply) {
        command.ended = true;
        pending.remove(command);
        if (command.sequence != 0) {
            order.remove(command, hasReply);
        }
    }

    /** Returns a future that, like those of the node, rejects a wait on the thread that applies commands. */
    <T> CompletableFuture<T> newFuture() {
        return prototype.newIncompleteFuture();
    }

    /** Stops all retries. Commands that have been sent can still get a reply. */
    void stop(String why) {
        List<Runnable> failures = new ArrayList<>();
        synchronized (lock) {
            endReason = why;
            for (PendingCommand<R> command : List.copyOf(pending)) {
                if (command.waitsForRetry) {
                    failures.add(failure(command));
                }
            }
        }
        failures.forEach(Runnable::run);
    }

    /** Returns whether a failure means that the only node of this sender has stopped. */
    boolean isEndOfNode(Throwable why) {
        return oneNode && (why instanceof NodeClosedException || why instanceof NodeFailedException);
    }

    /** Returns the action that sends the command. The caller runs it after it has released the lock. */
    private Runnable nextAttempt(PendingCommand<R> command, long now) {
        long due = earlier(now + options.attemptTimeout().toNanos(), command.deadlineNanos);
        command.waitsForRetry = false;
        command.pauses = false;
        command.dueNanos = due;
        command.attempts++;
        int attempt = command.attempts;
        long nodeTimeoutNanos = due - now - Math.min((due - now) / 6, MAX_MARGIN_NANOS);
        return () -> {
            wakeAt(due);
            send(command, attempt, Duration.ofNanos(Math.max(1, nodeTimeoutNanos)));
        };
    }

    private void send(PendingCommand<R> command, int attempt, Duration timeout) {
        CompletableFuture<SessionReply<R>> answer;
        try {
            answer = proposer.propose(command.encoded(), timeout);
        } catch (Throwable e) {
            answer = CompletableFuture.failedFuture(e);
        }
        CompletableFuture<?> ofNode = answer.newIncompleteFuture();
        prototype = answer.isDone() ? prototype : ofNode;
        answer.whenComplete((reply, failure) -> {
            if (failure != null) {
                failed(command, attempt, failure);
            } else if (reply instanceof SessionReply.Refused<R> refused
                    && refused.reason().passes()) {
                if (refused.reason() == SessionReply.Reason.TOO_MANY_RESULTS) {
                    command.tooFarAhead();
                }
                failed(command, attempt, new OverloadedException(refused.detail()));
            } else {
                prototype = ofNode;
                replied(command, reply);
            }
        });
    }

    private void replied(PendingCommand<R> command, SessionReply<R> reply) {
        boolean earlierEffect;
        synchronized (lock) {
            if (command.ended) {
                return;
            }
            end(command, true);
            obstacle = null;
            earlierEffect = command.mayHaveEffect;
        }
        command.replied(reply, earlierEffect);
        sendNumbered();
    }

    private void failed(PendingCommand<R> command, int attempt, Throwable failure) {
        Throwable why =
                failure instanceof CompletionException && failure.getCause() != null ? failure.getCause() : failure;
        boolean hadNoEffect = why instanceof RaftException known && known.hadNoEffect();
        Runnable next;
        synchronized (lock) {
            if (command.ended) {
                return;
            }
            command.mayHaveEffect |= !hadNoEffect;
            if (attempt != command.attempts || command.waitsForRetry) {
                return; // This attempt had timed out.
            }
            command.lastFailure = why;
            next = endReason == null && isRetryable(why) ? retry(command, why) : failure(command);
        }
        next.run();
        sendNumbered();
    }

    /** Schedules another attempt. Only the oldest command pauses, so the session has one backoff. */
    private Runnable retry(PendingCommand<R> command, Throwable why) {
        long now = clock.nanoTime();
        boolean wasOldest = command.sequence == 0 || command.sequence == command.acknowledged + 1;
        if (wasOldest) {
            command.ownFailures++;
        }
        if (wasOldest && command.sequence != 0) {
            obstacle = why instanceof RaftException known && known.hadNoEffect() ? known : null;
        }
        long retryNanos = wasOldest ? now + pauseNanos(command) : now;
        boolean blocksOthers = why instanceof OverloadedException overloaded
                && overloaded.limit() == OverloadedException.Limit.SPACE
                && command.later != null
                && now - command.startedNanos >= FULL_DISK_NANOS;
        if (blocksOthers || command.deadlineNanos - retryNanos < MIN_ATTEMPT_NANOS) {
            return failure(command);
        }
        awaitRetry(command);
        if (!wasOldest) {
            return () -> {};
        }
        command.pauses = true;
        command.dueNanos = retryNanos;
        return () -> wakeAt(retryNanos);
    }

    private void awaitRetry(PendingCommand<R> command) {
        if (!command.waitsForRetry && command.sequence != 0) {
            order.needsRetry(command);
        }
        command.waitsForRetry = true;
        command.pauses = false;
        command.dueNanos = command.deadlineNanos;
    }

    private boolean isRetryable(Throwable why) {
        return why instanceof RaftException
                && !(why instanceof CommandTooLargeException)
                && !(why instanceof CommandRejectedException)
                && !(why instanceof SessionExpiredException)
                && !isEndOfNode(why);
    }

    /**
     * Returns the pause before the next attempt. It doubles with each failure. A pseudo-random part of up to a half is
     * subtracted, so that sessions that failed together are not repeated together.
     */
    private long pauseNanos(PendingCommand<R> command) {
        long longest = options.maxBackoff().toNanos();
        long pause = options.minBackoff().toNanos();
        for (int failures = 1; failures < command.ownFailures && pause < longest; failures++) {
            pause *= 2;
        }
        pause = Math.min(pause, longest);
        long mixed = (command.startedNanos + command.attempts) * 0x9E3779B97F4A7C15L;
        return pause - Math.floorMod(mixed >>> 20, pause / 2 + 1);
    }

    /** Returns the action that reports the failure. The caller runs it after it has released the lock. */
    private Runnable failure(PendingCommand<R> command) {
        end(command, false);
        RaftException why = GroupErrors.named(group, finalException(command));
        return () -> command.failed(why);
    }

    private RaftException finalException(PendingCommand<R> command) {
        if (endReason != null) {
            return new SessionExpiredException(endReason, !command.mayHaveEffect);
        }
        if (command.attempts == 0 && command.lastFailure == null) {
            return obstacle == null ? waitedTooLong() : obstacle;
        }
        if (!command.mayHaveEffect && command.lastFailure instanceof RaftException known) {
            return known;
        }
        return new OutcomeUnknownException(
                "No reply to the command after " + command.attempts + " attempts in "
                        + (clock.nanoTime() - command.startedNanos) / 1_000_000
                        + " ms; it may or may not take effect. Repeat it only if a second effect is harmless or"
                        + " detected, or raise its deadline, which is "
                        + Duration.ofNanos(command.deadlineNanos - command.startedNanos),
                command.lastFailure);
    }

    /** Handles a timer: sends or fails all commands that are due. */
    private void wake(long atNanos) {
        long now = clock.nanoTime();
        List<Runnable> actions = new ArrayList<>();
        synchronized (lock) {
            timers.remove(atNanos);
            for (PendingCommand<R> command : dueAt(now)) {
                // An attempt without a reply can still arrive and take effect.
                command.mayHaveEffect |= !command.waitsForRetry;
                if (endReason != null || now - command.deadlineNanos >= 0) {
                    actions.add(failure(command));
                } else if (command.sequence == 0) {
                    actions.add(nextAttempt(command, now));
                } else {
                    awaitRetry(command);
                }
            }
            actions.add(this::sendNumbered);
            // The remaining commands started no timer, because this one was earlier.
            pending.stream()
                    .mapToLong(command -> command.dueNanos)
                    .reduce(CommandSender::earlier)
                    .ifPresent(due -> actions.add(() -> wakeAt(due)));
        }
        actions.forEach(Runnable::run);
    }

    private List<PendingCommand<R>> dueAt(long now) {
        return pending.stream().filter(command -> command.dueNanos - now <= 0).toList();
    }

    private void wakeAt(long dueNanos) {
        synchronized (lock) {
            if (!timers.isEmpty() && timers.first() - dueNanos <= 0) {
                return;
            }
            timers.add(dueNanos);
        }
        clock.after(Math.max(0, dueNanos - clock.nanoTime()), () -> wake(dueNanos));
    }

    private static long earlier(long one, long other) {
        return one - other <= 0 ? one : other;
    }
}
