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
        bytes(meters, "memory.used", "Memory of all groups", status -> status.memory()
                .usedBytes());
        bytes(meters, "memory.limit", "Limit of that memory", status -> status.memory()
                .limitBytes());
        meters.total("jangada.host.memory.rejected", "requests", "Requests that the limit rejected", () -> host.get()
                .memory()
                .rejectedRequests());
        meters.total("jangada.host.memory.dropped", "messages", "Messages that the limit dropped", () -> host.get()
                .memory()
                .droppedMessages());
        meters.total("jangada.host.net.sent", "bytes", "Bytes sent to other hosts", () -> host.get()
                .traffic()
                .sentBytes());
        meters.total("jangada.host.net.received", "bytes", "Bytes from other hosts", () -> host.get()
                .traffic()
                .receivedBytes());
        meters.total("jangada.host.net.dropped", "messages", "Messages that were not sent", () -> host.get()
                .traffic()
                .unsentMessages());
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
