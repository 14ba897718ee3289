package io.jangada.testkit.sim.node;

import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.ExtensionMessage;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import io.jangada.core.notice.Notice;
import io.jangada.core.replication.Notices;
import io.jangada.testkit.check.LeasePromises;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.state.SimCommand;
import io.jangada.testkit.sim.world.Plans;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.List;

/** Reports the messages of the checked group to the checkers. */
final class MessageChecks {
    private final SimWorld world;
    private final LeasePromises leases;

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

    void received(Message message) {
        if (message instanceof ExtensionMessage) {
            world.checks().report(new SafetyViolation("Compatibility", "a custom transport cannot carry " + message));
        }
        world.checks().received(message);
    }
}
