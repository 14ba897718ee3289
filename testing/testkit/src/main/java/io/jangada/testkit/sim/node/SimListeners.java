package io.jangada.testkit.sim.node;

import io.jangada.api.MetricsListener;
import io.jangada.api.NodeEvent;
import io.jangada.api.NodeStatus;
import io.jangada.api.NodeStatus.Health;
import io.jangada.api.Observation;
import io.jangada.api.RaftNode;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.RoleName;
import io.jangada.testkit.check.ListenerPromises;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;

/** The status listeners, observers and metrics listeners of one process. Each must follow the status of the node. */
final class SimListeners {
    private static final int MAX_LISTENERS = 3;

    /** The part of a status whose changes a node reports. */
    private record Reported(RoleName role, long term, NodeId leader, MembershipAt membership, Health health) {
        static Reported of(NodeStatus status) {
            RaftStatus raft = status.raft();
            return new Reported(raft.role(), raft.term(), raft.leader(), raft.membership(), status.health());
        }

        Reported after(NodeEvent event) {
            return new Reported(
                    event instanceof NodeEvent.RoleChanged changed ? changed.role() : role,
                    event instanceof NodeEvent.TermChanged changed ? changed.term() : term,
                    event instanceof NodeEvent.LeaderChanged changed ? changed.leader() : leader,
                    event instanceof NodeEvent.MembershipChanged changed ? changed.membership() : membership,
                    event instanceof NodeEvent.HealthChanged changed ? changed.health() : health);
        }
    }

    /** @param part returns the part of a status that the listener follows */
    private record Listener(ListenerPromises promises, Function<NodeStatus, Object> part, Runnable removal) {}

    private final SimWorld world;
    private final NodeId id;
    private final RaftNode<Long> node;
    private final List<Listener> listeners = new ArrayList<>();

    SimListeners(SimWorld world, NodeId id, RaftNode<Long> node) {
        this.world = world;
        this.id = id;
        this.node = node;
    }

    /** Adds a listener of a random kind, or removes one. */
    void change(SimRandom chance) {
        NodeStatus status = node.status();
        if (chance.below(MAX_LISTENERS) < listeners.size() - 1 || listeners.size() == MAX_LISTENERS) {
            Listener listener = listeners.remove(chance.below(listeners.size()));
            listener.promises().removed(status.raft().term());
            listener.removal().run();
        } else if (chance.chance(0.6)) {
            addStatusListener(promises("a status listener", status));
        } else if (chance.chance(0.6)) {
            addObserver(promises("an observer", status), Reported.of(status));
        } else {
            addMetricsListener(promises("a metrics listener", status), status.raft());
        }
    }

    private ListenerPromises promises(String name, NodeStatus status) {
        return new ListenerPromises(name + " of node " + id, status.raft().term());
    }

    private void addStatusListener(ListenerPromises promises) {
        Consumer<NodeStatus> listener = status -> {
            world.stats().deed(Deed.STATUS_REPORTED);
            world.checks().check(() -> promises.received(status.raft().term(), Reported.of(status)));
        };
        node.onStatusChange(listener);
        listeners.add(new Listener(promises, Reported::of, () -> node.removeStatusListener(listener)));
    }

    private void addObserver(ListenerPromises promises, Reported first) {
        Reported[] known = {first};
        promises.received(first.term(), first);
        Observation observation = node.observe(NodeEvent.class, event -> {
            world.stats().deed(Deed.EVENT_OBSERVED);
            known[0] = known[0].after(event);
            world.checks().check(() -> promises.received(known[0].term(), known[0]));
        });
        listeners.add(new Listener(promises, Reported::of, observation::close));
    }

    private void addMetricsListener(ListenerPromises promises, RaftStatus first) {
        promises.received(first.term(), first.role());
        MetricsListener listener = new MetricsListener() {
            @Override
            public void roleChanged(RoleName role, long term) {
                world.stats().deed(Deed.ROLE_MEASURED);
                world.checks().check(() -> promises.received(term, role));
            }
        };
        node.addMetricsListener(listener);
        listeners.add(
                new Listener(promises, status -> status.raft().role(), () -> node.removeMetricsListener(listener)));
    }

    /** Records the current status, which each listener must receive. Call this between two turns of the loop. */
    void compare() {
        if (!listeners.isEmpty()) {
            NodeStatus status = node.status();
            for (Listener listener : listeners) {
                listener.promises()
                        .occurred(status.raft().term(), listener.part().apply(status));
            }
        }
    }

    /** Checks that each listener has received the last status of the closed node. */
    void closed() {
        NodeStatus status = node.status();
        for (Listener listener : listeners) {
            world.checks().check(() -> listener.promises().ended(listener.part().apply(status)));
        }
    }

    /** Returns a call that a listener still waits for; empty if all are up to date. */
    String reasonToWait() {
        compare();
        return listeners.stream()
                .map(listener -> listener.promises().reasonToWait())
                .filter(reason -> !reason.isEmpty())
                .findFirst()
                .orElse("");
    }
}
