package io.jangada.testkit.sim;

import static io.jangada.testkit.sim.DetectionHosts.MILLISECOND;
import static io.jangada.testkit.sim.DetectionHosts.OBSERVED;

import io.jangada.api.GroupId;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.Message;
import io.jangada.core.model.SpaceLevel;
import io.jangada.core.notice.Notice;
import io.jangada.core.replication.Notices;
import io.jangada.node.SharedTransport;
import io.jangada.testkit.sim.DetectionHosts.Host;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Gives a group on {@link DetectionHosts} one failure, and measures the time until each of its signs. A sign is visible
 * to users: a status that a listener receives, a completed future or an applied command.
 */
final class DetectionRun {
    enum Failure {
        SILENT_HOST,
        BLOCKED_LOOP,
        STOPPED_REPLICA,
        /** A replica stops, and the heartbeats that report it are lost. */
        LOST_ROWS,
        HANGING_DISK,
        LOST_APPENDS,
        LOST_RESPONSES,
        LOST_COMMIT_NOTICES,
        LOST_READ,
        /** A new group starts on all hosts, and its first messages are lost. */
        LOST_FOUNDING,
        FULL_DISK,
        HANGING_APPLY,
        EXPIRED_REQUEST
    }

    enum Victim {
        LEADER,
        FOLLOWER
    }

    enum Load {
        IDLE,
        ONE_COMMAND,
        BUSY
    }

    /** This many consecutive seeds draw each combination of a failure, a victim and a load once. */
    static final int COMBINATIONS = Failure.values().length * Victim.values().length * Load.values().length;

    /** The time of a sign that has not appeared. */
    static final long NEVER = 99_999;

    private static final long HORIZON_NANOS = 20_000 * MILLISECOND;

    private static final GroupId NEW_GROUP = new GroupId(4);
    private static final byte[] PLAIN = {0};
    private static final byte[] MARK = {1};

    private record Sign(String name, long fromNanos, BooleanSupplier appeared) {}

    final Failure failure;
    final Victim role;
    final Load load;
    /** The milliseconds until each sign. */
    final Map<String, Long> millis = new TreeMap<>();

    private final SimRandom chance;
    private final DetectionHosts rig;
    private final List<Sign> awaited = new ArrayList<>();
    private final Host leader;
    private final Host victim;
    /** A follower that is not the victim. */
    private final Host bystander;

    DetectionRun(long seed) {
        failure = failureOf(seed);
        role = Victim.values()[(int) (seed / Failure.values().length % 2)];
        load = Load.values()[(int) (seed / Failure.values().length / 2 % 3)];
        chance = new SimRandom(seed);
        rig = new DetectionHosts(chance.fork("hosts"));
        rig.runUntil(() -> rig.hosts.stream().allMatch(host -> host.status().ready()), HORIZON_NANOS);
        rig.pass(2_000 * MILLISECOND);
        List<Host> others = new ArrayList<>(rig.hosts);
        leader = others.stream().filter(DetectionRun::leads).findFirst().orElseThrow();
        others.remove(leader);
        bystander = others.remove(chance.below(2));
        victim = role == Victim.LEADER ? leader : others.get(0);
        prepare();
        inject();
        rig.runUntil(this::haveAllAppeared, HORIZON_NANOS);
        awaited.forEach(sign -> millis.put(sign.name(), NEVER));
    }

    static Failure failureOf(long seed) {
        return Failure.values()[(int) (seed % Failure.values().length)];
    }

    private static boolean leads(Host host) {
        return host.status().raft().leads();
    }

    /** Starts the load, and waits for the moment of the failure. */
    private void prepare() {
        if (role == Victim.FOLLOWER && failure.compareTo(Failure.LOST_ROWS) <= 0) {
            // The loss of a follower has a sign only if the leader needs it for the quorum.
            bystander.stopReplica(OBSERVED);
        }
        if (chance.chance(0.3)) {
            keepBusy(chance.pick(rig.hosts), DetectionHosts.GROUPS.get(1), 50 * MILLISECOND);
        }
        Host client = chance.chance(0.5) ? leader : victim;
        if (load == Load.BUSY) {
            keepBusy(client, OBSERVED, chance.between(10, 100) * MILLISECOND);
        }
        rig.pass(chance.between(2_000 * MILLISECOND, 5_000 * MILLISECOND));
        if (load == Load.ONE_COMMAND) {
            var _ = client.node().propose(PLAIN);
            rig.pass(chance.between(0, (chance.chance(0.5) ? 5 : 600) * MILLISECOND));
        }
    }

    private void keepBusy(Host client, GroupId group, long maxPauseNanos) {
        var _ = client.node(group).propose(PLAIN);
        rig.time.after(chance.between(1, maxPauseNanos), () -> keepBusy(client, group, maxPauseNanos));
    }

