package io.jangada.micrometer;

import static java.util.Objects.requireNonNull;

import io.jangada.api.HostStatus;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;

/**
 * Registers the metrics of a host of many groups with Micrometer. Their names start with {@code jangada.host.}, and
 * their number does not depend on the number of groups.
 *
 * <pre>{@code
 * new HostMetrics(host::status).bindTo(registry);
 * }</pre>
 *
 * <p>Thread-safe. Close it before or after the host.
 */
public final class HostMetrics implements MeterBinder, AutoCloseable {
    private final Supplier<HostStatus> host;
    private final Tags tags;
    private final List<TaggedRegistry> bound = new ArrayList<>();

    /** Creates the metrics of a host without tags. */
    public HostMetrics(Supplier<HostStatus> host) {
        this(host, Tags.empty());
    }

    /**
     * Creates the metrics of a host.
     *
     * @param tags the tags of all meters, which distinguish the hosts in one registry
     */
    public HostMetrics(Supplier<HostStatus> host, Iterable<Tag> tags) {
        this.host = requireNonNull(host, "host");
        this.tags = Tags.of(requireNonNull(tags, "tags"));
    }

    @Override
    public synchronized void bindTo(MeterRegistry registry) {
        TaggedRegistry meters = new TaggedRegistry(requireNonNull(registry, "registry"), tags);
        bound.add(meters);
        groups(meters, "running", HostStatus.Groups::running);
        groups(meters, "leading", HostStatus.Groups::leading);
        groups(meters, "leaderless", HostStatus.Groups::leaderless);
        groups(meters, "idle", HostStatus.Groups::idle);
        groups(meters, "failed", HostStatus.Groups::failed);
        meters.gauge(
                "jangada.host.groups.diverged",
                Tags.empty(),
                "Groups whose state on this host may be wrong",
                () -> host.get().divergences().size());
        bytes(meters, "memory.used", "Memory of all groups", now -> now.memory().usedBytes());
        bytes(
                meters,
                "memory.limit",
                "Limit of that memory",
                now -> now.memory().limitBytes());
        total(meters, "memory.rejected", "requests", now -> now.memory().rejectedRequests());
        total(meters, "memory.dropped", "messages", now -> now.memory().droppedMessages());
        total(meters, "net.sent", "bytes", now -> now.traffic().sentBytes());
        total(meters, "net.received", "bytes", now -> now.traffic().receivedBytes());
        total(meters, "net.dropped", "messages", now -> now.traffic().unsentMessages());
        total(meters, "log.syncs", "operations", now -> now.log().syncs());
        total(meters, "log.written", "bytes", now -> now.log().writtenBytes());
        bytes(meters, "log.size", "Files of the shared log", now -> now.log().diskBytes());
    }

    private void total(TaggedRegistry meters, String name, String unit, ToLongFunction<HostStatus> value) {
        meters.total(
                "jangada.host." + name, unit, "Total since the start of the host", () -> value.applyAsLong(host.get()));
    }

    private void groups(TaggedRegistry meters, String state, ToIntFunction<HostStatus.Groups> count) {
        meters.gauge(
                "jangada.host.groups." + state,
                Tags.empty(),
                "Groups that are " + state,
                () -> count.applyAsInt(host.get().groups()));
    }

    private void bytes(TaggedRegistry meters, String name, String description, ToLongFunction<HostStatus> value) {
        meters.gauge("jangada.host." + name, "bytes", Tags.empty(), description, () -> value.applyAsLong(host.get()));
    }

    /** Removes the meters from their registries. */
    @Override
    public synchronized void close() {
        bound.forEach(TaggedRegistry::removeAll);
        bound.clear();
    }
}
