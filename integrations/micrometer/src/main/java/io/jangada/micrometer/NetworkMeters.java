package io.jangada.micrometer;

import io.jangada.core.message.Message;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** The meters of the messages between nodes. Only the event loop of the node updates them. */
final class NetworkMeters {
    private final Map<String, Timer> byType = new HashMap<>();
    private volatile Traffic traffic = new Traffic(0, 0, 0, 0);

    record Traffic(long sentBytes, long receivedBytes, long droppedMessages, long decodingNanos) {}

    NetworkMeters(TaggedRegistry registry) {
        addTimers(Message.class, registry);
        registry.total("jangada.net.sent", "bytes", "Bytes sent to other nodes", () -> traffic.sentBytes());
        registry.total("jangada.net.received", "bytes", "Bytes from other nodes", () -> traffic.receivedBytes());
        registry.total(
                "jangada.net.dropped", "messages", "Messages that were not sent", () -> traffic.droppedMessages());
        registry.total(
                "jangada.net.decoding",
                "seconds",
                "Time to decode and queue messages",
                () -> traffic.decodingNanos() / 1e9);
    }

    private void addTimers(Class<?> message, TaggedRegistry registry) {
        if (message.isSealed()) {
            for (Class<?> subtype : message.getPermittedSubclasses()) {
                addTimers(subtype, registry);
            }
        } else {
            String type = message.getSimpleName();
            byType.put(type, registry.timer("jangada.messages", Tags.of("type", type), "Time to handle a message"));
        }
    }

    void handled(String type, long nanos) {
        Objects.requireNonNull(byType.get(type), type).record(nanos, TimeUnit.NANOSECONDS);
    }

    void measured(Traffic total) {
        traffic = total;
    }
}
