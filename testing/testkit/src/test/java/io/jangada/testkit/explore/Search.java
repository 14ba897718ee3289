package io.jangada.testkit.explore;

import io.jangada.core.harness.CoreNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Visits all states of a world, breadth first, so that the first violation has the fewest steps. Not thread-safe. */
final class Search {
    private final World world;
    private final CheckerSteps checkers;
    private final NodeSteps nodes;
    private final Successors successors;
    private final ProgressCheck progress;
    private final GroupState first;
    private final @Nullable Finding findingInSetup;

    /** The numbers of the states are also the queue of the search. */
    private final SeenStates seen = new SeenStates();

    private final IntColumn parents = new IntColumn();
    private @Nullable Counterexample counterexample;

    Search(World world) {
        this.world = world;
        CheckedRun run = new CheckedRun(world);
        findingInSetup = run.finding();
        if (findingInSetup == null
                && world.hasLeases()
                && run.group().nodes().stream().map(CoreNode::now).distinct().count() > 1) {
            throw new IllegalArgumentException(
                    "the clocks of " + world + " differ; with leases, move only all of them");
        }
        int size = run.group().nodes().size();
        // Checkers that have failed contain an exception, which is no state.
        checkers =
                new CheckerSteps(findingInSetup == null ? run.checkers() : new Checkers(run.firstMembership(), false));
        nodes = new NodeSteps(world, run, checkers);
        successors = new Successors(world, size, nodes, checkers);
        progress = new ProgressCheck(world, size, nodes, checkers, run.commands());
        first = new GroupState(size);
        for (int node = 0; node < size; node++) {
            first.nodes[node] = nodes.numberOf(run.group().node(node + 1));
        }
        run.group().network().forEach(message -> first.network.set(nodes.delivery(message)));
    }

    /** Searches until it has visited all states, or finds a violation. Returns that violation, or null. */
    @Nullable
    Counterexample run() {
        if (findingInSetup != null) {
            return new Counterexample(world, findingInSetup, List.of(), 0);
        }
        visit(successors.withReplies(first), -1);
        GroupState state = new GroupState(first.nodes.length);
        for (int number = 0; number < seen.size() && counterexample == null; number++) {
            seen.load(number, state);
            int parent = number;
            successors.anyMatch(state, next -> visit(next, parent));
        }
        return counterexample;
    }

    /** Returns whether this state breaks a rule. */
    private boolean visit(GroupState state, int parent) {
        Finding finding = state.finding;
        List<String> ending = List.of();
        if (finding == null && seen.numberOf(state) == parents.size()) {
            parents.add(parent);
            ProgressCheck.Failure failure = progress.check(state);
            if (failure != null) {
                finding = failure.finding();
                ending = failure.commands();
            }
        }
        if (finding == null) {
            return false;
        }
        List<GroupState.Move> last = List.copyOf(state.moves);
        boolean lastBreaksRule = state.finding != null;
        List<GroupState.Move> moves = movesTo(parent);
        moves.addAll(last);
        List<String> commands = commandsOf(moves, lastBreaksRule);
        commands.addAll(ending);
        counterexample = new Counterexample(world, finding, commands, depthOf(parent) + 1);
        return true;
    }

    private int depthOf(int state) {
        int depth = -1;
        for (int at = state; at >= 0; at = parents.get(at)) {
            depth++;
        }
        return depth;
    }

    /** Finds the moves again, because the search stores only the parent of a state. */
    private List<GroupState.Move> movesTo(int target) {
        Deque<Integer> path = new ArrayDeque<>();
        for (int at = target; at >= 0; at = parents.get(at)) {
            path.push(at);
        }
        List<GroupState.Move> moves = new ArrayList<>();
        GroupState state = new GroupState(first.nodes.length);
        for (int child : path) {
            if (parents.get(child) < 0) {
                moves.addAll(successors.withReplies(first).moves);
            } else {
                seen.load(parents.get(child), state);
                successors.anyMatch(state, next -> seen.numberOf(next) == child && moves.addAll(next.moves));
            }
        }
        return moves;
    }

    /** Returns the commands of these moves, without the replies that no later move receives. */
    private List<String> commandsOf(List<GroupState.Move> moves, boolean keepLast) {
        BitSet needed = new BitSet();
        List<String> commands = new ArrayList<>();
        for (int i = moves.size() - 1; i >= 0; i--) {
            GroupState.Move move = moves.get(i);
            boolean keep = !move.reply() || (keepLast && i == moves.size() - 1);
            for (int sent = 0; !keep && sent < nodes.sentCount(move.step()); sent++) {
                keep = needed.get(nodes.sent(move.step(), sent));
            }
            if (keep) {
                needed.set(move.input());
                commands.addAll(0, nodes.commandsOf(move.input(), move.step()));
            }
        }
        return commands;
    }

    /** Returns whether the scenario that leads to a state gives a real group the same nodes as the search. */
    boolean replays(int number) {
        CheckedRun run = new CheckedRun(world);
        run.run(commandsOf(movesTo(number), false));
        GroupState state = new GroupState(first.nodes.length);
        seen.load(number, state);
        for (CoreNode node : run.group().nodes()) {
            if (nodes.numberOf(node) != state.nodes[(int) node.id().value() - 1]) {
                return false;
            }
        }
        return run.finding() == null;
    }

    /** Returns the number of distinct states of the group. */
    int states() {
        return seen.size();
    }

    String statistics() {
        return String.format(
                Locale.ROOT,
                "%,d states, depth %d; nodes: %,d states, %,d runs; checkers: %,d states, %,d runs; %,d majorities",
                states(),
                depthOf(states() - 1),
                nodes.states(),
                nodes.runs(),
                checkers.states(),
                checkers.runs(),
                progress.runs());
    }
}
