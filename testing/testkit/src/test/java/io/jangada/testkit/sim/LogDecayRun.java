package io.jangada.testkit.sim;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.core.RaftStatus;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.RaftConfig;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.event.Recovered;
import io.jangada.core.harness.LogImage;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.RepairRequest;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Salvage;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.protocol.Raft;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.SegmentedLog;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.store.DiskDamager;
import io.jangada.testkit.sim.store.NodeDisk;
import io.jangada.testkit.sim.world.Counts;
import io.jangada.testkit.sim.world.Plans;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Runs the production core and log of one follower, with {@link ModelLeaders} in the place of its group. The power
 * fails after every few writes, and the disk is damaged at most restarts. So one run has more truncations, repairs and
 * resets next to a fault than hundreds of runs of a whole cluster.
 *
 * <p>At each start, the follower must keep the promises that {@code docs/internals/testing.md} lists.
 */
final class LogDecayRun {
    private static final NodeId SELF = NodeId.of(1);
    private static final int STEPS = 200;
    private static final long STEP_NANOS = Timing.DEFAULT.electionTimeoutMaxNanos();

    /**
     * The result of a run.
     *
     * @param violation null if the run has passed all checks
     */
    record Outcome(@Nullable SafetyViolation violation, SimStats stats, List<String> trace) {
        Outcome {
            trace = List.copyOf(trace);
        }
    }

    private final SimRandom chance;
    private final ModelLeaders leaders;
    private final NodeDisk disk;
    private final RaftConfig config;
    private final double damageProbability;
    private final Counts stats = new Counts();
    private final @Nullable List<String> trace;
    /** The indexes of the follower's snapshots. */
    private final TreeSet<Long> snapshots = new TreeSet<>();

    private final List<WriteBatch> queued = new ArrayList<>();
    /** The messages that wait for the next sync. */
    private final List<Message> unsent = new ArrayList<>();

    private @Nullable SegmentedLog log;
    private @Nullable Raft raft;
    private @Nullable RepairRequest repairRequest;
    private long nowNanos;
    private boolean wasDamaged;
    private HardState durableHardState = HardState.INITIAL;
    /** The last entry that the follower has acknowledged and that all later leaders have. It may be committed. */
    private long acknowledgedIndex;

    private LogDecayRun(long seed, boolean keepTrace) {
        this.chance = new SimRandom(seed).fork("log");
        this.leaders = new ModelLeaders(chance.fork("leaders"));
        this.disk = new NodeDisk(SELF, chance.fork("disk"), Plans.with(FaultPlan.decaying(seed), Operations.NONE));
        SnapshotLimits limits = SnapshotLimits.DEFAULT.withTrailingEntries(chance.pick(List.of(0L, 0L, 3L, 10L)));
        this.config =
                new RaftConfig(SELF, ModelLeaders.MEMBERS, Timing.DEFAULT, Limits.DEFAULT, limits, Options.DEFAULT);
        this.damageProbability = chance.pick(List.of(0.0, 0.4, 0.4, 1.0, 1.0, 1.0));
        this.trace = keepTrace ? new ArrayList<>() : null;
    }

    static Outcome of(long seed, boolean keepTrace) {
        LogDecayRun run = new LogDecayRun(seed, keepTrace);
        SafetyViolation violation = null;
        try {
            run.run();
        } catch (SafetyViolation e) {
            violation = e;
        } catch (IOException | RuntimeException e) {
            violation = new SafetyViolation("NoFailure", "the follower fails: " + e);
        }
        return new Outcome(violation, new SimStats(run.stats), run.trace == null ? List.of() : run.trace);
    }

    private void run() throws IOException {
        start();
        for (int step = 0; step < STEPS; step++) {
            nowNanos += STEP_NANOS;
            act();
            double draw = chance.unit();
            if (draw < 0.1) {
                failInWrite();
                restart();
            } else if (draw < 0.8) {
                write();
                if (chance.chance(0.3)) {
                    writeCheckpoint();
                }
                if (chance.chance(0.2)) {
                    disk.losePower();
                    restart();
                }
            }
        }
    }

