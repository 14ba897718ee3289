package io.jangada.testkit.sim.node;

import io.jangada.api.StateSnapshot;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.RaftException;
import io.jangada.api.spi.Backup;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.PortableSnapshot;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.testkit.check.RestorePromises;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.history.HistoryRecorder;
import io.jangada.testkit.history.RegisterModel;
import io.jangada.testkit.history.RegisterModel.Op;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.state.SimCommand;
import io.jangada.testkit.sim.state.SimStateMachine;
import io.jangada.testkit.sim.world.SimWorld;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Exports backups and restores them: intact ones, damaged ones, and ones that the state machine rejects. In the history
 * of the clients, a restore writes every register.
 */
public final class SimRestores {
    /** An exported snapshot, and a state machine that has its state. */
    private record Saved(ByteArrayOutputStream exported, SimStateMachine state) {}

    private enum Defect {
        NONE,
        CHANGED_BIT,
        TRUNCATED,
        /** The checksums are right, but the state machine fails after it has replaced most of its state. */
        FOREIGN
    }

    private final SimWorld world;
    private final SimRandom chance;
    private final HistoryRecorder<Op, String> recorder;
    private final List<Saved> saved = new ArrayList<>();
    /** Each write has a client of its own. The other clients have positive numbers. */
    private int lastClient;

    public SimRestores(SimWorld world, HistoryRecorder<Op, String> recorder) {
        this.world = world;
        this.chance = world.chance().fork("restores");
        this.recorder = recorder;
    }

    /** Takes a snapshot and keeps its export. */
    public void save(ObservedProcess process) {
        process.then(process.client().takeSnapshot(), (snapshot, failure) -> {
            if (snapshot != null) {
                world.scheduler().after(0, () -> SimApplication.ifSupported(process, any -> export(process, snapshot)));
            }
        });
    }

    private void export(ObservedProcess process, SnapshotMeta snapshot) {
        ByteArrayOutputStream exported = new ByteArrayOutputStream();
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        SimStateMachine state = new SimStateMachine(process.id(), world);
        try (InputStream in = PortableSnapshot.export(process.machine().snapshots(), snapshot)) {
            in.transferTo(exported);
            Backup backup = PortableSnapshot.asBackup(new ByteArrayInputStream(exported.toByteArray()));
            for (Backup.Piece piece = backup.next(1 << 20); piece != null; piece = backup.next(1 << 20)) {
                content.write(piece.bytes());
            }
            state.restore(snapshot.index(), snapshot.term(), new ByteArrayInputStream(content.toByteArray()));
            saved.add(new Saved(exported, state));
        } catch (IOException e) {
            process.trace("no backup"); // SimMaintenance checks when an export may fail.
        }
    }

    /**
     * Restores one of the backups at this node.
     *
     * @param addsForeignSessions gives a state the sessions of another group, and returns whether it has
     */
    public void restore(ObservedProcess process, Predicate<SimStateMachine> addsForeignSessions) {
        if (saved.isEmpty()) {
            save(process);
            return;
        }
        Saved backup = chance.pick(saved);
        Defect defect = chance.chance(0.6) ? Defect.NONE : chance.pick(List.of(Defect.values()));
        boolean intact = defect == Defect.NONE;
        RestorePromises.Call call =
                world.checks().restores().called(intact ? backup.state().digest() : null);
        long timeoutNanos = world.plan().timing().electionTimeoutMaxNanos();
        Duration timeout =
                Duration.ofNanos(1 + chance.exponential(chance.chance(0.3) ? timeoutNanos / 4 : 3 * timeoutNanos));
        boolean foreign = intact && chance.chance(0.5) && addsForeignSessions.test(backup.state());
        byte[] bytes = foreign ? export(backup.state()) : backup.exported().toByteArray();
        Source source = new Source(process, call, bytes, defect, timeout);
        CompletableFuture<Long> result = process.restore(source, source, timeout);
        List<Integer> writes = intact ? recordWrites(backup.state()) : List.of();
        process.expectEnd("restore with the defect " + defect, result, timeout);
        result.whenComplete((index, failure) -> {
            source.ended = true;
            if (failure == null) {
                if (index <= source.index) {
                    String text = "a backup of index " + source.index + " is restored at index " + index;
                    world.checks().report(new SafetyViolation("RestorePromises", text));
                }
                succeeded(call, index, writes);
                world.stats().deed(Deed.FOREIGN_SESSION_RESTORED, foreign ? 1 : 0);
            } else {
                failed(process, call, SimClients.causeOf(failure), defect, writes);
            }
        });
    }

