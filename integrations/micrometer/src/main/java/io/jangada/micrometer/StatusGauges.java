package io.jangada.micrometer;

import io.jangada.api.NodeStatus.Health;
import io.jangada.api.RaftNode;
import io.jangada.core.RaftStatus;
import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.function.ToLongFunction;

/** Gauges that read the status of a node when a registry asks for them. */
record StatusGauges(RaftNode<?> node) {

    void registerWith(TaggedRegistry registry) {
        Tags none = Tags.empty();
        registry.gauge("jangada.running", none, "1 if the node runs, else 0", () -> flag(runs()));
        registry.gauge(
                "jangada.ready",
                none,
                "1 if the next member may be stopped, else 0",
                () -> flag(node.status().ready()));
        registry.gauge("jangada.leader", none, "1 if the node is the leader, else 0", () -> flag(leads()));
        registry.seconds(
                "jangada.leader.contact", none, "Time since the last message of a leader", this::contactSeconds);
        raft(registry, "jangada.term", "Current term", RaftStatus::term);
        raft(
                registry,
                "jangada.members",
                "Members of the group",
                raft -> raft.currentMembership().members().size());
        raft(registry, "jangada.log.first", "First entry in the log", RaftStatus::firstIndex);
        raft(registry, "jangada.log.last", "Last entry in the log", RaftStatus::lastIndex);
        raft(registry, "jangada.log.committed", "Last committed entry", RaftStatus::commitIndex);
        raft(registry, "jangada.log.snapshot", "Last entry in the newest snapshot", RaftStatus::snapshotIndex);
        registry.gauge(
                "jangada.log.applied",
                none,
                "Last applied entry",
                () -> node.status().appliedIndex());
    }

    private void raft(TaggedRegistry registry, String name, String description, ToLongFunction<RaftStatus> value) {
        registry.gauge(
                name,
                Tags.empty(),
                description,
                () -> value.applyAsLong(node.status().raft()));
    }

    private static int flag(boolean value) {
        return value ? 1 : 0;
    }

    private boolean runs() {
        return node.status().health() == Health.RUNNING;
    }

    private boolean leads() {
        return runs() && node.status().raft().leads();
    }

    private double contactSeconds() {
        return node.sinceLeaderContact().map(Duration::toNanos).orElse(0L) / 1e9;
    }
}