    private void act() {
        double draw = chance.unit();
        RepairRequest request = repairRequest;
        if (request != null && chance.chance(0.5)) {
            repairRequest = null;
            repair(request);
        } else if (draw < 0.15) {
            elect();
        } else if (draw < 0.27) {
            takeSnapshot();
        } else if (draw < 0.37) {
            sendSnapshot();
        } else {
            replicate();
        }
    }

    private void elect() {
        leaders.elect();
        acknowledgedIndex = leaders.lastShared(leaders.term() - 1, acknowledgedIndex);
        LogPosition last = leaders.position(leaders.lastIndex() - 1);
        trace(() -> "the leader of term " + leaders.term() + " continues after " + last);
        if (chance.chance(0.5)) {
            receive(new VoteRequest(leaders.leader(), SELF, leaders.term(), last.index(), last.term()));
        } else {
            replicate();
        }
    }

    /** Sends some of the entries that follow the last one which the follower shares with the leader. */
    private void replicate() {
        long previous = Math.min(status().lastIndex(), leaders.lastIndex());
        for (int more = chance.below(4); more > 0 && leaders.lastIndex() < previous + 10; more--) {
            leaders.append();
        }
        if (chance.chance(0.3)) {
            leaders.commit();
        }
        long count = chance.chance(0.8) ? chance.between(1, 4) : 40;
        while (previous >= 0 && !accepts(previous, Math.min(previous + count, leaders.lastIndex()))) {
            previous--;
        }
        require(previous >= 0, "Liveness", () -> "accepts no entries of its leader");
    }

    private boolean accepts(long previous, long toIndex) {
        long term = leaders.term();
        Effects effects = receive(new AppendRequest(
                leaders.leader(),
                SELF,
                term,
                previous,
                leaders.position(previous).term(),
                leaders.entries(term, previous, toIndex),
                leaders.commitIndex()));
        return sentIn(effects).anyMatch(sent -> sent instanceof AppendResponse response && response.success());
    }

    /** Answers with entries of the leader that has created the entry after the gap, even if it was deposed. */
    private void repair(RepairRequest request) {
        long term = request.successor().term();
        require(leaders.has(term, request.successor()), "Liveness", () -> "asks for an unknown entry: " + request);
        long previous = request.previous().index();
        if (leaders.has(term, request.previous())) {
            long toIndex = chance.chance(0.7) ? request.toIndex() : chance.between(previous + 1, request.toIndex());
            List<Entry> entries = leaders.entries(term, previous, toIndex);
            receive(new RepairResponse(
                    request.to(), SELF, leaders.term(), request.previous(), request.successor(), entries));
        }
    }

    private void takeSnapshot() {
        RaftStatus status = status();
        long applied = Math.min(status.commitIndex(), status.persistedIndex());
        if (applied > status.snapshotIndex()) {
            step(new Event.SnapshotTaken(store(chance.between(status.snapshotIndex() + 1, applied))));
        }
    }

    private void sendSnapshot() {
        leaders.commit();
        long lastIndex = status().lastIndex();
        if (leaders.commitIndex() > lastIndex) {
            SnapshotMeta snapshot = leaders.snapshot(chance.between(lastIndex + 1, leaders.commitIndex()));
            SnapshotRequest request =
                    new SnapshotRequest(leaders.leader(), SELF, leaders.term(), snapshot, 0, new byte[0]);
            if (!receive(request).stageChunks().isEmpty()) {
                store(snapshot.index());
                step(new Event.ChunkStaged(request, SnapshotOutcome.INSTALLED, 0));
            }
        }
    }

    private SnapshotMeta store(long index) {
        trace(() -> "stores the snapshot " + index);
        snapshots.add(index);
        if (snapshots.size() > 2) {
            snapshots.pollFirst();
        }
        return leaders.snapshot(index);
    }

    private RaftStatus status() {
        return requireNonNull(raft).status();
    }

