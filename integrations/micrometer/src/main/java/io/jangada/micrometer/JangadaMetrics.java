package io.jangada.micrometer;

import static java.util.Objects.requireNonNull;

import io.jangada.api.RaftNode;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.ArrayList;
import java.util.List;

/**
 * Registers the metrics of a node with Micrometer. Their names start with {@code jangada.}.
 *
 * <pre>{@code
 * JangadaMetrics metrics = new JangadaMetrics(node, Tags.of("group", "orders"));
 * metrics.bindTo(registry);
 * }</pre>
 *
 * <p>Thread-safe. Close it before or after the node.
 */
public final class JangadaMetrics implements MeterBinder, AutoCloseable {
    private final RaftNode<?> node;
    private final Tags tags;
    private final List<NodeMeters> bound = new ArrayList<>();

    /** Creates the metrics of a node without tags. */
    public JangadaMetrics(RaftNode<?> node) {
        this(node, Tags.empty());
    }

    /**
     * Creates the metrics of a node.
     *
     * @param tags the tags of all meters, which distinguish the nodes in one registry
     */
    public JangadaMetrics(RaftNode<?> node, Iterable<Tag> tags) {
        this.node = requireNonNull(node, "node");
        this.tags = Tags.of(requireNonNull(tags, "tags"));
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        NodeMeters meters = new NodeMeters(node, new TaggedRegistry(requireNonNull(registry, "registry"), tags));
        node.addMetricsListener(meters);
        bound.add(meters);
    }

    /** Ends the measurements and removes the meters from their registries. */
    @Override
    public synchronized void close() {
        for (NodeMeters meters : bound) {
            node.removeMetricsListener(meters);
            meters.remove();
        }
        bound.clear();
    }
}
