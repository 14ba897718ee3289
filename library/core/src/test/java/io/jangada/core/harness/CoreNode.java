package io.jangada.core.harness;

import io.jangada.core.RaftStatus;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.event.Recovered;
import io.jangada.core.message.Message;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.protocol.Raft;
import io.jangada.core.step.WriteBatch;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One core with a disk that loses unsynced writes in a crash, snapshots and a state machine. Carries out effects as a
 * real node does. Disk accesses wait until the test lets them happen.
 */
public final class CoreNode {
    private final CoreGroup group;
    private final RaftConfig config;
    private final LogImage log;
    private final LogImage disk;
    private final SnapshotFolder snapshots;
    private final AppliedState applied;
    private final Deque<WriteBatch> unsynced = new ArrayDeque<>();
    private final List<Effects.Promise> unsent = new ArrayList<>();
    private final Deque<Effects.Load> loads = new ArrayDeque<>();
    private final Deque<Effects.RepairRead> repairReads = new ArrayDeque<>();
    private final Deque<Effects.ReadChunk> chunkReads = new ArrayDeque<>();
    private final Deque<SnapshotRequest> chunkWrites = new ArrayDeque<>();
    private final List<Effects.ReadReady> readReady = new ArrayList<>();
    private final List<Effects.ChangeRefused> changesRefused = new ArrayList<>();
    private final List<Effects.TransferEnded> transfersEnded = new ArrayList<>();
    private Raft raft;
    private long persisted;
    private long latestWriteFrom = 1;
    private long installs;
    private long clockAheadNanos;
    private long lastRequest;
    private boolean keepsState;
    private boolean down;
    private boolean diskHeld;

    CoreNode(CoreGroup group, RaftConfig config, LogImage disk, SnapshotFolder snapshots, TestStateMachine machine) {
        this.group = group;
        this.config = config;
        this.disk = disk;
        this.log = disk.copy();
        this.snapshots = snapshots;
        this.applied = new AppliedState(machine, firstMembership());
        this.raft = boot(id().value());
    }

    private Raft boot(long seed) {
        Recovered recovered = new Recovered(disk.state(), snapshots.newest(), applied.index(), applied.term());
        return isWitness()
                ? Raft.startWitness(config, recovered, seed, now())
                : Raft.start(config, recovered, seed, now());
    }

    /** Returns the time on the clock of this node. */
    public long now() {
        return group.now() + clockAheadNanos;
    }

    /** Moves the clock of this node, and no other. */
    public void moveClock(long nanos) {
        clockAheadNanos += nanos;
    }

    /** Returns the number of a new request at this node. */
    public long request() {
        return group.isExplored() ? ++lastRequest : group.request();
    }

    public boolean isWitness() {
        return config.membership().infoOf(id()).isWitness();
    }

    public NodeId id() {
        return config.self();
    }

    public RaftConfig config() {
        return config;
    }

    /** Returns the membership with which this node was started for the first time. */
    public MembershipAt firstMembership() {
        return new MembershipAt(0, config.membership());
    }

    public Raft raft() {
        return raft;
    }

    public RaftStatus status() {
        return raft.status();
    }

    /** Returns the log as written, durable or not. */
    public LogImage log() {
        return log;
    }

    /** Returns the durable log, which a crash leaves. */
    public LogImage disk() {
        return disk;
    }

    /** Returns the first entry of the latest sync. Damage from there on looks like an incomplete write. */
    public long latestWriteFrom() {
        return latestWriteFrom;
    }

    public @Nullable SnapshotMeta newestSnapshot() {
        return snapshots.newest();
    }

    public long appliedIndex() {
        return applied.index();
    }

    public LogPosition appliedPosition() {
        return new LogPosition(applied.index(), applied.term());
    }

    /** Returns the content of the state machine. */
    public byte[] state() {
        return applied.machine().content();
    }

    public boolean isDown() {
        return down;
    }

    /** Returns how often the state machine has been replaced by a snapshot from a leader. */
    public long installs() {
        return installs;
    }

    /** Returns the number of messages that wait for a sync. */
    public int unsentMessages() {
        return unsent.size();
    }

    public List<Effects.ReadReady> readReady() {
        return readReady;
    }

    public List<Effects.ChangeRefused> changesRefused() {
        return changesRefused;
    }

    public List<Effects.TransferEnded> transfersEnded() {
        return transfersEnded;
    }

