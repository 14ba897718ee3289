package io.jangada.spring;

import io.jangada.RaftHost;
import io.jangada.api.GroupId;
import io.jangada.api.HostStatus;
import io.jangada.api.NodeStatus;
import io.jangada.api.StateComparison;
import io.jangada.core.RaftStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The health of a node in the terms of Spring Boot.
 *
 * @param status the code of a status, such as {@code UP}
 * @param details the reason, if the node is not up, and its state
 */
record NodeHealth(String status, Map<String, Object> details) {

    interface Source {
        NodeHealth current();
    }

    static NodeHealth of(RaftHost host) {
        NodeHealth health = of(host.status(), host.groups().size());
        List<GroupId> unready = host.unreadyGroups();
        if (unready.isEmpty() || !health.status.equals("UP")) {
            return health;
        }
        Map<String, Object> details = new LinkedHashMap<>(health.details);
        details.put(
                "reason",
                unready.size() + " groups have not been ready since the start, such as group " + unready.get(0)
                        + ". If that lasts, check the log");
        return new NodeHealth("DOWN", details);
    }

    static NodeHealth of(HostStatus status, int stored) {
        return status.divergences().entrySet().stream()
                .filter(each -> each.getValue().decided())
                .findFirst()
                .map(first -> down("In group " + first.getKey() + ", " + first.getValue() + ". Diverged groups: "
                        + status.divergences().size()))
                .orElseGet(() -> of(status.groups(), stored));
    }

    /** One group without a leader must not take the host out of service for all others. */
    static NodeHealth of(HostStatus.Groups groups, int stored) {
        boolean down = stored > 0 && groups.leaderless() == groups.running();
        Map<String, Object> details = new LinkedHashMap<>();
        if (down) {
            details.put(
                    "reason",
                    "No group of this host runs with a leader. Check its log, and that it reaches the other hosts");
        }
        details.put("running", groups.running());
        details.put("leaderless", groups.leaderless());
        details.put("failed", Math.max(0, stored - groups.running()));
        return new NodeHealth(down ? "DOWN" : "UP", details);
    }

    static NodeHealth of(NodeStatus status) {
        RaftStatus raft = status.raft();
        NodeHealth verdict = verdict(status);
        Map<String, Object> details = new LinkedHashMap<>(verdict.details);
        details.put("node", raft.self().toString());
        details.put("role", raft.role().name());
        details.put("leader", raft.leader().isNone() ? "none" : raft.leader().toString());
        details.put("term", raft.term());
        details.put("commitIndex", raft.commitIndex());
        details.put("appliedIndex", status.appliedIndex());
        details.put("diskSpace", status.disk().space().level().name());
        if (status.divergence() != null) {
            details.put("divergence", String.valueOf(status.divergence()));
        }
        return new NodeHealth(verdict.status, details);
    }

    private static NodeHealth verdict(NodeStatus status) {
        StateComparison divergence = status.divergence();
        if (divergence != null
                && divergence.decided()
                && status.isSuspect(status.raft().self())) {
            return down("The replicas have diverged: " + status.divergence());
        } else if (status.health() == NodeStatus.Health.FAILED) {
            return down("The node has failed. Remove the cause and restart it: " + status.failure());
        } else if (status.waitingFor() != null) {
            return down("The node waits for " + status.waitingFor());
        } else if (status.removed()) {
            return outOfService("The node was removed from its group");
        } else if (!status.rejectedBy().isNone()) {
            return down("The data folder is empty, but the group exists without it. Replace this member by a new one");
        } else if (status.health() == NodeStatus.Health.CLOSED) {
            return outOfService("The node was closed");
        } else if (status.disk().stall().isThere()) {
            return down("The disk does not respond");
        } else if (status.disk().space().isFull()) {
            return down("The disk is full: " + status.disk().space().explained());
        } else if (status.raft().leader().isNone()) {
            return down("No leader is known. Check that a majority of the members runs and can be reached");
        } else if (!status.raft().damage().isNone()) {
            return down("The log is damaged. Keep the other members running until they have repaired it");
        }
        return new NodeHealth("UP", Map.of());
    }

    private static NodeHealth down(String reason) {
        return new NodeHealth("DOWN", Map.of("reason", reason));
    }

    private static NodeHealth outOfService(String reason) {
        return new NodeHealth("OUT_OF_SERVICE", Map.of("reason", reason));
    }
}
