package io.jangada.core;

import io.jangada.core.config.Limits;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.harness.CoreGroup;
import io.jangada.core.harness.CoreNode;
import io.jangada.core.message.Message;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import java.util.SplittableRandom;

/**
 * A group under random faults: a network that loses, duplicates and reorders messages, slow disks and power failures.
 *
 * <p>A seed fixes the run as long as the order of the random draws stays the same. Tests name seeds that once found a
 * bug, so do not change that order.
 */
abstract class RandomRun {
    /** So small that windows fill up and leaders must read entries from the disk. */
    private static final Limits TIGHT = new Limits(64, 100, 3, 200, 400, 150, 20);

    /**
     * The faults of a run.
     *
     * @param size the number of initial voters
     * @param snapshotOneIn a disk takes a snapshot in one of so many steps; 0 for never
     * @param longestStepMillis the clock moves by less than this in one step
     * @param slowRepairs whether entries for a damaged log take longer than an election
     */
    record Faults(int size, int snapshotOneIn, int longestStepMillis, boolean slowRepairs) {}

    final SplittableRandom random;
    final CoreGroup group;
    private final Faults faults;
    /** A node that is disconnected for a while, so that it falls behind; none if all are connected. */
    NodeId cutOff = NodeId.NONE;

    RandomRun(SplittableRandom random, Faults faults) {
        this.random = random;
        this.faults = faults;
        this.group = new CoreGroup(
                faults.size(), TIGHT, new SnapshotLimits(random.nextInt(4), 64, random.nextInt(2_000, 200_000)));
    }

    /** Starts two more nodes, which an operator can add. */
    final void startSpares() {
        group.join(group.nodes().size() + 1);
        group.join(group.nodes().size() + 1);
    }

    final CoreNode anyNode() {
        return group.node(random.nextInt(1, group.nodes().size() + 1));
    }

    /** Chooses one event and lets it happen. */
    abstract void step();

    /** Checks more than the safety properties, which are checked anyway. */
    void check() {}

    final void run(int steps) {
        for (int step = 0; step < steps; step++) {
            step();
            if (step % 50 == 0) {
                group.checkLogs();
                check();
            }
        }
    }

    /** Delivers, loses or duplicates a message, mostly one of the oldest. */
    final void network() {
        int position = Math.min(group.network().size() - 1, random.nextInt(4) == 0 ? random.nextInt(30) : 0);
        Message next = group.network().get(position);
        int fate = next.from().equals(cutOff) || next.to().equals(cutOff) ? 0 : random.nextInt(20);
        if (faults.slowRepairs() && next instanceof RepairResponse && random.nextInt(8) > 0) {
            group.network().add(group.network().remove(position));
        } else if (fate == 0) {
            group.network().remove(position);
        } else {
            if (fate == 1) {
                group.network().add(next);
            }
            group.deliver(position);
        }
    }

    /** Returns whether the logs may be compacted now. */
    boolean mayCompact() {
        return true;
    }

    final void disk(CoreNode node) {
        if (node.isDown()) {
            return;
        }
        if (faults.snapshotOneIn() > 0 && random.nextInt(faults.snapshotOneIn()) == 0 && mayCompact()) {
            group.takeSnapshot(node);
        } else if (node.hasTransfers() && random.nextBoolean()) {
            group.transfer(node);
        } else if (node.waitingLoads() > 0) {
            group.load(node);
        } else if (node.hasUnsynced()) {
            group.sync(node, random.nextInt(1, 4));
        }
    }

    /** Disconnects a node, or connects it again. */
    void changeLinks() {}

    final void time() {
        group.moveClock(random.nextInt(faults.longestStepMillis()) * CoreGroup.MILLISECOND);
        changeLinks();
        CoreNode node = anyNode();
        if (!node.isDown() && node.raft().nextDeadline() - group.now() <= 0) {
            group.tick(node);
        }
    }

    /**
     * Ends the faults. The group must then elect a leader, commit a command and give all members the same log and
     * state.
     */
    final void recover(int millis) {
        for (CoreNode node : group.nodes()) {
            if (node.isDown()) {
                group.restart(node, random.nextLong());
            }
        }
        group.pass(millis);
        CoreNode leader = group.nodes().stream()
                .filter(node -> node.status().leads())
                .findFirst()
                .orElseThrow(() -> new AssertionError("no leader: " + describe()));
        int before = group.committed().size();
        group.propose(leader);
        group.pass(300);
        require(group.committed().size() == before + 1, "the new command is not committed");
        Membership membership = leader.status().currentMembership();
        require(!membership.isJoint() && membership.promotions().isEmpty(), "a membership change is not finished");
        for (NodeId member : membership.members()) {
            CoreNode node = group.node(member.value());
            require(node.log().lastIndex() == leader.log().lastIndex(), "node " + member + " has another log");
            require(node.appliedIndex() == leader.log().lastIndex(), "node " + member + " has not applied everything");
        }
        group.checkLogs();
    }

    final void require(boolean condition, String problem) {
        if (!condition) {
            throw new AssertionError(problem + ": " + describe());
        }
    }

    private String describe() {
        StringBuilder text = new StringBuilder();
        for (CoreNode node : group.nodes()) {
            text.append("\n  ").append(node.status());
        }
        return text.toString();
    }
}