    /** Gives the state machine a disk of its own, so that its state survives crashes. */
    public void keepState() {
        keepsState = true;
    }

    public boolean keepsState() {
        return keepsState;
    }

    /** Stops or resumes all writes to the disk. */
    public void holdDisk(boolean hold) {
        diskHeld = hold;
    }

    public void step(Event event) {
        Effects effects = new Effects();
        RaftStatus before = raft.status();
        group.listener().handles(this, event);
        raft.step(event, now(), effects);
        carryOut(before, effects);
    }

    public void receive(Message message) {
        Effects effects = new Effects();
        RaftStatus before = raft.status();
        raft.receive(message, now(), effects);
        carryOut(before, effects);
    }

    private void carryOut(RaftStatus before, Effects effects) {
        WriteBatch write = effects.write();
        if (write != null) {
            unsynced.add(write);
            log.apply(write);
        }
        effects.messages().forEach(group::send);
        for (Effects.Promise promise : effects.promises()) {
            if (!group.isExplored() || !unsent.contains(promise)) {
                unsent.add(promise);
            }
        }
        sendSynced();
        install(effects.install());
        apply(effects.applyTo());
        loads.addAll(effects.loads());
        repairReads.addAll(effects.repairReads());
        chunkReads.addAll(effects.readChunks());
        chunkWrites.addAll(effects.stageChunks());
        readReady.addAll(effects.readReady());
        changesRefused.addAll(effects.changesRefused());
        transfersEnded.addAll(effects.transfersEnded());
        group.listener().stepped(this, before, effects);
        if (effects.stop() != null) {
            crash(0);
        }
    }

    private void sendSynced() {
        for (Effects.Promise promise : List.copyOf(unsent)) {
            if (promise.afterSequence() <= persisted) {
                unsent.remove(promise);
                group.send(promise.message());
            }
        }
    }

    private void install(@Nullable SnapshotMeta snapshot) {
        if (snapshot == null || (keepsState && snapshot.index() <= applied.index())) {
            return;
        }
        if (snapshot.index() <= applied.index()) {
            throw new AssertionError("node " + id() + " has applied " + applied.index() + " and installs " + snapshot);
        }
        applied.restore(snapshot, isWitness() ? new byte[0] : snapshots.open(snapshot));
        installs++;
        group.listener().installed(this);
    }

    private void apply(long index) {
        if (index == 0 || isWitness()) {
            return;
        }
        // After damage, the core may repeat entries that a state machine with its own disk has already applied.
        boolean repeated = keepsState && index <= applied.index();
        if (index > disk.lastIndex() || (index <= applied.index() && !repeated)) {
            throw new AssertionError("node " + id() + " applies " + index + " after " + applied.index()
                    + ", durable is " + disk.lastIndex());
        }
        while (applied.index() < index) {
            Entry entry = log.at(applied.index() + 1);
            applied.apply(entry);
            group.listener().applied(this, entry);
        }
    }

    public boolean hasUnsynced() {
        return !unsynced.isEmpty();
    }

    /** Returns how many reads for followers wait for the disk. */
    public int waitingLoads() {
        return loads.size();
    }

    /** Returns whether a piece of a snapshot or entries for the repair of another log wait for the disk. */
    public boolean hasTransfers() {
        return !repairReads.isEmpty() || !chunkReads.isEmpty() || !chunkWrites.isEmpty();
    }

    /** Returns the number of writes and reads that wait for the disk. */
    public int diskJobs() {
        return unsynced.size() + loads.size() + repairReads.size() + chunkReads.size() + chunkWrites.size();
    }

    /** Returns whether the disk has work that it may do now. */
    boolean isBusy() {
        boolean writes = !unsynced.isEmpty() || !chunkWrites.isEmpty();
        boolean reads = !loads.isEmpty() || !repairReads.isEmpty() || !chunkReads.isEmpty();
        return !down && (reads || (writes && !diskHeld));
    }

    /** Does all the work that the disk may do now. */
    void work() {
        if (!diskHeld) {
            sync(Integer.MAX_VALUE);
            while (!chunkWrites.isEmpty()) {
                writeChunk();
            }
        }
        while (!loads.isEmpty()) {
            load();
        }
        while (!repairReads.isEmpty()) {
            readForRepair();
        }
        while (!chunkReads.isEmpty()) {
            readChunk();
        }
    }

