package io.jangada.testkit.sim;

import static io.jangada.testkit.sim.CalmGroup.MILLI;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.RepairRequest;
import io.jangada.core.model.EntryType;
import io.jangada.testkit.history.HistoryRecorder;
import io.jangada.testkit.sim.node.ObservedProcess;
import io.jangada.testkit.sim.node.SimNode;
import io.jangada.testkit.sim.node.SimRestores;
import io.jangada.testkit.sim.world.SimWorld;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/** The scripts of the {@link LastingFailure}s that hit snapshots, restores and reads. */
final class StateFailures {
    private static final int PAUSES = 12;

    private final CalmGroup group;
    private final SimRandom chance;

    StateFailures(CalmGroup group) {
        this.group = group;
        this.chance = group.chance();
    }

    void returnWhenIdle() {
        SimNode node = group.follower();
        node.crash(true);
        group.after(1, group.clients()::stop);
        group.call(group.leader(), group.nanos(2), RaftNode::takeSnapshot);
        group.after(3, node::restart);
    }

    void requestManySnapshots() {
        for (int request = 0; request < 50; request++) {
            group.call(group.leader(), chance.between(0, 20 * MILLI), RaftNode::takeSnapshot);
        }
    }

    /** A store keeps up to three snapshots, so later ones often delete the first before it is restored. */
    void hangStateMachine() {
        SimNode node = group.follower();
        node.pauseInTurn(SimProcess.Part.APPLY, (int) chance.between(1, 3), false);
        group.after(group.between(0, 0.5), () -> sendSnapshots(node, (int) chance.between(1, 4)));
    }

    void hangStateMachineOfLeader() {
        SimNode node = group.leader();
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        node.pauseInTurn(SimProcess.Part.APPLY, (int) chance.between(1, 3), false);
        group.await("the pause has ended", resumed::isDone);
        group.after(13, () -> {
            group.require(!node.leads(), "Liveness", "node " + node.id() + " leads with a hung state machine");
            node.resume();
            group.after(1, () -> resumed.complete(true));
        });
    }

    /** Disconnects a node until the leader has compacted its log, this number of times. Then ends its pause. */
    private void sendSnapshots(SimNode node, int times) {
        if (times == 0) {
            node.resume();
            long resumedNanos = group.world().scheduler().now();
            group.await(
                    "node " + node.id() + " answers a command",
                    () -> group.clients().isServed(node, resumedNanos));
            return;
        }
        group.isolate(node);
        group.call(group.leader(), group.nanos(0.25), RaftNode::takeSnapshot);
        group.after(0.5, () -> {
            group.network().heal();
            awaitCommits(List.of(node), () -> group.after(0.5, () -> sendSnapshots(node, times - 1)));
        });
    }

    /** The followers return at different times, so they receive different snapshots. */
    void transferSlowly() {
        List<SimNode> others = group.othersThan(group.leader());
        int first = chance.below(others.size() - 1);
        List<SimNode> absent = others.subList(first, first + 2);
        CompletableFuture<Boolean> caughtUp = new CompletableFuture<>();
        for (SimNode node : absent) {
            node.crash(true);
            group.after(group.between(0.5, 1.5), node::restart);
        }
        group.takeSnapshots(group.between(0.05, 0.1), caughtUp::isDone);
        group.after(0.5, () -> awaitCommits(absent, () -> caughtUp.complete(true)));
    }

    /** In half of the runs, the leader has a snapshot that ends before the damaged entry. */
    void damageEntryOfLeader() {
        SimNode leader = group.leader();
        List<SimNode> absent = group.othersThan(leader).subList(0, 2);
        absent.forEach(node -> node.crash(true));
        if (chance.chance(0.5)) {
            group.call(leader, group.nanos(0.25), RaftNode::takeSnapshot);
        }
        group.after(0.5, () -> {
            long index = group.world().checks().committed() + 1;
            group.await(
                    "the entry has left the memory",
                    () -> group.world().checks().committed() > index + 100,
                    () -> {
                        group.storageOf(leader).makeUnreadable(index);
                        absent.forEach(node -> group.after(group.between(0, 1), node::restart));
                        awaitCommits(
                                absent,
                                () -> group.await(
                                        "the leader has compacted the damaged entry",
                                        () -> CalmGroup.reports(
                                                leader, status -> status.raft().firstIndex() > index)));
                    });
        });
    }

    /** The requests for the entries are lost at first. In half of the runs, the others compact them meanwhile. */
    void damageUnappliedEntries() {
        int first = chance.below(CalmGroup.NODES - 2);
        List<SimNode> damaged = group.founders().subList(first, first + 1 + chance.below(3));
        long index = group.world().checks().committed() + 20;
        damaged.forEach(node -> group.storageOf(node).makeUnreadable(index + chance.below(3)));
        group.network().lose(message -> message instanceof RepairRequest);
        group.await(
                "the damaged nodes say why they wait",
                () -> allReport(
                        damaged, status -> String.valueOf(status.waitingFor()).contains("cannot read")),
                () -> {
                    if (chance.chance(0.5)) {
                        group.founders().forEach(node -> group.call(node, group.nanos(0.1), RaftNode::takeSnapshot));
                    }
                    if (chance.chance(0.3)) {
                        group.after(0.2, group.clients()::stop);
                    }
                    group.after(group.between(0.3, 2), () -> {
                        delayMessagesTo(damaged.get(0));
                        long committed = group.world().checks().committed();
                        Predicate<NodeStatus> ready =
                                status -> status.appliedIndex() >= committed && status.waitingFor() == null;
                        group.after(
                                5,
                                () -> group.require(
                                        allReport(damaged, ready), "Liveness", "a damaged node still waits"));
                    });
                });
    }

