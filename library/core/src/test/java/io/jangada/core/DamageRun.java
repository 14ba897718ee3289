package io.jangada.core;

import io.jangada.core.DiskDamage.Copies;
import io.jangada.core.config.Limits;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.event.Event;
import io.jangada.core.harness.CoreGroup;
import io.jangada.core.harness.CoreNode;
import io.jangada.core.harness.PlantedFault;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;

/**
 * A group whose disks are damaged while nodes are down: entries in the middle of a log, parts of the latest write,
 * unfinished writes, snapshots.
 *
 * <p>{@link Copies} states which copies survive on other nodes. Only with {@link Copies#WITH_NEIGHBOURS} must the group
 * serve again when the faults end. With the others, the membership changes as well.
 */
final class DamageRun {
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
    private record Faults(int size, int snapshotOneIn, int longestStepMillis, boolean slowRepairs) {}

    private final SplittableRandom random;
    final CoreGroup group;
    private final Faults faults;
    /** A node that is disconnected for a while, so that it falls behind; none if all are connected. */
    private NodeId cutOff = NodeId.NONE;

    private final PlantedFault planted;
    private final boolean changesMembers;
    /** In one of so many power failures, all nodes fail together. */
    private final int allFailOneIn;

    final DiskDamage damage;

    long tornWrites;

    long lostAcknowledgements;
    long repairs;

    DamageRun(long seed, PlantedFault planted, Copies copies) {
        this(new SplittableRandom(seed), planted, copies);
    }

    private DamageRun(SplittableRandom random, PlantedFault planted, Copies copies) {
        this(random, planted, copies, changesMembers(random, copies));
    }

    private DamageRun(SplittableRandom random, PlantedFault planted, Copies copies, boolean changesMembers) {
        this.random = random;
        this.faults = faults(random, changesMembers);
        this.group = new CoreGroup(
                faults.size(), TIGHT, new SnapshotLimits(random.nextInt(4), 64, random.nextInt(2_000, 200_000)));
        this.planted = planted;
        this.changesMembers = changesMembers;
        this.allFailOneIn = copies == Copies.SOMEWHERE ? 2 : 4;
        int keeping = random.nextInt(4);
        for (CoreNode node : group.nodes()) {
            // A node with a planted fault rejects a state that is ahead of its log at the start, which hides the fault.
            if (random.nextInt(3) < keeping && planted == PlantedFault.NONE) {
                node.keepState();
            }
            node.disk().plant(planted);
            node.log().plant(planted);
        }
        this.damage = new DiskDamage(group, random, copies);
        group.change(this::inTransit);
        if (changesMembers) {
            startSpares();
        }
    }

    private static boolean changesMembers(SplittableRandom random, Copies copies) {
        return copies != Copies.WITH_NEIGHBOURS && (copies == Copies.NONE || random.nextBoolean());
    }

    private static Faults faults(SplittableRandom random, boolean changesMembers) {
        boolean snapshots = random.nextInt(3) == 0;
        boolean slowRepairs = random.nextBoolean();
        // With long steps, elections follow each other.
        int longestStepMillis = List.of(20, 80, 200).get(random.nextInt(3));
        int size = random.nextInt(changesMembers ? 2 : 6) == 0 ? random.nextInt(1, 6) : 3;
        return new Faults(size, snapshots ? 12 : 0, longestStepMillis, slowRepairs);
    }

    private void step() {
        int event = random.nextInt(100);
        if (event < 55 && !group.network().isEmpty()) {
            network();
        } else if (event < 72) {
            disk(anyNode());
        } else if (event < 88) {
            time();
        } else if (event < 94) {
            CoreNode node = anyNode();
            for (int commands = random.nextInt(1, 4); commands > 0 && !node.isDown(); commands--) {
                group.propose(node);
            }
        } else if (event < 96 && changesMembers) {
            operator(anyNode());
        } else {
            power(anyNode());
        }
    }

    private void operator(CoreNode node) {
        if (node.isDown()) {
            return;
        }
        NodeId other = anyNode().id();
        switch (random.nextInt(6)) {
            case 0 -> group.step(node, new Event.Transfer(1, other, 500 * CoreGroup.MILLISECOND));
            case 1 -> group.change(node, new MembershipStep.AddLearner(other, MemberInfo.UNKNOWN));
            case 2, 3 -> group.change(node, new MembershipStep.AddVoter(other, MemberInfo.UNKNOWN));
            case 4 -> group.change(node, new MembershipStep.Promote(other));
            default -> group.change(node, new MembershipStep.Remove(other));
        }
    }

