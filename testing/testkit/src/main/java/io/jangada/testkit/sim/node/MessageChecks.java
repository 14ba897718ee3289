package io.jangada.testkit.sim.node;

import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.ExtensionMessage;
import io.jangada.core.message.FoundingReport;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.core.replication.Notices;
import io.jangada.testkit.check.LeasePromises;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.state.SimCommand;
import io.jangada.testkit.sim.world.Plans;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Reports the messages of the checked group to the checkers. */
final class MessageChecks {
    private final SimWorld world;
    private final LeasePromises leases;

    /** For each node, the other first members that have never told it that they are empty. */
    private final Map<NodeId, Set<NodeId>> unconfirmed = new HashMap<>();

    MessageChecks(SimWorld world) {
        this.world = world;
        this.leases = new LeasePromises(Plans.leaseNanos(world.plan()));
    }

    void elected(NodeId node, long term) {
        if (world.plan().has(Activity.LEASE_READS)) {
            world.checks()
                    .check(() -> leases.elected(node, term, world.scheduler().now()));
        }
    }

    void sent(Message message) {
        world.checks().sent(message);
        world.reads().sent(message);
        checkFounding(message);
        if (world.plan().has(Activity.LEASE_READS)) {
            world.checks().check(() -> leases.sent(message, world.scheduler().now()));
        }
        if (message instanceof AppendRequest append) {
            append.entries().forEach(entry -> world.bound().appended(SimCommand.serialOf(entry), entry.term()));
        } else if (Notices.decode(message) instanceof Notice.Commands batch) {
            List<Long> serials =
                    batch.commands().stream().map(SimCommand::serialOf).toList();
            world.checks().check(() -> world.order().forwarded(message.from(), serials));
        }
    }

    private Set<NodeId> unconfirmedAt(NodeId node) {
        return unconfirmed.computeIfAbsent(node, self -> {
            Set<NodeId> others = new TreeSet<>(world.roster().initial().members());
            others.remove(self);
            return others;
        });
    }

    /** The founding rule applies only to nodes with an incarnation. */
    private void checkFounding(Message message) {
        boolean founds = (message instanceof PreVoteRequest preVote && preVote.lastLogIndex() == 0)
                || (message instanceof VoteRequest vote && vote.lastLogIndex() == 0);
        if (founds
                && world.plan().has(Activity.INCARNATIONS)
                && !unconfirmedAt(message.from()).isEmpty()) {
            String what = "node " + message.from() + " founds a group without " + unconfirmedAt(message.from());
            world.checks().report(new SafetyViolation("AllFoundersEmpty", what));
        }
    }

    void received(Message message) {
        if (message instanceof ExtensionMessage) {
            world.checks().report(new SafetyViolation("Compatibility", "a custom transport cannot carry " + message));
        }
        world.checks().received(message);
        if (!unconfirmedAt(message.to()).isEmpty()
                && ExtensionCodec.decode(ObservedGroups.contentOf(message)) instanceof FoundingReport report
                && report.finding() == FoundingReport.Finding.NO_GROUP) {
            unconfirmedAt(message.to()).remove(message.from());
        }
    }
}
