package io.jangada.spring;

import io.jangada.api.NodeStatus;
import io.jangada.core.RaftStatus;
import org.springframework.boot.health.contributor.Health;

/** Converts the status of a node to the health of Spring Boot. */
final class NodeHealth {

    private NodeHealth() {}

    static Health of(NodeStatus status) {
        RaftStatus raft = status.raft();
        return verdict(status)
                .withDetail("node", Long.toUnsignedString(raft.self().value()))
                .withDetail("role", raft.role().name())
                .withDetail(
                        "leader",
                        raft.leader().isNone()
                                ? "none"
                                : Long.toUnsignedString(raft.leader().value()))
                .withDetail("term", raft.term())
                .withDetail("commitIndex", raft.commitIndex())
                .withDetail("appliedIndex", status.appliedIndex())
                .withDetail("diskSpace", status.disk().space().level().name())
                .build();
    }

    private static Health.Builder verdict(NodeStatus status) {
        if (status.health() == NodeStatus.Health.FAILED) {
            return down("The node has failed. Remove the cause and restart it: " + status.failure());
        } else if (status.removed()) {
            return Health.outOfService().withDetail("reason", "The node was removed from its group");
        } else if (!status.rejectedBy().isNone()) {
            return down("The data folder is empty, but the group exists without it. Replace this member by a new one");
        } else if (status.health() == NodeStatus.Health.CLOSED) {
            return Health.outOfService().withDetail("reason", "The node was closed");
        } else if (status.disk().stall().isThere()) {
            return down("The disk does not respond");
        } else if (status.disk().space().isFull()) {
            return down("The disk is full: " + status.disk().space().explained());
        } else if (status.raft().leader().isNone()) {
            return down("No leader is known. Check that a majority of the members runs and can be reached");
        }
        return Health.up();
    }

    private static Health.Builder down(String reason) {
        return Health.down().withDetail("reason", reason);
    }
}
