package io.jangada.coordination.client;

import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.session.SessionClock;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows one map for one listener. It asks for further changes only after the listener has returned. */
final class MapWatch {
    private static final Logger LOG = LoggerFactory.getLogger(MapWatch.class);

    private final String map;
    private final BiConsumer<String, @Nullable String> listener;
    private final GroupCalls calls;
    private final SessionClock loop;
    private final Executor callbacks;
    private final LeaseKeeper leases;

    /** The entries that the listener has seen. If changes are missing, it gets the difference to these. */
    private final Map<String, String> seen = new TreeMap<>();

    private volatile boolean stopped;
    private @Nullable OwnerLease lease;

    MapWatch(
            String map,
            BiConsumer<String, @Nullable String> listener,
            GroupCalls calls,
            SessionClock loop,
            Executor callbacks,
            LeaseKeeper leases) {
        this.leases = leases;
        this.map = map;
        this.listener = listener;
        this.calls = calls;
        this.loop = loop;
        this.callbacks = callbacks;
    }

    void stop() {
        stopped = true;
    }

    void ask(long seenIndex) {
        if (stopped) {
            return;
        }
        // Another lease can belong to a new group, in which the index has no meaning.
        OwnerLease previous = lease;
        lease = leases.current() == null ? previous : leases.current();
        long afterIndex = previous == null || previous.equals(lease) ? seenIndex : -1;
        calls.changes(new GroupRequest.AwaitChanges(map, afterIndex, calls.holdMillis))
                .thenApply(GroupAnswer::accepted)
                .whenComplete((answer, failure) -> {
                    if (failure != null) {
                        loop.after(ClientTimes.RETRY_NANOS, () -> ask(afterIndex));
                    } else if (answer.status() == GroupAnswer.Status.WAITING) {
                        ask(answer.number());
                    } else {
                        callbacks.execute(() -> deliver(answer));
                    }
                });
    }

    private void deliver(GroupAnswer answer) {
        if (answer.status() == GroupAnswer.Status.WHOLE) {
            Set<String> removed = new TreeSet<>(seen.keySet());
            answer.rows().forEach(row -> removed.remove(row.name()));
            removed.forEach(key -> deliver(key, null));
        }
        answer.rows().forEach(row -> deliver(row.name(), row.text()));
        loop.after(0, () -> ask(answer.number()));
    }

    private void deliver(String key, @Nullable String value) {
        String previous = value == null ? seen.remove(key) : seen.put(key, value);
        try {
            if (!stopped && !Objects.equals(previous, value)) {
                listener.accept(key, value);
            }
        } catch (Throwable e) {
            LOG.error("A listener of the map {} has failed for the key {}, and gets the next change", map, key, e);
        }
    }
}
