package io.jangada.micrometer;

import io.jangada.api.RaftNode;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;

/** Gauges for each other member, with its identity as a tag. They are NaN while this node does not lead. */
final class MemberGauges {
    private final RaftNode<?> node;
    private final TaggedRegistry registry;
    /** The part of the latest snapshot that each member has been sent, from 0 to 1. */
    private final Map<Long, Double> snapshots = new ConcurrentHashMap<>();

    MemberGauges(RaftNode<?> node, TaggedRegistry registry) {
        this.node = node;
        this.registry = registry;
    }

    /** Registers the gauges of a member if it is new. */
    synchronized void seen(long member) {
        if (snapshots.putIfAbsent(member, 0.0) == null) {
            NodeId id = NodeId.of(member);
            Tags tags = Tags.of("member", id.toString());
            registry.gauge(
                    "jangada.member.missing",
                    tags,
                    "Entries that are not known to be durable on the member",
                    () -> progressOf(id, this::missing));
            registry.seconds(
                    "jangada.member.unheard",
                    tags,
                    "Time since the latest message that the member has answered",
                    () -> progressOf(id, progress -> progress.unheardForNanos() / 1e9));
            registry.gauge(
                    "jangada.member.snapshot",
                    tags,
                    "Part of the latest snapshot that was sent to the member",
                    () -> snapshots.get(member));
        }
    }

    /** Removes the gauges of nodes that have left the group. */
    synchronized void retain(Membership membership) {
        for (long member : List.copyOf(snapshots.keySet())) {
            NodeId id = NodeId.of(member);
            if (!membership.isMember(id)) {
                registry.remove("jangada.member.", "member", id.toString());
                snapshots.remove(member);
            }
        }
    }

    private double missing(PeerProgress progress) {
        return Math.max(0, node.status().raft().lastIndex() - progress.matchIndex());
    }

    private double progressOf(NodeId member, ToDoubleFunction<PeerProgress> value) {
        return node.progress().stream()
                .filter(progress -> progress.node().equals(member))
                .mapToDouble(value)
                .findFirst()
                .orElse(Double.NaN);
    }

    synchronized void snapshotSending(long member, double part) {
        seen(member);
        snapshots.put(member, part);
    }
}
