package io.jangada.testkit.explore;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Predicate;

/**
 * Generates the states that follow a state of a group.
 *
 * <p>The network keeps every message. A message that is never delivered is lost, and one that is delivered again is a
 * duplicate, so these faults need no steps. More messages only allow more schedules. Therefore the replies that change
 * no node are added at once, and the search has no states without them.
 */
final class Successors {
    private static final int FREE = -1;

    /** Inputs that form one step of the group, and the position of their allowance, or {@link #FREE}. */
    private record Choice(List<Integer> inputs, int allowance, int times) {}

    private final NodeSteps nodes;
    private final CheckerSteps checkers;
    private final List<Choice> choices = new ArrayList<>();
    private final GroupState next;
    /** The messages whose replies may be missing in {@link #next}. */
    private final BitSet unanswered = new BitSet();

    Successors(World world, int size, NodeSteps nodes, CheckerSteps checkers) {
        this.nodes = nodes;
        this.checkers = checkers;
        this.next = new GroupState(size);
        for (int i = 0; i < world.allowances().size(); i++) {
            World.Allowance allowance = world.allowances().get(i);
            for (String script : allowance.scripts()) {
                addChoices(script, i, allowance.times());
            }
        }
        for (int node = 1; node <= size; node++) {
            if (world.hasSlowDisk(node)) {
                addChoices("sync " + node + " 1", FREE, 0);
                addChoices("io " + node, FREE, 0);
            }
        }
        if (world.hasLeases()) {
            addChoices("tick *", FREE, 0);
        }
    }

    private void addChoices(String script, int allowance, int times) {
        String target = script.split("[ ;]")[1];
        List<Integer> all = new ArrayList<>();
        for (int node = 1; node <= next.nodes.length; node++) {
            if (target.equals("*") || target.equals("all") || target.equals(String.valueOf(node))) {
                String own = script.replaceAll("\\*|\\ball\\b", String.valueOf(node));
                all.add(nodes.script(node - 1, Arrays.asList(own.split("; "))));
            }
        }
        if (target.equals("all")) {
            choices.add(new Choice(all, allowance, times));
        } else {
            all.forEach(input -> choices.add(new Choice(List.of(input), allowance, times)));
        }
    }

    /** Returns the state with all replies that this one lacks. It is valid until the next call. */
    GroupState withReplies(GroupState state) {
        begin(state);
        unanswered.or(state.network);
        addReplies();
        return next;
    }

    /**
     * Passes each successor to the visitor, until that returns true. The successor is valid only during that call.
     *
     * @return whether the visitor has returned true
     */
    boolean anyMatch(GroupState state, Predicate<GroupState> visitor) {
        for (int input = state.network.nextSetBit(0); input >= 0; input = state.network.nextSetBit(input + 1)) {
            int before = state.nodes[nodes.nodeOf(input)];
            int step = nodes.step(before, input);
            if (step != NodeSteps.NONE && !isReply(before, step)) {
                begin(state);
                take(input, step, false);
                addReplies();
                if (visitor.test(next)) {
                    return true;
                }
            }
        }
        for (Choice choice : choices) {
            if (choose(state, choice) && visitor.test(next)) {
                return true;
            }
        }
        return false;
    }

    private boolean isReply(int before, int step) {
        return step >= 0 && nodes.stateAfter(step) == before && !checkers.hasResult(nodes.factsOf(step));
    }

    private boolean choose(GroupState state, Choice choice) {
        int shift = 4 * choice.allowance();
        if (choice.allowance() != FREE && (state.used >>> shift & 0xf) == choice.times()) {
            return false;
        }
        for (int input : choice.inputs()) {
            if (nodes.step(state.nodes[nodes.nodeOf(input)], input) == NodeSteps.NONE) {
                return false;
            }
        }
        begin(state);
        next.used += choice.allowance() == FREE ? 0 : 1L << shift;
        for (int input : choice.inputs()) {
            if (next.finding == null) {
                take(input, nodes.step(state.nodes[nodes.nodeOf(input)], input), false);
            }
        }
        addReplies();
        return true;
    }

    private void begin(GroupState state) {
        next.copyFrom(state);
        unanswered.clear();
    }

    private void take(int input, int step, boolean reply) {
        next.moves.add(new GroupState.Move(input, step, reply));
        if (step < 0) {
            next.finding = nodes.findingOf(step);
            return;
        }
        next.checkers = checkers.step(next.checkers, nodes.factsOf(step));
        if (next.checkers < 0) {
            next.finding = checkers.findingOf(next.checkers);
            return;
        }
        int node = nodes.nodeOf(input);
        if (next.nodes[node] != nodes.stateAfter(step)) {
            next.nodes[node] = nodes.stateAfter(step);
            for (int each = next.network.nextSetBit(0); each >= 0; each = next.network.nextSetBit(each + 1)) {
                if (nodes.nodeOf(each) == node) {
                    unanswered.set(each);
                }
            }
        }
        for (int i = 0; i < nodes.sentCount(step); i++) {
            int message = nodes.sent(step, i);
            if (!next.network.get(message)) {
                next.network.set(message);
                next.networkNumber = GroupState.CHANGED;
                unanswered.set(message);
            }
        }
    }

    private void addReplies() {
        for (int input = unanswered.nextSetBit(0);
                input >= 0 && next.finding == null;
                input = unanswered.nextSetBit(0)) {
            unanswered.clear(input);
            int before = next.nodes[nodes.nodeOf(input)];
            int step = nodes.step(before, input);
            if (isReply(before, step) && sendsNews(step)) {
                take(input, step, true);
            }
        }
    }

    private boolean sendsNews(int step) {
        for (int i = 0; i < nodes.sentCount(step); i++) {
            if (!next.network.get(nodes.sent(step, i))) {
                return true;
            }
        }
        return false;
    }
}