    /** Makes the oldest batches durable with one sync. */
    void sync(int batches) {
        if (makeDurable(batches)) {
            step(new Event.Persisted(persisted));
        }
        if (group.isExplored() && !down) {
            // The core records the time and the progress of the disk at its next step. With this step, which has no
            // other effect, states do not differ only in that record.
            step(new Event.Persisted(persisted));
        }
    }

    private boolean makeDurable(int batches) {
        if (batches <= 0 || unsynced.isEmpty()) {
            return false;
        }
        latestWriteFrom = disk.lastIndex() + 1;
        for (int i = 0; i < batches && !unsynced.isEmpty(); i++) {
            WriteBatch write = unsynced.remove();
            disk.apply(write);
            if (!write.entries().isEmpty()) {
                latestWriteFrom =
                        Math.min(latestWriteFrom, write.entries().get(0).index());
            }
            persisted = write.sequence();
            group.listener().synced(this, write);
        }
        return true;
    }

    /** Reads the entries of the oldest request for a follower. */
    void load() {
        Effects.Load load = loads.remove();
        List<Entry> entries = read(load.fromIndex(), Math.min(load.toIndex(), log.lastIndex()), load.maxBytes());
        group.listener().loaded(this, load, entries);
        step(new Event.Loaded(load, entries));
    }

    /** Reads or writes the oldest piece of a snapshot, or reads entries for the repair of another log. */
    void transfer() {
        if (!repairReads.isEmpty()) {
            readForRepair();
        } else if (!chunkReads.isEmpty()) {
            readChunk();
        } else {
            writeChunk();
        }
    }

    private void readForRepair() {
        Effects.RepairRead read = repairReads.remove();
        step(new Event.ReadForRepair(read, read(read.request().fromIndex(), read.toIndex(), read.maxBytes())));
    }

    private void readChunk() {
        Effects.ReadChunk read = chunkReads.remove();
        step(new Event.ChunkRead(read, snapshots.read(read)));
    }

    private void writeChunk() {
        SnapshotRequest piece = chunkWrites.remove();
        step(isWitness() ? snapshots.stageWithoutState(piece) : snapshots.stage(piece));
    }

    /** Reads up to this size, but at least one entry if it is there. */
    private List<Entry> read(long from, long to, long maxBytes) {
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        for (long index = from; index <= to; index++) {
            Entry entry = log.find(index);
            bytes += entry == null ? 0 : entry.weight();
            if (entry == null || (bytes > maxBytes && !entries.isEmpty())) {
                break;
            }
            entries.add(entry);
        }
        return entries;
    }

    /** Returns whether a snapshot would cover more than the newest one, and the log has what it must cover. */
    public boolean needsSnapshot() {
        SnapshotMeta newest = snapshots.newest();
        // A state machine that is ahead of a damaged log does not know the term of its last entry.
        return !isWitness()
                && applied.index() <= Math.min(status().commitIndex(), status().persistedIndex())
                && applied.index() > (newest == null ? 0 : newest.index());
    }

    /** Writes a snapshot of the state machine. The core does not know it yet. */
    public SnapshotMeta writeSnapshot() {
        return snapshots.take(applied);
    }

    public void deleteOlderSnapshots() {
        snapshots.deleteOlder(1);
    }

    public void deleteSnapshots() {
        snapshots.deleteAll();
        group.listener().lostSnapshots(this);
    }

    /** Loses power after this many of the oldest unsynced batches have reached the disk. */
    public void crash(int survivingBatches) {
        makeDurable(survivingBatches);
        unsynced.clear();
        unsent.clear();
        loads.clear();
        repairReads.clear();
        chunkReads.clear();
        chunkWrites.clear();
        down = true;
    }

    /** Loses power during a write. Returns false if no entries were being written. */
    public boolean crashInWrite() {
        WriteBatch torn = unsynced.peek();
        boolean writes = torn != null && !torn.entries().isEmpty();
        if (torn != null && writes) {
            disk.tear(torn.entries().get(torn.entries().size() - 1));
        }
        crash(0);
        return writes;
    }

    /** Starts on what the disk has; the seed chooses the election timeouts. */
    public void restart(long seed) {
        log.copyFrom(disk);
        persisted = 0;
        down = false;
        if (!keepsState) {
            applied.reset(firstMembership());
        }
        SnapshotMeta newest = snapshots.newest();
        if (newest != null && newest.index() > applied.index()) {
            applied.restore(newest, snapshots.open(newest));
        }
        raft = boot(seed);
        group.listener().started(this);
    }
}