    private byte[] export(SimStateMachine state) {
        LogOptions options = LogOptions.DEFAULT.withSegmentBytes(16 << 10).deterministic(1);
        try (SegmentedLog log = SegmentedLog.open(
                        new MemoryDisk(), new LogIdentity(PassiveGroups.CLUSTER, NodeId.of(1)), options);
                SnapshotFiles store = SnapshotFiles.open(log, SnapshotOptions.DEFAULT);
                StateSnapshot content = state.snapshot().orElseThrow();
                InputStream in = PortableSnapshot.export(
                        store,
                        store.take(1, 1, new MembershipAt(0, world.roster().initial()), content))) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private List<Integer> recordWrites(SimStateMachine state) {
        List<Integer> writes = new ArrayList<>();
        for (int key = 0; key < world.plan().keys(); key++) {
            writes.add(
                    recorder.invoke(--lastClient, new RegisterModel.Put(SimCommand.keyName(key), state.valueOf(key))));
        }
        return writes;
    }

    private void succeeded(RestorePromises.Call call, long index, List<Integer> writes) {
        world.checks().check(() -> call.succeeded(index));
        world.checks().told(world.scheduler().now(), index);
        writes.forEach(write -> recorder.ok(write, RegisterModel.DONE));
        world.stats().deed(Deed.BACKUP_RESTORED);
    }

    private void failed(
            ObservedProcess process, RestorePromises.Call call, Throwable why, Defect defect, List<Integer> writes) {
        if (why instanceof OutcomeUnknownException) {
            writes.forEach(recorder::unknown);
            world.stats().deed(Deed.RESTORE_OUTCOME_UNKNOWN);
            return;
        }
        world.checks().check(call::failed);
        writes.forEach(recorder::fail);
        if (why instanceof IOException && defect != Defect.NONE) {
            world.stats().deed(defect == Defect.FOREIGN ? Deed.TRIAL_FAILED : Deed.DAMAGED_BACKUP_REJECTED);
        } else if (!(why instanceof RaftException)) {
            process.report("RestorePromises", "fails the restore of an intact backup with " + why);
        }
    }

    /** A backup in small pieces, whose reads take time. */
    private final class Source implements Backup, Executor {
        private final ObservedProcess process;
        private final RestorePromises.Call call;
        private final ByteArrayInputStream in;
        private final Backup real;
        private final int pieceBytes;
        private final long readNanos;
        /** The earliest time of the last read. Sometimes it is so late that the deadline hits the decision. */
        private final long lastReadNanos;

        /** The index that the backup claims. Some exceed the log, as those of other groups do. */
        private final long index;

        private boolean ended;
        private boolean addsByte;
        private String lastFile = "";

        Source(ObservedProcess process, RestorePromises.Call call, byte[] exported, Defect defect, Duration timeout) {
            this.process = process;
            this.call = call;
            int at = chance.below(exported.length);
            this.index = at % 4 == 0 ? process.node().status().raft().lastIndex() + at % 64 : 0;
            if (defect == Defect.CHANGED_BIT) {
                exported[at] ^= (byte) (1 << chance.below(8));
            }
            byte[] bytes = defect == Defect.TRUNCATED ? Arrays.copyOf(exported, at) : exported;
            this.in = new ByteArrayInputStream(bytes);
            this.real = PortableSnapshot.asBackup(in);
            this.pieceBytes = 1 + exported.length / chance.pick(List.of(1, 3, 8, 30));
            this.addsByte = defect == Defect.FOREIGN;
            this.readNanos = world.plan().timing().electionTimeoutMaxNanos() / chance.pick(List.of(20, 200, 2_000));
            long leftNanos = chance.exponential(2 * world.plan().network().minDelayNanos() + 6_000_000);
            boolean late =
                    timeout.toNanos() < 2 * world.plan().timing().electionTimeoutMaxNanos() && chance.chance(0.5);
            this.lastReadNanos = late ? world.scheduler().now() + timeout.toNanos() - leftNanos : 0;
        }

        @Override
        public long index() {
            return index;
        }

        @Override
        public void execute(Runnable read) {
            long waitNanos =
                    in.available() == 0 ? lastReadNanos - world.scheduler().now() : 0;
            world.scheduler().after(Math.max(waitNanos, chance.exponential(readNanos)), read);
        }

        @Override
        public @Nullable Piece next(int maxBytes) throws IOException {
            if (ended || !process.isAlive()) {
                return null;
            }
            RaftStatus status = process.node().status().raft();
            call.reads(status.term(), status.lastIndex());
            Piece piece = real.next(Math.min(maxBytes, pieceBytes));
            if (piece != null) {
                lastFile = piece.file();
            } else if (addsByte) {
                addsByte = false;
                return new Piece(lastFile, new byte[1]);
            } else {
                // The trial and the decision follow.
                world.criticalMoments().report(process.host().id());
            }
            return piece;
        }
    }
}
