package io.jangada.testkit.explore;

import io.jangada.core.RaftStatus;
import io.jangada.core.harness.CoreNode;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.scenario.Commands;
import io.jangada.testkit.check.Majority;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that each majority of a state can elect a leader and commit a new command without the other nodes.
 *
 * <p>The check loses the messages in transit, and then runs the majority without faults. So its result depends only on
 * the states of those nodes, and it runs once for each such combination. A set of nodes is a mask of their positions.
 */
final class ProgressCheck {
    /** The beginning of the commands that the check proposes. */
    static final String COMMAND = "end";

    /** The time that a majority gets, in steps of the clock. The longest election timeout is three steps. */
    private static final int MAX_STEPS = 40;

    /** The facts about the state of a node that decide whether a set with it must make progress. */
    private record Summary(long membershipIndex, long majorities, LogPosition last, LogPosition certain) {
        boolean isDamaged() {
            return certain.isAfter(last);
        }
    }

    /** A failed check, and the commands that show it. */
    record Failure(Finding finding, List<String> commands) {}

    private final World world;
    private final int size;
    private final NodeSteps nodes;
    private final CheckerSteps checkers;
    private final Commands commands;
    private final List<Summary> summaries = new ArrayList<>();
    private final Map<Summary, Summary> distinctSummaries = new HashMap<>();
    private final Map<Membership, Long> majorities = new HashMap<>();
    private final Dictionary checked = new Dictionary();
    private final Varints key = new Varints();

    ProgressCheck(World world, int size, NodeSteps nodes, CheckerSteps checkers, Commands commands) {
        this.world = world;
        this.size = size;
        this.nodes = nodes;
        this.checkers = checkers;
        this.commands = commands;
    }

    /** Returns the first majority that makes no progress; null if all do. */
    @Nullable
    Failure check(GroupState state) {
        MembershipAt committed = checkers.membership(state.checkers);
        long ofCommitted = majoritiesOf(committed.membership());
        long larger = 0;
        for (int set = 1; set < 1 << size; set++) {
            // A larger set can do all that a part of it can: the messages of the other nodes may be late.
            if (has(ofCommitted & ~larger, set) && mustProgress(state, set, committed.index())) {
                for (int superset = set; superset < 1 << size; superset = (superset + 1) | set) {
                    larger |= 1L << superset;
                }
                Failure failure = isNew(state, set) ? run(state, set) : null;
                if (failure != null) {
                    return failure;
                }
            }
        }
        return null;
    }

    private static boolean has(long mask, int position) {
        return (mask >>> position & 1) != 0;
    }

    private boolean mustProgress(GroupState state, int set, long committedIndex) {
        for (int node = 0; node < size; node++) {
            if (has(set, node)) {
                Summary own = summaryOf(state.nodes[node]);
                if (own.membershipIndex() > committedIndex && !has(own.majorities(), set)) {
                    return false;
                }
                if (own.isDamaged() && !isRepairable(state, set, own.certain())) {
                    return false;
                }
            }
        }
        return true;
    }

    /** A damaged node votes only for a log that reaches the end of its own, so the set needs such a log. */
    private boolean isRepairable(GroupState state, int set, LogPosition certain) {
        for (int node = 0; node < size; node++) {
            Summary other = summaryOf(state.nodes[node]);
            if (has(set, node) && !other.isDamaged() && !certain.isAfter(other.last())) {
                return true;
            }
        }
        return world.isRepairable() && set == (1 << size) - 1;
    }

    private Summary summaryOf(int state) {
        while (summaries.size() <= state) {
            CoreNode node = nodes.copy(summaries.size());
            MembershipAt membership = node.status().membership();
            boolean lacksSnapshot = node.newestSnapshot() == null && node.log().baseIndex() > 0;
            Summary summary = new Summary(
                    membership.index(),
                    majoritiesOf(membership.membership()),
                    lacksSnapshot ? new LogPosition(0, 0) : node.log().last(),
                    certainOf(node, lacksSnapshot));
            summaries.add(distinctSummaries.computeIfAbsent(summary, same -> same));
        }
        return summaries.get(state);
    }

    /** Returns the last durable position that a node may lack, by its disk and not by the core under test. */
    private static LogPosition certainOf(CoreNode node, boolean lacksSnapshot) {
        LogPosition certain = node.log().promised().certain();
        if (lacksSnapshot && node.log().last().isAfter(certain)) {
            certain = node.log().last();
        }
        return node.keepsState() && node.appliedPosition().isAfter(certain) ? node.appliedPosition() : certain;
    }

    /** Returns a mask of the sets that are majorities of this membership. */
    private long majoritiesOf(Membership membership) {
        return majorities.computeIfAbsent(membership, unknown -> {
            long mask = 0;
            for (int set = 1; set < 1 << size; set++) {
                mask |= Majority.of(membership, idsOf(set)) ? 1L << set : 0;
            }
            return mask;
        });
    }

    private Set<NodeId> idsOf(int set) {
        Set<NodeId> ids = new HashSet<>();
        for (int node = 0; node < size; node++) {
            if (has(set, node)) {
                ids.add(NodeId.of(node + 1));
            }
        }
        return ids;
    }

    private boolean isNew(GroupState state, int set) {
        key.clear();
        for (int node = 0; node < size; node++) {
            if (has(set, node)) {
                key.write(state.nodes[node]);
            }
        }
        int known = checked.size();
        return checked.numberOf(key) == known;
    }

    private @Nullable Failure run(GroupState state, int set) {
        List<CoreNode> majority = nodes.loadOnly(state, set);
        List<String> lines = new ArrayList<>(List.of("drop"));
        for (int node = 0; node < size; node++) {
            if (!has(set, node)) {
                lines.add("crash " + (node + 1));
            }
        }
        try {
            run("settle", lines);
            for (int step = 0; step < MAX_STEPS; step++) {
                for (CoreNode node : majority) {
                    if (commits(node, lines)) {
                        return null;
                    }
                }
                run("clock 1s", lines);
                for (CoreNode node : majority) {
                    if (node.raft().nextDeadline() - node.now() <= 0) {
                        run("tick " + node.id(), lines);
                        run("settle", lines);
                    }
                }
            }
        } catch (RuntimeException | AssertionError e) {
            return new Failure(Finding.of(e), lines);
        }
        lines.add("status");
        String description = "the nodes " + idsOf(set) + " commit nothing in " + MAX_STEPS + " s without faults";
        return new Failure(new Finding(Finding.PROGRESS, description), lines);
    }

    /** Returns whether this node leads, commits a new command, and has left a joint membership. */
    private boolean commits(CoreNode node, List<String> lines) {
        if (!node.status().leads()) {
            return false;
        }
        if (world.hasRestores()) {
            run("restore " + node.id() + " release", lines);
        }
        RaftStatus before = node.status();
        run("propose " + node.id() + " " + COMMAND + lines.size(), lines);
        boolean appended = node.status().lastIndex() > before.lastIndex();
        run("settle", lines);
        RaftStatus after = node.status();
        return appended
                && after.term() == before.term()
                && after.commitIndex() > before.lastIndex()
                && !after.currentMembership().isJoint();
    }

    private void run(String command, List<String> lines) {
        lines.add(command);
        commands.run(command);
    }

    /** Returns how many majorities have run. */
    int runs() {
        return checked.size();
    }
}