    /** Counts messages about damage, and breaks the rules about votes if that is the planted fault. */
    private Message inTransit(Message message) {
        if (message instanceof AppendResponse response && response.lost()) {
            lostAcknowledgements++;
        } else if (message instanceof RepairResponse response
                && !response.entries().isEmpty()) {
            repairs++;
        } else if (message instanceof PreVoteResponse m && m.granted()) {
            ownVote(m.to(), from -> new PreVoteResponse(from, m.to(), m.term(), m.currentTerm(), true));

        } else if (message instanceof VoteResponse m && m.granted()) {
            ownVote(m.to(), from -> new VoteResponse(from, m.to(), m.term(), true));
        }
        return message;
    }

    /**
     * Breaks the rule that a candidate does not count its own vote if it lacks entries that it has acknowledged. In a
     * group of three, this is as if the third node had granted its vote, so both others grant theirs.
     */
    private void ownVote(NodeId candidate, Function<NodeId, Message> grantOf) {
        CoreNode node = group.node(candidate.value());
        LogPosition certain = node.status().damage().promised().certain();
        if (planted == PlantedFault.COUNTS_OWN_VOTE
                && group.nodes().size() == 3
                && certain.isAfter(node.log().last())) {
            group.nodes().stream()
                    .filter(other -> !other.id().equals(candidate))
                    .forEach(other -> node.receive(grantOf.apply(other.id())));
        }
    }

    private void changeLinks() {
        if (random.nextInt(100) == 0) {
            cutOff = random.nextBoolean() ? anyNode().id() : NodeId.NONE;
        }
    }

    private void power(CoreNode node) {
        if (node.isDown()) {
            // The node stays down long enough for the others to elect a leader.
            if (random.nextInt(3) == 0) {
                group.restart(node, random.nextLong());
            }
        } else if (random.nextInt(6) == 0) {
            List<CoreNode> failing = random.nextInt(allFailOneIn) == 0 ? List.copyOf(group.nodes()) : List.of(node);
            for (CoreNode each : failing) {
                if (!each.isDown()) {
                    crash(each);
                }
            }
        }
    }

    private void crash(CoreNode node) {
        if (random.nextInt(3) == 0) {
            node.crashInWrite();
            tornWrites++;
        } else {
            node.crash(random.nextInt(3));
        }
        if (random.nextInt(3) > 0) {
            damage.strike(node);
        }
    }

    /** Ends the faults; all nodes must repair their logs. Returns false if too much is lost for that. */
    boolean repair() {
        if (!damage.isRepairable()) {
            return false;
        }
        recover(6_000);
        for (CoreNode node : group.nodes()) {
            require(node.status().damage().isNone(), "the log of node " + node.id() + " is still damaged");
            require(
                    node.disk().promised().equals(Promised.NOTHING),
                    "the disk of node " + node.id() + " still stores positions that it has acknowledged");
        }
        return true;
    }

    /** Starts two more nodes, which an operator can add. */
    private void startSpares() {
        group.join(group.nodes().size() + 1);
        group.join(group.nodes().size() + 1);
    }

    private CoreNode anyNode() {
        return group.node(random.nextInt(1, group.nodes().size() + 1));
    }

    void run(int steps) {
        for (int step = 0; step < steps; step++) {
            step();
            if (step % 50 == 0) {
                group.checkLogs();
            }
        }
    }

    /** Delivers, loses or duplicates a message, mostly one of the oldest. */
    private void network() {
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

    private void disk(CoreNode node) {
        if (node.isDown()) {
            return;
        }
        if (faults.snapshotOneIn() > 0 && random.nextInt(faults.snapshotOneIn()) == 0 && !damage.needsEveryLog()) {
            group.takeSnapshot(node);
        } else if (node.hasTransfers() && random.nextBoolean()) {
            group.transfer(node);
        } else if (node.waitingLoads() > 0) {
            group.load(node);
        } else if (node.hasUnsynced()) {
            group.sync(node, random.nextInt(1, 4));
        }
    }

    private void time() {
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
    private void recover(int millis) {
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

    private void require(boolean condition, String problem) {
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
