package io.jangada.testkit.sim.driver;

import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.Message;
import io.jangada.testkit.sim.Fault;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.node.SimApplication;
import io.jangada.testkit.sim.node.SimNetwork;
import io.jangada.testkit.sim.node.SimNode;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** Injects {@link Fault#SLOW_LINK} and {@link Fault#ABSENCE}, each with the requests that it endangers. */
public final class LinkFaults {
    private final SimWorld world;
    private final SimNetwork network;
    private final List<SimNode> nodes;
    private final SimApplication application;
    private final SimOperator operator;
    private final SimRandom chance;
    private final long timeoutNanos;

    public LinkFaults(
            SimWorld world, SimNetwork network, List<SimNode> nodes, SimApplication application, SimOperator operator) {
        this.world = world;
        this.network = network;
        this.nodes = nodes;
        this.application = application;
        this.operator = operator;
        this.chance = world.chance().fork("link faults");
        this.timeoutNanos = world.plan().timing().electionTimeoutMaxNanos();
    }

    public void start() {
        repeat(Fault.SLOW_LINK, this::slowDown);
        repeat(Fault.ABSENCE, node -> {
            if (node.leads()) {
                depose(node);
            } else {
                separate(node);
            }
        });
    }

    private void repeat(Fault fault, Consumer<SimNode> strike) {
        if (world.plan().has(fault)) {
            after(chance.between(4 * timeoutNanos, 6 * timeoutNanos), () -> {
                List<SimNode> members = nodes.stream()
                        .filter(node -> node.isUp()
                                && world.checks().currentMembership().isMember(node.id()))
                        .toList();
                List<SimNode> leaders = members.stream().filter(SimNode::leads).toList();
                if (members.size() > 1 && !leaders.isEmpty()) {
                    SimNode node = chance.pick(chance.chance(0.4) ? leaders : members);
                    world.stats().fault(fault);
                    world.trace().on(node.id(), 10, fault::name);
                    strike.accept(node);
                }
                repeat(fault, strike);
            });
        }
    }

    private void after(long nanos, Runnable step) {
        if (world.scheduler().now() + nanos < world.plan().chaosNanos()) {
            world.scheduler().after(nanos, step);
        }
    }

    private void slowDown(SimNode proposer) {
        network.slowLinks().slowDown(timeoutNanos / chance.between(3_000, 12_000), 3 * timeoutNanos);
        application.proposeLarge(proposer);
    }

    /** Isolates a leader right after its decisions, until it has a successor. */
    private void depose(SimNode leader) {
        application.barrier(leader);
        after(timeoutNanos / 4, () -> {
            loseFor(
                    3 * timeoutNanos / 2,
                    message ->
                            message.from().equals(leader.id()) || message.to().equals(leader.id()));
            after(timeoutNanos / 2, () -> application.pipeline(leader));
            application.proposeSome(leader);
            application.pipeline(leader);
        });
    }

    private void loseFor(long nanos, Predicate<Message> rule) {
        long untilNanos = Math.min(world.plan().chaosNanos(), world.scheduler().now() + nanos);
        network.lose(message -> world.scheduler().now() < untilNanos && rule.test(message));
    }

    private void separate(SimNode node) {
        boolean getsAnswers = chance.chance(0.7);
        loseFor(
                4 * timeoutNanos,
                message -> message.to().equals(node.id())
                        && !(getsAnswers && (message instanceof ChangeResponse || message instanceof ForwardResponse)));
        application.pipeline(node);
        operator.changeAddress(node);
        after(timeoutNanos / 2, () -> nodes.stream().filter(SimNode::leads).forEach(operator::stepDown));
        after(7 * timeoutNanos / 2, () -> nodes.forEach(operator::snapshot));
    }
}