    private Effects receive(Message message) {
        Effects effects = new Effects();
        requireNonNull(raft).receive(message, nowNanos, effects);
        return carryOut(effects);
    }

    private void step(Event event) {
        Effects effects = new Effects();
        requireNonNull(raft).step(event, nowNanos, effects);
        carryOut(effects);
    }

    private Effects carryOut(Effects effects) {
        require(effects.stop() == null, "NoFailure", () -> "stops: " + effects.stop());
        WriteBatch batch = effects.write();
        if (batch != null) {
            queued.add(batch);
        }
        for (Message message : sentIn(effects).toList()) {
            if (message instanceof RepairRequest request) {
                repairRequest = request;
            } else if (queued.isEmpty()) {
                send(message);
            } else {
                unsent.add(message);
            }
        }
        return effects;
    }

    private static Stream<Message> sentIn(Effects effects) {
        return Stream.concat(
                effects.messages().stream(), effects.promises().stream().map(Effects.Promise::message));
    }

    private void send(Message message) {
        long index = 0;
        if (message instanceof AppendResponse response && response.success()) {
            index = response.matchIndex();
        } else if (message instanceof SnapshotResponse response && response.outcome() == SnapshotOutcome.INSTALLED) {
            index = response.snapshotIndex();
        }
        acknowledgedIndex = Math.max(acknowledgedIndex, leaders.lastShared(message.term(), index));
    }

    /** Makes the queued batches durable with one sync, and sends the messages that have waited for it. */
    private void write() throws IOException {
        if (queued.isEmpty()) {
            return;
        }
        List<WriteBatch> batches = List.copyOf(queued);
        queued.clear();
        for (WriteBatch batch : batches) {
            trace(() -> "writes " + batch);
            requireNonNull(log).write(batch);
        }
        requireNonNull(log).sync();
        trace(() -> "synced");
        disk.synced(false);
        for (WriteBatch batch : batches) {
            HardState state = batch.hardState();
            durableHardState = state == null ? durableHardState : state;
        }
        unsent.forEach(this::send);
        unsent.clear();
        step(new Event.Persisted(batches.get(batches.size() - 1).sequence()));
    }

    private void writeCheckpoint() throws IOException {
        if (queued.isEmpty() && requireNonNull(log).writeCheckpoint(status().commitIndex())) {
            requireNonNull(log).sync();
            trace(() -> "synced a checkpoint");
            disk.synced(true);
        }
    }

    private void failInWrite() {
        disk.folders().failAfter(chance.chance(0.7) ? 1 : chance.below(8));
        try {
            write();
        } catch (IOException e) {
            trace(() -> "the power fails in the write");
        }
        disk.losePower();
    }

    private void restart() throws IOException {
        stats.restart();
        stats.harm(Harm.SPOILED_WRITE, disk.takeSpoiled());
        if (chance.chance(damageProbability)) {
            List<DiskDamager.DamagedSector> damage = disk.decay(GroupId.FIRST);
            damage.forEach(sector -> stats.harm(sector.kind(), 1));
            trace(() -> "DECAY " + damage);
            wasDamaged = true;
            if (chance.chance(0.2)) {
                snapshots
                        .tailSet(chance.chance(0.5) || snapshots.isEmpty() ? 0 : snapshots.last())
                        .clear();
                stats.harm(Harm.RUINED_SNAPSHOT, 1);
            }
        }
        queued.clear();
        unsent.clear();
        repairRequest = null;
        start();
    }