    /** Ends the loss of messages. Because of the delay, appends to this node are nearly always in flight. */
    private void delayMessagesTo(SimNode node) {
        long delayNanos = 2 * group.world().plan().timing().heartbeatIntervalNanos();
        group.network().lose(message -> {
            boolean delayed = message.to().equals(node.id());
            if (delayed) {
                group.world()
                        .scheduler()
                        .after(delayNanos, () -> group.network().deliverCopy(message));
            }
            return delayed;
        });
    }

    /** Each entry has four intact copies, so the leader has no reason to step down. */
    void damageAllLogs() {
        long term = group.world().checks().latestLedTerm();
        long index = group.world().checks().committed();
        for (SimNode node : group.founders()) {
            index += 20;
            long damaged = index;
            group.storageOf(node).makeUnreadable(damaged);
            group.await(
                    "node " + node.id() + " has compacted its damaged entry in term " + term,
                    () -> CalmGroup.reports(
                            node,
                            status -> status.raft().firstIndex() > damaged
                                    && status.raft().term() == term));
        }
    }

    /** The leader restarts and wins the next election, because an uncommitted entry otherwise stays in memory. */
    void damageUncommittedEntry() {
        SimNode leader = group.leader();
        long index = Objects.requireNonNull(leader.status()).raft().lastIndex() + 1;
        group.network()
                .lose(message -> message instanceof AppendRequest
                        || (message instanceof PreVoteRequest && !message.from().equals(leader.id())));
        group.clients().propose(group.processOf(leader));
        group.after(0.25, () -> {
            leader.crash(true);
            leader.restart();
            group.await("the leader leads again", leader::leads, () -> {
                group.storageOf(leader).makeUnreadable(index);
                group.network().lose(message -> false);
                group.await(
                        "all nodes continue",
                        () -> allReport(group.founders(), status -> status.appliedIndex() > index));
            });
        });
    }

    private static boolean allReport(List<SimNode> nodes, Predicate<NodeStatus> property) {
        return nodes.stream().allMatch(node -> CalmGroup.reports(node, property));
    }

    /** Requires that these nodes commit all entries that are committed now. Then runs the next step. */
    private void awaitCommits(List<SimNode> nodes, Runnable next) {
        long index = group.world().checks().committed();
        group.await(
                "the nodes " + nodes.stream().map(SimNode::id).toList() + " have caught up",
                () -> allReport(nodes, status -> status.raft().commitIndex() >= index),
                next);
    }

    void pauseReaders() {
        pauseReader(PAUSES);
    }

    /** Pauses a follower right after a confirmed read, for longer than the next read permits as its age. */
    private void pauseReader(int times) {
        if (times == 0) {
            return;
        }
        SimNode node = chance.pick(group.othersThan(group.leader()));
        ObservedProcess process = group.processOf(node);
        CompletableFuture<?> confirmed = group.clients().read(process, ReadLevel.LINEARIZABLE);
        long lagNanos = group.world().plan().timing().heartbeatIntervalNanos() + chance.between(0, 50 * MILLI);
        group.await("a read has ended", confirmed::isDone, () -> {
            node.pauseInTurn(SimProcess.Part.LOOP, (int) chance.between(1, 6), chance.chance(0.5));
            group.afterNanos(lagNanos + chance.between(0, 100 * MILLI), () -> {
                CompletableFuture<?> read =
                        group.clients().read(process, ReadLevel.boundedStale(Duration.ofNanos(lagNanos)));
                node.resume();
                group.await("a read has ended", read::isDone, () -> pauseReader(times - 1));
            });
        });
    }

    /** In most runs, the first lost entry is the one that decides the restore. */
    void isolateInRestore() {
        SimWorld world = group.world();
        SimNode leader = group.leader();
        ObservedProcess process = group.processOf(leader);
        SimRestores restores = new SimRestores(world, new HistoryRecorder<>(world.scheduler()::now));
        restores.save(process);
        if (chance.chance(0.2)) {
            failAtNextEntry(process);
        } else {
            // SimRestores reports the end of the backup as a critical moment.
            world.criticalMoments().addListener(id -> {
                if (id.equals(leader.id()) && leader.leads()) {
                    failAtNextEntry(process);
                }
            });
        }
        group.after(1, () -> restores.restore(process, state -> false));
    }

    /** Waits until the leader sends an entry of a restore and has committed all entries before it. */
    private void failAtNextEntry(ObservedProcess leader) {
        group.network().lose(message -> {
            boolean hit = message instanceof AppendRequest append
                    && append.entries().stream()
                            .anyMatch(entry ->
                                    entry.type() == EntryType.RESTORE && entry.index() == append.leaderCommit() + 1);
            if (hit) {
                loseMajority(leader);
            }
            return hit;
        });
    }

    /** Loses the appends of the leader, and a little later its heartbeats too. Until then, it can confirm reads. */
    private void loseMajority(ObservedProcess leader) {
        group.network()
                .lose(message ->
                        message instanceof AppendRequest && message.from().equals(leader.id()));
        group.after(group.between(0, 0.5), () -> group.isolate(leader.host()));
        for (ReadLevel level :
                List.of(ReadLevel.LINEARIZABLE, ReadLevel.boundedStale(group.duration(1)), ReadLevel.LOCAL)) {
            group.after(group.between(0, 0.5), () -> awaitEnd(group.clients().read(leader, level)));
            group.after(group.between(0, 0.5), () -> {
                Duration timeout = group.duration(group.between(0.05, 2));
                CompletableFuture<?> barrier = leader.client().barrier(timeout);
                leader.expectEnd("a barrier", barrier, timeout);
                awaitEnd(barrier);
            });
        }
    }

    private void awaitEnd(CompletableFuture<?> read) {
        group.await("a read has ended", read::isDone);
    }
}