    private void inject() {
        switch (failure) {
            case SILENT_HOST -> {
                rig.lost = (group, message) -> touchesVictim(message);
                expect(
                        "victim has no leader",
                        () -> victim.status().raft().leader().isNone());
                expectLossOfVictim();
            }
            case BLOCKED_LOOP -> {
                victim.loopBlocks = true;
                var _ = victim.node().readBarrier();
                expectLossOfVictim();
            }
            case STOPPED_REPLICA -> {
                victim.stopReplica(OBSERVED);
                expectLossOfVictim();
            }
            case LOST_ROWS -> loseRows();
            case LOST_FOUNDING -> foundWithLoss();
            case HANGING_DISK -> {
                victim.diskHangs = true;
                var _ = leader.node().propose(MARK);
                expect("status", () -> victim.status().disk().stall().isThere());
                expectNewLeader();
            }
            case LOST_APPENDS -> loseAroundCommand(inGroup(message -> message instanceof AppendRequest));
            case LOST_RESPONSES -> loseAroundCommand(inGroup(message -> message instanceof AppendResponse));
            case LOST_COMMIT_NOTICES -> loseAroundCommand(DetectionRun::isCommitNotice);
            case LOST_READ -> {
                long endNanos = loseForAWhile(inGroup(message -> true));
                CompletableFuture<Long> read = victim.node().readBarrier();
                awaited.add(new Sign("answered", endNanos, () -> read.isDone() && !read.isCompletedExceptionally()));
            }
            case FULL_DISK -> {
                victim.fillDisk(victim.node().status().disk().space().reserveBytes() * 3 / 4);
                expect("status", () -> victim.status().disk().space().level() != SpaceLevel.AMPLE);
                expectNewLeader();
            }
            case HANGING_APPLY -> {
                victim.applyHangs = true;
                expectTimeoutOfCommand();
                expectNewLeader();
            }
            case EXPIRED_REQUEST -> {
                // The hosts keep their contact, so no election ends the requests.
                rig.lost = (group, message) -> group.equals(OBSERVED) && touchesVictim(message);
                expectTimeoutOfCommand();
                if (chance.chance(0.5)) {
                    Duration timeout = victim.node().settings().requestTimeout();
                    expectEnd("read ends", victim.node().readBarrier(), timeout);
                }
            }
        }
    }

    private void loseRows() {
        long endNanos = rig.time.now() + 150 * MILLISECOND;
        loseUntil(endNanos, (group, message) -> group.equals(SharedTransport.HOST_GROUP));
        victim.stopReplica(OBSERVED);
        // The other hosts then lack two versions of the table.
        rig.time.after(75 * MILLISECOND, () -> victim.stopReplica(DetectionHosts.GROUPS.get(2)));
        expectLossOfVictim();
    }

    private void foundWithLoss() {
        long endNanos = rig.time.now() + chance.between(100, 900) * MILLISECOND;
        rig.lost = (group, message) -> rig.time.now() < endNanos && group.equals(NEW_GROUP);
        rig.hosts.forEach(host -> host.startGroup(NEW_GROUP));
        Predicate<Host> leads = host -> host.node(NEW_GROUP).status().raft().leads();
        awaited.add(new Sign("new leader", endNanos, () -> rig.hosts.stream().anyMatch(leads)));
    }

    private boolean touchesVictim(Message message) {
        return message.from().equals(victim.id) || message.to().equals(victim.id);
    }

    private static BiPredicate<GroupId, Message> inGroup(Predicate<Message> kind) {
        return (group, message) -> group.equals(OBSERVED) && kind.test(message);
    }

    private static boolean isCommitNotice(GroupId group, Message message) {
        return group.equals(SharedTransport.HOST_GROUP)
                ? Notices.decode(message) instanceof Notice.Commits
                : group.equals(OBSERVED) && message instanceof CommitNotice;
    }

    /** Returns the end of the loss. A long loss also hits the repetitions. */
    private long loseForAWhile(BiPredicate<GroupId, Message> kind) {
        long endNanos = rig.time.now() + (chance.chance(0.5) ? 20 : chance.between(20, 900)) * MILLISECOND;
        loseUntil(endNanos, kind);
        return endNanos;
    }

    private void loseUntil(long endNanos, BiPredicate<GroupId, Message> kind) {
        rig.lost = (group, message) -> rig.time.now() < endNanos && touchesVictim(message) && kind.test(group, message);
    }

    private void loseAroundCommand(BiPredicate<GroupId, Message> kind) {
        long endNanos = loseForAWhile(kind);
        var _ = leader.node().propose(MARK);
        awaited.add(new Sign("all apply", endNanos, () -> rig.hosts.stream().allMatch(host -> host.marks > 0)));
    }

    private void expectLossOfVictim() {
        if (role == Victim.FOLLOWER) {
            expect("leader steps down", () -> !leads(leader));
        } else {
            expect(
                    "election starts",
                    () -> anySurvivor(host -> !host.status().raft().leader().equals(leader.id)));
            expectNewLeader();
        }
    }

    private void expectNewLeader() {
        if (role == Victim.LEADER) {
            expect("new leader", () -> anySurvivor(DetectionRun::leads));
        }
    }

    private boolean anySurvivor(Predicate<Host> condition) {
        return rig.hosts.stream().anyMatch(host -> !host.equals(victim) && condition.test(host));
    }

    private void expectTimeoutOfCommand() {
        Duration timeout = Duration.ofMillis(chance.between(50, 3_000));
        expectEnd("command ends", victim.node().propose(MARK, timeout), timeout);
    }

    private void expectEnd(String name, CompletableFuture<?> request, Duration timeout) {
        awaited.add(new Sign(name, rig.time.now() + timeout.toNanos(), request::isDone));
    }

    private void expect(String name, BooleanSupplier appeared) {
        awaited.add(new Sign(name, rig.time.now(), appeared));
    }

    private boolean haveAllAppeared() {
        for (int i = awaited.size() - 1; i >= 0; i--) {
            Sign sign = awaited.get(i);
            if (sign.appeared().getAsBoolean()) {
                millis.put(sign.name(), Math.max(0, rig.time.now() - sign.fromNanos()) / MILLISECOND);
                awaited.remove(i);
            }
        }
        return awaited.isEmpty();
    }

    String rowOf(String sign) {
        return failure + " " + role + " " + sign;
    }

    int column() {
        return List.of(Load.values()).indexOf(load);
    }
}