    private void start() throws IOException {
        disk.prepareStart();
        SegmentedLog opened;
        try {
            opened = disk.open();
        } catch (IOException e) {
            throw new SafetyViolation("Recovery", "the follower cannot open its log: " + e);
        }
        LogState found = opened.recovered();
        trace(() -> "START with the snapshots " + snapshots + " and " + found);
        checkContent(opened, found);
        SnapshotMeta snapshot = snapshots.isEmpty() ? null : leaders.snapshot(snapshots.last());
        Recovered recovered = new Recovered(found, snapshot, snapshot == null ? 0 : snapshot.index());
        log = opened;
        raft = Raft.start(config, recovered, 1, nowNanos);
        stats.harm(Harm.LOST_BEGINNING, recovered.lacksBeginning() ? 1 : 0);
        stats.harm(
                found.salvage().isEmpty() ? Harm.LOST_END : Harm.GAP,
                found.promised().isNothing() ? 0 : 1);
        checkVotes(recovered);
    }

    private void checkContent(SegmentedLog opened, LogState found) throws IOException {
        HardState state = found.hardState();
        boolean keepsVote = durableHardState.votedFor().isNone() || state.equals(durableHardState);
        require(
                state.term() > durableHardState.term() || (state.term() == durableHardState.term() && keepsVote),
                "DurableStream",
                () -> "starts with " + state + ", but " + durableHardState + " was durable");
        LogPosition base = new LogPosition(found.firstIndex() - 1, found.prevTerm());
        checkEntries(opened, base, found.firstIndex(), found.lastIndex(), found.memberships());
        for (Salvage part : found.salvage()) {
            checkEntries(opened, new LogPosition(0, 0), part.firstIndex(), part.lastIndex(), part.memberships());
        }
        long commitIndex = opened.recoveredCommitIndex();
        for (Entry entry : commitIndex == 0 ? List.<Entry>of() : opened.read(commitIndex, commitIndex, 0)) {
            require(
                    commitIndex <= leaders.commitIndex()
                            && leaders.position(commitIndex).term() == entry.term(),
                    "StateMachineSafety",
                    () -> "takes " + entry + " for committed");
        }
    }

    /** Requires that a range of the log is a part of one leader's log, and follows this position in it. */
    private void checkEntries(
            SegmentedLog opened, LogPosition before, long first, long last, List<MembershipAt> memberships)
            throws IOException {
        List<Entry> entries = last < first ? List.of() : opened.read(first, last, Integer.MAX_VALUE);
        require(
                entries.size() == last - first + 1
                        && LogImage.membershipsOf(entries).equals(memberships),
                "DurableStream",
                () -> "reports the entries " + first + ".." + last + " with " + memberships + ", but has " + entries);
        LogPosition previous = before;
        for (Entry entry : entries) {
            if (!leaders.hasCreated(entry) || !leaders.has(entry.term(), previous)) {
                throw new SafetyViolation("LogMatching", "the follower has " + entry + " after " + previous);
            }
            previous = new LogPosition(entry.index(), entry.term());
        }
    }

    private void checkVotes(Recovered recovered) {
        require(
                wasDamaged || status().damage().isNone(),
                "Liveness",
                () -> "reports " + status().damage() + " after power failures without damage");
        LogPosition owed = leaders.position(acknowledgedIndex);
        require(
                owed.index() == 0 || !supports(recovered, new LogPosition(owed.index() - 1, owed.term())),
                "LeaderCompleteness",
                () -> "supports a candidate without " + owed + ", which it has acknowledged");
        require(
                supports(recovered, leaders.position(leaders.lastIndex())),
                "Liveness",
                () -> "rejects a candidate with the log of the latest leader");
    }

    /** Asks another core, so that any event can share the first write of the follower after its start. */
    private boolean supports(Recovered recovered, LogPosition last) {
        Effects effects = new Effects();
        Message request = new PreVoteRequest(leaders.leader(), SELF, leaders.term() + 1, last.index(), last.term());
        Raft.start(config, recovered, 1, nowNanos).receive(request, nowNanos, effects);
        return sentIn(effects).anyMatch(sent -> sent instanceof PreVoteResponse response && response.granted());
    }

    private static void require(boolean holds, String promise, Supplier<String> problem) {
        if (!holds) {
            throw new SafetyViolation(promise, "the follower " + problem.get());
        }
    }

    private void trace(Supplier<String> event) {
        if (trace != null) {
            trace.add(event.get());
        }
    }
}
