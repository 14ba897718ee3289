package io.jangada.node.restore;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.SnapshotFailedException;
import io.jangada.api.spi.Backup;
import io.jangada.core.RaftStatus;
import io.jangada.core.event.Event;
import io.jangada.core.model.Entry;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.NodeConfig;
import io.jangada.node.apply.Applier;
import io.jangada.node.apply.LoggedBackup;
import io.jangada.node.apply.StateRestorer;
import io.jangada.node.duty.Turn;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.RequestErrors;
import io.jangada.node.request.RestoreRequest;
import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The steps of one restore on the leader ({@code docs/internals/decisions.md}: "A backup goes through the log"). Only
 * the thread of the loop uses this.
 *
 * <p>Only the deciding entry changes the state of the group. So a failure before it is appended has no effect.
 */
final class RestoreSteps {
    private static final Logger LOG = LoggerFactory.getLogger(RestoreSteps.class);

    /** The number of pieces that may wait for a majority or for this node's disk. It bounds the memory. */
    private static final int WINDOW = 8;

    /** The longest run of no-ops before a backup from a longer log. It takes seconds, which callers can wait. */
    private static final long MAX_FILL = 1_000_000;

    private static final int FILL_BATCH = 4096;
    private static final int MAX_PIECE_BYTES = 256 << 10;
    private static final int MIN_PIECE_BYTES = 32;

    private enum Step {
        RESERVE("waited for its start"),
        FILL("filled its log up to the index of the backup"),
        SAVE("took a snapshot of the current state"),
        SEND("read the backup and sent it to a majority, or saved the current state"),
        TRY("tested the backup with its state machine"),
        COMMIT("waited for a majority"),
        APPLY("applied the backup");

        private final String activity;

        Step(String activity) {
            this.activity = activity;
        }
    }

    private final RestoreRequest request;
    private final Turn turn;
    private final Applier<?> applier;
    private final Inbox<?> inbox;
    private final int pieceBytes;
    private final long holdNanos;
    private final long term;
    private Step step = Step.RESERVE;
    private CompletableFuture<Optional<Backup.Piece>> piece = new CompletableFuture<>();
    private @Nullable CompletableFuture<SnapshotMeta> wayBack;
    private final CompletableFuture<Void> verdict = new CompletableFuture<>();
    private long firstIndex;
    /** The last entry of this restore, or the entry before the first. */
    private long lastIndex;

    RestoreSteps(RestoreRequest request, Turn turn, Applier<?> applier, Inbox<?> inbox) {
        NodeConfig config = turn.config();
        this.request = request;
        this.turn = turn;
        this.applier = applier;
        this.inbox = inbox;
        // The uncommitted pieces and the entry that cancels them fit into one append. A follower whose disk the backup
        // has filled accepts only that append.
        int entryBytes = config.raft().limits().maxAppendBytes() / (WINDOW + 1);
        int contentBytes = entryBytes - Entry.weightOf(LoggedBackup.MAX_HEADER_BYTES);
        this.pieceBytes = Math.max(MIN_PIECE_BYTES, Math.min(MAX_PIECE_BYTES, contentBytes));
        this.holdNanos = Math.min(
                config.raft().timing().electionTimeoutMaxNanos(),
                TimeUnit.NANOSECONDS.convert(config.requestTimeout()) / 2);
        this.term = turn.status().term();
    }

    /** Returns whether the deciding entry has been appended. */
    boolean mayTakeEffect() {
        return step == Step.COMMIT || step == Step.APPLY;
    }

    /** Takes all steps that are possible. Returns whether the request has ended. */
    boolean run(long nowNanos) {
        if (step == Step.COMMIT && leads() && turn.status().commitIndex() >= lastIndex) {
            step = Step.APPLY;
        }
        if (step == Step.APPLY && applier.appliedIndex() >= lastIndex) {
            end();
            request.future.succeed(lastIndex);
            return true;
        }
        Throwable failure = obstacle(nowNanos);
        try {
            while (failure == null && advance()) {
                failure = obstacle(nowNanos);
            }
        } catch (CompletionException e) {
            failure = e.getCause() == null ? e : e.getCause();
        }
        if (failure != null) {
            LOG.warn(inGroup("node {} has ended a restore: {}"), turn.status().self(), failure.toString());
            end();
            request.future.fail(failure);
        }
        return failure != null;
    }

    private boolean leads() {
        return turn.status().leads() && turn.status().term() == term;
    }

    /** Returns why the request must fail, or null. */
    private @Nullable Exception obstacle(long nowNanos) {
        RaftStatus status = turn.status();
        boolean overdue = nowNanos - request.deadlineNanos >= 0;
        if (mayTakeEffect()) {
            if (overdue || request.isInterrupted()) {
                return unknown((overdue ? "the time ran out" : "the call was interrupted") + " while this node "
                        + step.activity);
            }
            return step == Step.COMMIT && !leads() ? unknown("this node has lost its leadership") : null;
        }
        if (applier.isWitness()) {
            return RequestErrors.witness(status);
        }
        if (!leads()) {
            return new NotLeaderException(status.leader());
        }
        if (request.isInterrupted()) {
            return new InterruptedIOException("The restore was interrupted. The state of the group is unchanged");
        }
        if (overdue) {
            return failed("the time ran out while this node " + step.activity + ". Retry with a longer timeout", null);
        }
        return null;
    }

