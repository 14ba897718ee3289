package io.jangada.testkit.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Reports moments at which a fault is most likely to reveal a bug: a node has started, continues after a pause, was
 * elected, or has a new membership.
 */
final class CriticalMoments {
    private final List<Consumer<SimNode>> listeners = new ArrayList<>();

    void addListener(Consumer<SimNode> listener) {
        listeners.add(listener);
    }

    void report(SimNode node) {
        listeners.forEach(listener -> listener.accept(node));
    }
}
