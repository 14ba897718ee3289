package io.jangada.testkit.sim;

import static java.util.Objects.requireNonNull;

import io.jangada.api.RaftNode;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipStep;
import io.jangada.storage.LogOptions;
import io.jangada.testkit.sim.node.SimNode;
import java.util.List;
import java.util.Objects;

/** The scripts of the {@link LastingFailure}s of a leader that clients must not notice. */
final class LeaderFailures {
    private final CalmGroup group;

    LeaderFailures(CalmGroup group) {
        this.group = group;
    }

    private long term() {
        return group.world().checks().latestLedTerm();
    }

    private void requireNoFailedCommand() {
        for (SimNode node : group.nodes()) {
            group.require(
                    !node.isUp() || !group.clients().hasFailed(node),
                    "Failover",
                    "a command of node " + node.id() + " has failed");
        }
    }

    void kill() {
        SimNode leader = group.leader();
        List<SimNode> others = group.othersThan(leader);
        others.forEach(node -> group.clients().propose(group.processOf(node)));
        group.afterNanos(group.chance().between(1, 3 * CalmGroup.MILLI), () -> {
            leader.crash(true);
            // Some runs lack the report of one follower.
            for (SimNode node : others.subList(group.chance().below(2), others.size())) {
                long delayNanos = CalmGroup.DELIVERY_NANOS + group.chance().between(0, 5 * CalmGroup.MILLI);
                for (int report = 1; report <= 2; report++) {
                    group.afterNanos(
                            report * delayNanos, () -> group.network().reportUnreachable(node.id(), leader.id()));
                }
            }
        });
        group.after(6, this::requireNoFailedCommand);
    }

    void killAfterSnapshots() {
        SimNode leader = group.leader();
        SimNode follower = group.follower();
        group.network().cut(leader.id(), follower.id());
        group.clients().propose(group.processOf(follower));
        group.afterNanos(group.chance().between(1, 4 * CalmGroup.DELIVERY_NANOS), () -> {
            leader.crash(true);
            group.othersThan(leader).forEach(node -> group.call(node, 0, RaftNode::takeSnapshot));
        });
    }

    void reportWrongly() {
        SimNode leader = group.leader();
        long before = term();
        for (int i = 0; i < 40; i++) {
            SimNode node = group.othersThan(leader).get(i % 2);
            group.after(group.between(0, 3), () -> {
                group.network().reconnect(node.id(), leader.id());
                group.network().reportUnreachable(node.id(), leader.id());
            });
        }
        group.after(8, () -> {
            group.require(term() == before, "StableLeader", "the reports of a minority have caused an election");
            requireNoFailedCommand();
        });
    }

    private static void touchReserve(SimNode node) {
        node.fillDisk(LogOptions.DEFAULT.reserveBytes() - 1);
    }

    /** Makes all followers but one unfit to lead, and returns that one. */
    private SimNode leaveOneFit() {
        List<SimNode> followers = group.othersThan(group.leader());
        SimNode fit = group.chance().pick(followers);
        followers.stream().filter(node -> node != fit).forEach(LeaderFailures::touchReserve);
        return fit;
    }

    void fillDisks() {
        long before = term();
        SimNode fit = leaveOneFit();
        group.after(2, () -> touchReserve(group.leader()));
        group.after(
                6,
                () -> group.require(
                        fit.leads() && term() == before + 1,
                        "StableLeader",
                        "the leadership has not gone directly to node " + fit.id()));
    }

    /** Requires that a leader without any space reports it, resigns, and later catches up in the same process. */
    void fillDiskCompletely() {
        SimNode full = group.leader();
        SimProcess process = full.process();
        full.fillDisk(0);
        group.after(6, () -> {
            group.require(
                    !full.leads()
                            && CalmGroup.reports(
                                    full, status -> status.disk().space().isFull()),
                    "WaitsForSpace",
                    "node " + full.id() + " has a full disk, but reports " + full.status());
            long missed = requireNonNull(group.leader().status()).appliedIndex();
            full.freeSpace();
            group.await(
                    "node " + full.id() + " continues without a restart",
                    () -> Objects.equals(process, full.process())
                            && CalmGroup.reports(
                                    full,
                                    status -> status.appliedIndex() > missed
                                            && !status.disk().space().isFull()));
        });
    }

    /** Gives the leader the highest priority, and then lets it run only in short bursts. */
    void limp(boolean all) {
        SimNode leader = group.leader();
        MembershipStep preferred = new MembershipStep.Describe(leader.id(), new MemberInfo("", 1, 0));
        group.change(preferred, members -> members.infoOf(leader.id()).priority() == 1, () -> {
            long before = term();
            if (!all) {
                leaveOneFit();
            }
            long lengthNanos = 5_000 * CalmGroup.MILLI + group.nanos(3);
            long periodNanos = group.chance().between(120, 240) * CalmGroup.MILLI;
            for (SimNode node : all ? group.nodes() : List.of(leader)) {
                for (long atNanos = 1; atNanos < lengthNanos; atNanos += periodNanos) {
                    group.afterNanos(atNanos, node::pause);
                    group.afterNanos(atNanos + periodNanos - 15 * CalmGroup.MILLI, node::resume);
                }
            }
            group.afterNanos(lengthNanos + group.nanos(6), () -> {
                long elections = term() - before;
                group.require(
                        elections == (all ? 0 : 1), "StableLeader", "the group has had " + elections + " elections");
                requireNoFailedCommand();
            });
        });
    }
}
