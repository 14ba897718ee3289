package io.jangada.testkit.sim;

import io.jangada.api.RaftNode;
import io.jangada.api.StateFile;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.SnapshotFailedException;
import io.jangada.api.spi.Backup;
import io.jangada.core.RaftStatus;
import io.jangada.testkit.sim.node.SimClients;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/** A node with a bug in the restore of a backup. */
final class WrongRestoreProcess implements SimProcess {
    private final Machine machine;
    private final PlantedBug bug;
    private final SimProcess real;
    /** Each returns whether it has started its restore. */
    private final List<BooleanSupplier> delayed = new ArrayList<>();

    WrongRestoreProcess(Machine machine, PlantedBug bug) {
        this.machine = machine;
        this.bug = bug;
        this.real = LocalNodeProcess.start(bug == PlantedBug.TRIAL_NOT_UNDONE ? withoutUndo(machine) : machine);
    }

    /** Ignores the restore that follows a failed one. */
    private static Machine withoutUndo(Machine machine) {
        return machine.withStateMachine(new StateMachineWrapper(machine.stateMachine()) {
            private boolean failed;

            @Override
            public void restore(long index, long term, InputStream state) throws IOException {
                failed = !failed;
                if (failed) {
                    super.restore(index, term, state);
                    failed = false;
                }
            }

            @Override
            public void restoreFiles(long index, long term, List<StateFile> files) throws IOException {
                failed = !failed;
                if (failed) {
                    super.restoreFiles(index, term, files);
                    failed = false;
                }
            }
        });
    }

    @Override
    public CompletableFuture<Long> restore(Backup backup, Executor reader, Duration timeout) {
        if (bug == PlantedBug.FAILED_RESTORE_TAKES_EFFECT) {
            return real.restore(backup, reader, timeout)
                    .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                            SimClients.causeOf(failure) instanceof OutcomeUnknownException
                                    ? new SnapshotFailedException("the time ran out", null)
                                    : failure));
        }
        boolean hasTime = timeout.toNanos() > 2 * machine.config().timing().electionTimeoutMaxNanos();
        return bug == PlantedBug.COMMANDS_ACCEPTED_IN_A_RESTORE && hasTime && status().leads()
                ? reserveLate(backup, timeout)
                : real.restore(backup, reader, timeout);
    }

    private RaftStatus status() {
        return real.node().status().raft();
    }

    /** Reads the backup at once, but rejects commands only after a heartbeat interval. */
    private CompletableFuture<Long> reserveLate(Backup backup, Duration timeout) {
        Deque<Backup.Piece> pieces = new ArrayDeque<>();
        try {
            for (Backup.Piece piece = backup.next(64); piece != null; piece = backup.next(64)) {
                pieces.add(piece);
            }
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        long term = status().term();
        long startNanos = machine.clock().nanoTime();
        CompletableFuture<Duration> left = new CompletableFuture<>();
        delayed.add(() -> {
            long passed = machine.clock().nanoTime() - startNanos;
            if (status().term() != term || passed >= timeout.toNanos()) {
                return left.completeExceptionally(new NotLeaderException(status().leader()));
            }
            return passed > machine.config().timing().heartbeatIntervalNanos()
                    && left.complete(timeout.minusNanos(passed));
        });
        return left.thenCompose(time -> real.restore(maxBytes -> pieces.poll(), Runnable::run, time));
    }

    @Override
    public long run(Part part, long nowNanos) {
        if (part == Part.LOOP) {
            delayed.removeIf(BooleanSupplier::getAsBoolean);
        }
        return real.run(part, nowNanos);
    }

    @Override
    public void onWork(Part part, Runnable signal) {
        real.onWork(part, signal);
    }

    @Override
    public RaftNode<Long> node() {
        return real.node();
    }
}
