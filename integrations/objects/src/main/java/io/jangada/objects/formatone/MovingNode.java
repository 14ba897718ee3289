package io.jangada.objects.formatone;

import io.jangada.Jangada;
import io.jangada.api.ForwardingNode;
import io.jangada.api.Leadership;
import io.jangada.api.Observation;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.error.CommandTooLargeException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.RaftException;
import io.jangada.api.internal.FolderBackups;
import io.jangada.api.internal.MemberReports;
import io.jangada.api.internal.ReleaseGate;
import io.jangada.api.spi.CommandIntake;
import io.jangada.core.model.NodeId;
import io.jangada.objects.outcome.OutcomeMachine;
import io.jangada.objects.outcome.Surroundings;
import io.jangada.objects.schema.SchemaKeeper;
import io.jangada.session.SessionReply;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node whose commands, reads and jobs wait while its data has format 1. When all members run this release, the leader
 * converts its committed state, and sends the result through the log.
 */
public final class MovingNode extends ForwardingNode<SessionReply<byte[]>>
        implements CommandIntake<SessionReply<byte[]>>, SchemaKeeper.Services {
    static final String CANNOT_MOVE = "Cannot move the data of Replicated.builder: ";
    static final String WAITS = "The data of Replicated.builder is not moved yet. Start all members with this release,"
            + " remove those that are lost, and check the log of the leader";

    private static final Logger LOG = LoggerFactory.getLogger(MovingNode.class);
    private static final int MAX_PIECE_BYTES = 512 << 10;
    private static final long RETRY_NANOS = 100_000_000;

    private final MovingMachine machine;
    private final NewClasses classes;
    private final Duration readLimit;

    private MovingNode(
            RaftNode<SessionReply<byte[]>> node, MovingMachine machine, NewClasses classes, Duration readLimit) {
        super(node);
        this.machine = machine;
        this.classes = classes;
        this.readLimit = readLimit;
    }

    /**
     * Starts a node with these settings.
     *
     * @param readLimit the time for which a read waits for the move
     * @throws IOException also if the folder has format 1 and cannot be moved. It is then unchanged
     */
    public static MovingNode start(
            OutcomeMachine target, NewClasses classes, Consumer<Jangada<?>> settings, Duration readLimit)
            throws IOException {
        MovingMachine machine = new MovingMachine(target, classes);
        Jangada<SessionReply<byte[]>> builder = Jangada.builder(machine);
        settings.accept(builder);
        Optional<Path> folder = builder.directory();
        if (folder.isPresent()) {
            OldFolder.prepare(folder.get(), classes, machine);
        }
        RaftNode<SessionReply<byte[]>> started = builder.start();
        MovingNode node = new MovingNode(started, machine, classes, readLimit);
        machine.afterMove = started::takeSnapshot;
        ThreadFactory threads = Surroundings.daemons("jangada-objects-move");
        Observation unused = started.whileLeading(term -> {
            if (!machine.moved.isDone()) {
                threads.newThread(() -> node.lead(term)).start();
            }
        });
        return node;
    }

    private void lead(Leadership<SessionReply<byte[]>> term) {
        while (term.isActive() && !machine.moved.isDone()) {
            try {
                if (((ReleaseGate) node()).allMembersUpgraded().join()) {
                    node().read(this::conversion).join().accept(term);
                } else {
                    LOG.warn(WAITS);
                }
            } catch (RuntimeException | Error e) {
                if (!(e instanceof CompletionException && e.getCause() instanceof RaftException)) {
                    LOG.error(
                            "{}{}. For release 0.7.0, use the copy {} in each data folder",
                            CANNOT_MOVE,
                            e.getMessage(),
                            OldFolder.COPY,
                            e);
                    // Another member can have a later snapshot.
                    node().stepDown().exceptionally(failure -> null).join();
                    return;
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
    }

    /** Takes the old data on the thread of the state machine, and returns the work for another thread. */
    private Consumer<Leadership<SessionReply<byte[]>>> conversion() {
        OldLog old = machine.old;
        if (old == null) {
            return term -> {};
        }
        TailReplay replay = new TailReplay(classes, old);
        List<OldLog.Request> tail = List.copyOf(old.tail);
        return term -> {
            byte[] snapshot = MovingMachine.bytesOf(replay.run(tail));
            // A crash can come before any line after the last piece.
            replay.notes.forEach(LOG::warn);
            send(snapshot, term);
            LOG.info("Moved the data of Replicated.builder. You can delete {} in each data folder", OldFolder.COPY);
        };
    }

    private static void send(byte[] snapshot, Leadership<SessionReply<byte[]>> term) {
        int pieceBytes = MAX_PIECE_BYTES;
        for (int offset = 0; offset < snapshot.length; ) {
            int length = Math.min(pieceBytes, snapshot.length - offset);
            try {
                term.propose(MovingMachine.piece(snapshot, offset, length)).join();
                offset += length;
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof CommandTooLargeException) || length == 1) {
                    throw e;
                }
                pieceBytes = length / 2;
            }
        }
    }

    private <T extends @Nullable Object> CompletableFuture<T> afterMove(
            Duration limit, Supplier<CompletableFuture<T>> call) {
        return machine.moved
                .thenApply(any -> true)
                .completeOnTimeout(false, TimeUnit.NANOSECONDS.convert(limit), TimeUnit.NANOSECONDS)
                .thenCompose(
                        moved -> moved ? call.get() : CompletableFuture.failedFuture(new NotLeaderException(WAITS)));
    }

    /** Holds a request, because release 0.7.0 could not apply it. */
    @Override
    public CompletableFuture<SessionReply<byte[]>> propose(byte[] command, Duration timeout) {
        return machine.moved.isDone()
                ? node().propose(command, timeout)
                : afterMove(timeout, () -> node().propose(command, timeout));
    }

    @Override
    public CompletableFuture<SessionReply<byte[]>> proposeOwned(byte[] command, Duration timeout) {
        return propose(command, timeout);
    }

    @Override
    public <Q extends @Nullable Object> CompletableFuture<Q> read(Supplier<? extends Q> query) {
        return read(ReadLevel.LINEARIZABLE, query);
    }

    @Override
    public <Q extends @Nullable Object> CompletableFuture<Q> read(ReadLevel level, Supplier<? extends Q> query) {
        if (machine.isSettled) {
            return node().read(level, query);
        }
        // A new member can receive old data while the read waits.
        Supplier<CompletableFuture<Q>> checked = () -> machine.old == null
                ? CompletableFuture.completedFuture(query.get())
                : afterMove(readLimit, () -> node().read(level, query));
        return afterMove(readLimit, () -> node().read(level, checked).thenCompose(result -> result));
    }

    @Override
    public Observation whileLeading(Consumer<? super Leadership<SessionReply<byte[]>>> job) {
        return node().whileLeading(term -> {
            if (machine.moved.isDone()) {
                job.accept(term);
                return;
            }
            // A second registration starts the job on the thread of the node, and so before that of a later term.
            machine.moved.thenRun(() -> {
                Observation unused = node().whileLeading(later -> {
                    if (later.term() == term.term()) {
                        job.accept(later);
                    }
                });
            });
        });
    }

    @Override
    public Path backUpBeforeReplacing() throws IOException {
        return ((FolderBackups) node()).backUpBeforeReplacing();
    }

    @Override
    public void reportWith(Supplier<byte[]> source) {
        ((MemberReports) node()).reportWith(source);
    }

    @Override
    public CompletableFuture<Map<NodeId, byte[]>> collectReports(Duration limit) {
        return ((MemberReports) node()).collectReports(limit);
    }

    @Override
    public void close() {
        node().close();
        machine.moved.complete(null); // The closed node fails the calls that have waited.
    }
}
