package io.jangada.testkit.sim;

import static io.jangada.testkit.sim.CalmGroup.DELIVERY_NANOS;
import static io.jangada.testkit.sim.CalmGroup.MILLI;

import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.sim.node.SimNetwork;
import io.jangada.testkit.sim.node.SimNode;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The scripts of the {@link LastingFailure}s that disturb elections and leadership transfers. */
final class ElectionFailures {
    private final CalmGroup group;
    private final SimRandom chance;

    ElectionFailures(CalmGroup group) {
        this.group = group;
        this.chance = group.chance();
    }

    void returnWithHigherTerm() {
        SimNode node = group.follower();
        group.clients().stop();
        group.after(0.5, () -> group.nodes().forEach(other -> group.network().cut(node.id(), other.id())));
        transfer(node, group.nanos(0.5), 1);
        group.after(2, group.network()::heal);
    }

    void transferToStoppedNode() {
        group.follower().crash(true);
        transfer(group.follower(), 0, 1);
    }

    private void transfer(SimNode target, long delayNanos, double timeout) {
        group.call(group.leader(), delayNanos, node -> node.transferLeadership(target.id(), group.duration(timeout)));
    }

    /** The winner needs all remaining votes, so the pre-vote must leave a single candidate. */
    void expireTimersTogether() {
        SimWorld world = group.world();
        long term = world.checks().latestLedTerm();
        SimNode leader = group.leader();
        leader.crash(true);
        chance.pick(group.othersThan(leader)).crash(true);
        double pause = group.between(1, 1.3);
        for (SimNode node : group.nodes()) {
            group.afterNanos(DELIVERY_NANOS, node::pause);
            group.afterNanos(DELIVERY_NANOS + group.nanos(pause) + chance.between(0, MILLI / 5), node::resume);
        }
        group.await("a node leads", () -> world.checks().latestLedTerm() > term, () -> {
            boolean first = world.checks().latestLedTerm() == term + 1;
            group.require(first, "StableLeader", "the votes of term " + (term + 1) + " were split");
        });
    }

    /** The request of a failed transfer arrives late, when its receiver lacks entries. */
    void deposeByOutdatedCandidate() {
        SimNetwork network = group.network();
        SimNode target = chance.pick(group.othersThan(group.leader()));
        List<Message> held = new ArrayList<>();
        network.lose(message -> {
            if (message instanceof TimeoutNow) {
                held.add(message);
                return true;
            }
            return !held.isEmpty()
                    && message instanceof AppendRequest
                    && message.to().equals(target.id());
        });
        transfer(target, 0, 0.25);
        group.after(group.between(0.8, 1.2), () -> {
            repeatRequestsOf(target);
            held.forEach(network::deliverCopy);
        });
    }

    /** Delivers the first request of this candidate again whenever its receiver asks for a pre-vote. */
    private void repeatRequestsOf(SimNode candidate) {
        Map<NodeId, Message> requests = new HashMap<>();
        group.network().lose(message -> {
            if (message instanceof VoteRequest && message.from().equals(candidate.id())) {
                requests.putIfAbsent(message.to(), message);
            }
            Message copy = requests.get(message.from());
            if (message instanceof PreVoteRequest && copy != null) {
                group.world().scheduler().after(0, () -> group.network().deliverCopy(copy));
            }
            return false;
        });
    }

    void linkThroughNeverLeads() {
        SimNode hub = chance.pick(group.founders());
        MembershipStep step = new MembershipStep.Describe(hub.id(), new MemberInfo("", MemberInfo.NEVER_LEADS, 0));
        group.change(
                step,
                membership -> membership.infoOf(hub.id()).priority() == MemberInfo.NEVER_LEADS,
                () -> group.after(group.between(0, 1), () -> cutAllExcept(hub)));
    }

    private void cutAllExcept(SimNode hub) {
        for (SimNode from : group.othersThan(hub)) {
            group.othersThan(hub).forEach(to -> group.network().cut(from.id(), to.id()));
        }
        long cutNanos = group.world().scheduler().now();
        group.await(
                "node " + hub.id() + " leads and serves",
                () -> hub.leads() && group.clients().isServed(hub, cutNanos + DELIVERY_NANOS),
                this::requireRareTransfers);
    }

    /** The other voters have a higher priority, so the leader may try one further transfer. That takes two terms. */
    private void requireRareTransfers() {
        long term = group.world().checks().latestLedTerm();
        group.after(12, () -> {
            boolean rare = group.world().checks().latestLedTerm() <= term + 2;
            group.require(rare, "StableLeader", "transfers that fail continue after term " + term);
        });
    }
}
