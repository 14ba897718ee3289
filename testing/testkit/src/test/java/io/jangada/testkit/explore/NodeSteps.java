package io.jangada.testkit.explore;

import io.jangada.core.RaftStatus;
import io.jangada.core.harness.CoreGroup;
import io.jangada.core.harness.CoreNode;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.Message;
import io.jangada.core.scenario.Commands;
import io.jangada.core.scenario.ImpossibleCommand;
import io.jangada.core.scenario.Text;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The steps of single nodes, as a function of numbers. The core runs once for each pair of a state and an input,
 * however many states of the group contain that pair.
 */
final class NodeSteps {
    /** The step is outside the bounds, or has no effect. */
    static final int NONE = -1;

    private static final int MAX_WORKS = 100;

    /** A message or a script for the node with this position, from 0. */
    private record Input(int node, @Nullable Message message, List<String> commands) {}

    private final World world;
    private final Commands commands;
    private final CoreGroup group;
    private final FactRecorder recorder;
    private final CheckerSteps checkers;

    private final StateCodec nodes = new StateCodec();
    /** The state of each node in {@link #group}; {@link #NONE} if it is unknown. */
    private final int[] loaded;

    private final List<Input> inputs = new ArrayList<>();
    private final StateCodec messages = new StateCodec();
    private final IntColumn inputOfMessage = new IntColumn();

    private final StepCache cache = new StepCache();
    /** For each step: the next state, the facts, the rounds of disk work, the number of messages, the messages. */
    private final IntColumn steps = new IntColumn();

    private final List<Finding> findings = new ArrayList<>();
    private final IntColumn findingWorks = new IntColumn();

    /** Uses the group of this run for all steps. */
    NodeSteps(World world, CheckedRun run, CheckerSteps checkers) {
        this.world = world;
        this.commands = run.commands();
        this.group = run.group();
        this.recorder = run.recorder();
        this.checkers = checkers;
        this.loaded = new int[group.nodes().size()];
        for (int node = 0; node < loaded.length; node++) {
            loaded[node] = nodes.numberOf(group.node(node + 1));
        }
    }

    int numberOf(CoreNode node) {
        return nodes.numberOf(node);
    }

    CoreNode copy(int state) {
        return nodes.copy(state, CoreNode.class);
    }

    /** Makes copies of the nodes in this mask the only nodes of the group, with an empty network. */
    List<CoreNode> loadOnly(GroupState state, int mask) {
        group.nodes().clear();
        group.network().clear();
        group.delivered().clear();
        recorder.reset(true);
        for (int node = 0; node < loaded.length; node++) {
            loaded[node] = NONE;
            if ((mask >>> node & 1) != 0) {
                group.put(copy(state.nodes[node]));
            }
        }
        return List.copyOf(group.nodes());
    }

    /** Returns the number of a new input, which runs these commands. */
    int script(int node, List<String> lines) {
        inputs.add(new Input(node, null, lines));
        return inputs.size() - 1;
    }

    /** Returns the number of the input that delivers this message. */
    int delivery(Message message) {
        int number = messages.numberOf(message);
        if (number == inputOfMessage.size()) {
            inputOfMessage.add(inputs.size());
            inputs.add(new Input((int) message.to().value() - 1, message, List.of()));
        }
        return inputOfMessage.get(number);
    }

    int nodeOf(int input) {
        return inputs.get(input).node();
    }

    /** Returns the step of a state with an input: its number, {@link #NONE}, or less if it breaks a rule. */
    int step(int state, int input) {
        int step = cache.get(state, input);
        if (step == StepCache.UNKNOWN) {
            step = run(state, inputs.get(input));
            cache.put(state, input, step);
        }
        return step;
    }

    Finding findingOf(int step) {
        return findings.get(NONE - 1 - step);
    }

    int stateAfter(int step) {
        return steps.get(step);
    }

    int factsOf(int step) {
        return steps.get(step + 1);
    }

    int sentCount(int step) {
        return steps.get(step + 3);
    }

    /** Returns the input that delivers a message of this step. */
    int sent(int step, int position) {
        return steps.get(step + 4 + position);
    }

    /** Returns the commands that take this step in a scenario. */
    List<String> commandsOf(int number, int step) {
        Input input = inputs.get(number);
        List<String> lines = new ArrayList<>(input.commands());
        if (input.message() != null) {
            lines.add("receive " + Text.message(input.message()));
        }
        int works = step < 0 ? findingWorks.get(NONE - 1 - step) : steps.get(step + 2);
        for (int i = 0; i < works; i++) {
            lines.add("work " + (input.node() + 1));
        }
        return lines;
    }

    private int run(int state, Input input) {
        int position = input.node();
        if (loaded[position] != state) {
            group.put(copy(state));
        }
        loaded[position] = NONE;
        CoreNode node = group.node(position + 1);
        group.network().clear();
        group.delivered().clear();
        recorder.reset(false);
        int works = 0;
        try {
            if (input.message() != null) {
                group.deliver(input.message());
            }
            input.commands().forEach(commands::run);
            // A request that is refused at once changes nothing but the number of the next request.
            if (recorder.hasRefused() && !input.commands().isEmpty() && isRequest(input)) {
                return NONE;
            }
            while (!world.hasSlowDisk(position + 1) && node.diskJobs() > 0) {
                if (++works > MAX_WORKS) {
                    throw new AssertionError("the disk of node " + node.id() + " never comes to rest");
                }
                group.work(node);
            }
        } catch (ImpossibleCommand e) {
            return NONE;
        } catch (RuntimeException | AssertionError e) {
            findings.add(Finding.of(e));
            findingWorks.add(works);
            return NONE - findings.size();
        }
        return isWithinBounds(node) ? record(state, node, works) : NONE;
    }

    private static boolean isRequest(Input input) {
        return input.commands().get(0).matches("(propose|read|lease-read|change) .*");
    }

    private boolean isWithinBounds(CoreNode node) {
        RaftStatus status = node.status();
        for (Message message : group.network()) {
            if (message instanceof HeartbeatRequest heartbeat && heartbeat.round() > world.maxRounds()) {
                return false;
            }
        }
        return status.term() <= world.maxTerm() && node.diskJobs() <= World.MAX_DISK_JOBS;
    }

    private int record(int state, CoreNode node, int works) {
        int next = nodes.numberOf(node);
        loaded[(int) node.id().value() - 1] = next;
        List<Checkers.Fact> facts = recorder.take();
        if (next == state && group.network().isEmpty() && facts.stream().noneMatch(Checkers::isResult)) {
            return NONE;
        }
        int step = steps.size();
        steps.add(next);
        steps.add(checkers.numberOf(facts));
        steps.add(works);
        steps.add(group.network().size());
        group.network().forEach(message -> steps.add(delivery(message)));
        return step;
    }

    int states() {
        return nodes.size();
    }

    /** Returns how often a core has run. */
    int runs() {
        return cache.size();
    }
}
