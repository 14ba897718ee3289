package io.jangada.micrometer;

import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.core.model.NodeId;
import io.micrometer.core.instrument.Tags;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/** A gauge for each member whose state has differed, with its identity as a tag. Listens to the status of the node. */
final class SuspectGauges implements Consumer<NodeStatus> {
    private final Set<NodeId> registered = new HashSet<>();
    private final RaftNode<?> node;
    private final TaggedRegistry registry;
    private boolean closed;

    SuspectGauges(RaftNode<?> node, TaggedRegistry registry) {
        this.node = node;
        this.registry = registry;
    }

    @Override
    public synchronized void accept(NodeStatus status) {
        for (NodeId member : status.raft().currentMembership().members()) {
            if (!closed && status.isSuspect(member) && registered.add(member)) {
                registry.gauge(
                        "jangada.diverged",
                        Tags.of("member", member.toString()),
                        "1 if the state of the member may be wrong, else 0",
                        () -> node.status().isSuspect(member) ? 1 : 0);
            }
        }
    }

    synchronized void close() {
        closed = true;
        try {
            node.removeStatusListener(this);
        } catch (UnsupportedOperationException e) {
            // A custom node need not support that. The closed listener does nothing.
        }
    }
}
