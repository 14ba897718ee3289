package io.jangada.core;

import io.jangada.core.DiskDamage.Copies;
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
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import io.jangada.core.step.Event;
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
final class DamageRun extends RandomRun {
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
        super(random, faults(random, changesMembers));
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

    @Override
    void step() {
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

    @Override
    boolean mayCompact() {
        return !damage.needsEveryLog();
    }

    @Override
    void changeLinks() {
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
}
