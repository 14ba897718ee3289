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
import io.jangada.api.internal.PrivateFiles;
import io.jangada.api.internal.ProgramLink;
import io.jangada.api.internal.ReleaseGate;
import io.jangada.api.spi.CommandIntake;
import io.jangada.core.model.NodeId;
import io.jangada.objects.outcome.OutcomeMachine;
import io.jangada.objects.outcome.Surroundings;
import io.jangada.objects.schema.SchemaKeeper;
import io.jangada.session.SessionReply;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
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
    private final Surroundings surroundings;

    /** Holds the copy of a backup during a rollback. */
    private volatile Path scratchFolder = Path.of(System.getProperty("java.io.tmpdir"));

    private MovingNode(
            RaftNode<SessionReply<byte[]>> node,
            MovingMachine machine,
            NewClasses classes,
            Duration readLimit,
            Surroundings surroundings) {
        super(node);
        this.machine = machine;
        this.classes = classes;
        this.readLimit = readLimit;
        this.surroundings = surroundings;
    }

    /**
     * Starts a node with these settings.
     *
     * @param readLimit the time for which a read waits for the move
     * @throws IOException also if the folder has format 1 and cannot be moved. It is then unchanged
     */
    public static MovingNode start(
            OutcomeMachine target,
            NewClasses classes,
            Consumer<Jangada<?>> settings,
            Duration readLimit,
            Surroundings surroundings)
            throws IOException {
        MovingMachine machine = new MovingMachine(target, classes);
        Jangada<SessionReply<byte[]>> builder = Jangada.builder(machine);
        settings.accept(builder);
        Optional<Path> folder = builder.directory();
        if (folder.isPresent()) {
            OldFolder.prepare(folder.get(), classes, machine);
        }
        RaftNode<SessionReply<byte[]>> started = builder.start();
        MovingNode node = around(started, (ReleaseGate) started, machine, classes, readLimit, surroundings);
        folder.ifPresent(data -> node.scratchFolder = data);
        return node;
    }

    /** Wraps a node that runs this machine. It has no threads of its own, so a simulation can run it. */
    static MovingNode around(
            RaftNode<SessionReply<byte[]>> started,
            ReleaseGate gate,
            MovingMachine machine,
            NewClasses classes,
            Duration readLimit,
            Surroundings surroundings) {
        MovingNode node = new MovingNode(started, machine, classes, readLimit, surroundings);
        machine.afterMove = started::takeSnapshot;
        Observation _ = started.whileLeading(term -> node.lead(term, gate));
        return node;
    }

    private void lead(Leadership<SessionReply<byte[]>> term, ReleaseGate gate) {
        if (term.isActive() && !machine.moved.isDone()) {
            gate.allMembersUpgraded()
                    .thenCompose(upgraded -> upgraded ? move(term) : awaitMembers())
                    .whenComplete((done, why) -> {
                        if (why == null || why.getCause() instanceof RaftException) {
                            surroundings.clock().after(RETRY_NANOS, () -> lead(term, gate));
                        } else {
                            resign(Objects.requireNonNullElse(why.getCause(), why));
                        }
                    });
        }
    }

    private static CompletableFuture<Void> awaitMembers() {
        LOG.warn(WAITS);
        return CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<Void> move(Leadership<SessionReply<byte[]>> term) {
        return node().read(() -> conversion(term)).thenComposeAsync(Supplier::get, surroundings.threads());
    }

    /** Another member can have a later snapshot. */
    private void resign(Throwable why) {
        LOG.error(
                "{}{}. For release 0.7.0, use the copy {} in each data folder",
                CANNOT_MOVE,
                why.getMessage(),
                OldFolder.COPY,
                why);
        node().stepDown();
    }

    /** Takes the old data on the thread of the state machine, and returns the work for another thread. */
    private Supplier<CompletableFuture<Void>> conversion(Leadership<SessionReply<byte[]>> term) {
        OldLog old = machine.old;
        if (old == null) {
            return () -> CompletableFuture.completedFuture(null);
        }
        TailReplay replay = new TailReplay(classes, old);
        List<OldLog.Request> tail = List.copyOf(old.tail);
        return () -> {
            byte[] snapshot = MovingMachine.bytesOf(replay.run(tail));
            // A crash can come before any line after the last piece.
            replay.notes.forEach(LOG::warn);
            return send(snapshot, 0, MAX_PIECE_BYTES, term)
                    .thenRun(() -> LOG.info(
                            "Moved the data of Replicated.builder. You can delete {} in each data folder",
                            OldFolder.COPY));
        };
    }

    private CompletableFuture<Void> send(
            byte[] snapshot, int offset, int pieceBytes, Leadership<SessionReply<byte[]>> term) {
        int length = Math.min(pieceBytes, snapshot.length - offset);
        if (length == 0) {
            return CompletableFuture.completedFuture(null);
        }
        return term.propose(MovingMachine.piece(snapshot, offset, length))
                .thenApply(reply -> true)
                .exceptionallyCompose(why -> why.getCause() instanceof CommandTooLargeException && length > 1
                        ? CompletableFuture.completedFuture(false)
                        : CompletableFuture.failedFuture(why))
                .thenComposeAsync(
                        fits -> fits
                                ? send(snapshot, offset + length, pieceBytes, term)
                                : send(snapshot, offset, length / 2, term),
                        surroundings.threads());
    }

    private <T extends @Nullable Object> CompletableFuture<T> afterMove(
            Duration limit, Supplier<CompletableFuture<T>> call) {
        CompletableFuture<Boolean> ended = machine.moved.thenApply(any -> true);
        if (!ended.isDone()) {
            surroundings.clock().after(TimeUnit.NANOSECONDS.convert(limit), () -> ended.complete(false));
        }
        return ended.thenCompose(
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
                Observation _ = node().whileLeading(later -> {
                    if (later.term() == term.term()) {
                        job.accept(later);
                    }
                });
            });
        });
    }

    @Override
    public Path rollBack(InputStream backup, Duration timeout) throws IOException {
        try (FileChannel copy = PrivateFiles.temporary(scratchFolder)) {
            return node().rollBack(new CheckedBackup(Objects.requireNonNull(backup, "backup"), copy, classes), timeout);
        }
    }

    @Override
    public Path backUpBeforeReplacing(String name) throws IOException {
        return ((FolderBackups) node()).backUpBeforeReplacing(name);
    }

    @Override
    public void reportWith(Supplier<byte[]> source) {
        ((MemberReports) node()).reportWith(source);
    }

    @Override
    public ProgramLink link(BiConsumer<NodeId, byte[]> receiver) {
        return ((MemberReports) node()).link(receiver);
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