    /**
     * Takes one step. Returns false if the restore has to wait.
     *
     * @throws CompletionException with the reason if the step has failed
     */
    private boolean advance() {
        return switch (step) {
            case RESERVE -> reserve();
            case FILL -> fill();
            case SAVE -> save();
            case SEND -> send();
            case TRY -> decide();
            case COMMIT, APPLY -> false;
        };
    }

    private boolean reserve() {
        turn.step(new Event.Reserve(true));
        readPiece();
        step = Step.FILL;
        return true;
    }

    private void readPiece() {
        piece = request.read(pieceBytes);
        if (!piece.isDone()) {
            piece.whenComplete((read, failure) -> inbox.wake());
        }
    }

    /** Passes the index of the backup, because its state can use indexes as ids. */
    private boolean fill() {
        lastIndex = turn.status().lastIndex();
        // A stream that is no backup fails at its first piece, and then costs no snapshot.
        if (!piece.isDone() || applier.appliedIndex() < lastIndex) {
            return false;
        }
        if (piece.join().isEmpty()) {
            throw new CompletionException(new IllegalArgumentException("backup has no piece; it needs at least one"));
        }
        long missing = request.backup.index() - lastIndex;
        if (missing > MAX_FILL) {
            throw new CompletionException(failed(
                    "its index " + request.backup.index() + " is too far ahead of the log, which ends at " + lastIndex
                            + ". Start a new group with initialState instead",
                    null));
        } else if (missing > 0) {
            append(new Event.FillLog(lastIndex + Math.min(missing, FILL_BATCH)));
            return true;
        }
        step = Step.SAVE;
        return true;
    }

    /** Takes the snapshot that undoes the trial. It must end directly before the first piece. */
    private boolean save() {
        lastIndex = turn.status().lastIndex();
        if (wayBack == null) {
            if (applier.appliedIndex() < lastIndex) {
                return false;
            }
            wayBack = applier.takeSnapshot();
        }
        if (!wayBack.isDone()) {
            return false;
        }
        try {
            if (wayBack.join().index() == lastIndex) {
                request.replaces(wayBack.join());
                firstIndex = lastIndex + 1;
                step = Step.SEND;
            }
        } catch (CompletionException e) {
            Throwable why = e.getCause() == null ? e : e.getCause();
            throw new CompletionException(
                    failed("the leader must take a snapshot of the current state first, but " + why.getMessage(), e));
        }
        wayBack = null;
        return true;
    }

    private boolean send() {
        long durable = Math.min(turn.status().commitIndex(), turn.status().persistedIndex());
        if (!piece.isDone() || lastIndex - durable >= WINDOW) {
            return false;
        }
        Optional<Backup.Piece> next = piece.join();
        if (next.isPresent()) {
            append(new Event.AppendRestore(LoggedBackup.encode(next.get())));
            readPiece();
            return true;
        }
        if (durable < lastIndex) {
            return false;
        }
        verdict.whenComplete((accepted, failure) -> inbox.wake());
        applier.tryBackup(new StateRestorer.Trial(lastIndex, holdNanos, verdict));
        step = Step.TRY;
        return true;
    }

    private boolean decide() {
        if (!verdict.isDone()) {
            return false;
        }
        verdict.join();
        step = Step.COMMIT;
        request.future.accepted();
        append(new Event.AppendRestore(LoggedBackup.decision(firstIndex)));
        return true;
    }

    private void append(Event entries) {
        if (turn.status().lastIndex() != lastIndex) {
            throw new CompletionException(failed("the leader had to append another entry. Retry", null));
        }
        turn.step(entries);
        if (turn.status().lastIndex() == lastIndex) {
            throw new CompletionException(new OverloadedException(
                    OverloadedException.Limit.SPACE,
                    "Cannot restore the backup: the disk of the leader is nearly full, and its log must hold the whole"
                            + " backup. Free space there. The state of the group is unchanged"));
        }
        lastIndex = turn.status().lastIndex();
    }

    /** Lets the leader accept commands and the next restore. This precedes the end of the future. */
    private void end() {
        verdict.cancel(false);
        if (leads()) {
            turn.step(new Event.Reserve(false));
        }
        inbox.restoreEnded(request);
    }

    private static SnapshotFailedException failed(String why, @Nullable Throwable cause) {
        return new SnapshotFailedException(
                "Cannot restore the backup: " + why + ". The state of the group is unchanged", cause);
    }

    static OutcomeUnknownException unknown(String why) {
        return new OutcomeUnknownException("The restore may or may not take effect: " + why
                + ". Either all members keep the previous state, or all get that of the backup. Read the state to find"
                + " out, or restore the backup again");
    }
}
