package io.jangada.testkit.sim.world;

import io.jangada.core.model.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reports moments at which a fault is most likely to reveal a bug: a node has started, continues after a pause, was
 * elected, or has a new membership.
 */
public final class CriticalMoments {
    private final List<Consumer<NodeId>> listeners = new ArrayList<>();

    public void addListener(Consumer<NodeId> listener) {
        listeners.add(listener);
    }

    public void report(NodeId node) {
        listeners.forEach(listener -> listener.accept(node));
    }
}
