package io.jangada.server.cluster;

import io.jangada.api.RaftNode;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.server.cluster.Writes.Kind;
import io.jangada.server.config.HistoryLimit;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts old revisions as long as this member leads.
 *
 * <p>To keep the history of a certain time, every member records its revision after each pause. A new leader therefore
 * knows which revisions are old enough. After a restart, a member records for the whole time before it compacts. It
 * uses the monotonic clock, so changes of the system's clock have no effect.
 */
public final class AutoCompaction {
    private static final Logger LOG = LoggerFactory.getLogger(AutoCompaction.class);

    private static final Duration REVISIONS_PAUSE = Duration.ofMinutes(5);
    private static final Duration MIN_PAUSE = Duration.ofMillis(100);
    private static final Duration MAX_PAUSE = Duration.ofHours(1);
    private static final int PAUSES = 10;

    private final RaftNode<?> node;
    private final KeyValueStore store;
    private final Writes writes;
    private final ScheduledExecutorService timer;
    private final Supplier<HistoryLimit> limits;
    /** The revisions after the latest pauses, the oldest first. */
    private final Deque<Sample> recorded = new ArrayDeque<>();

    private record Sample(long nanos, long revision) {}

    /** @param limits returns the limit of the cluster, which changes with its members */
    public AutoCompaction(
            RaftNode<?> node,
            KeyValueStore store,
            Writes writes,
            ScheduledExecutorService timer,
            Supplier<HistoryLimit> limits) {
        this.node = node;
        this.store = store;
        this.writes = writes;
        this.timer = timer;
        this.limits = limits;
    }

    /** Returns the time between two compactions: a tenth of the time that is kept, at most one hour. */
    static Duration pause(HistoryLimit limit) {
        if (limit.time().isZero()) {
            return REVISIONS_PAUSE;
        }
        Duration part = limit.time().dividedBy(PAUSES);
        if (part.compareTo(MIN_PAUSE) < 0) {
            return MIN_PAUSE;
        }
        return part.compareTo(MAX_PAUSE) > 0 ? MAX_PAUSE : part;
    }

    /** Returns the time between two checks. Without a limit they run too, because another member can set one. */
    public static Duration period(HistoryLimit limit) {
        return Collections.min(List.of(pause(limit), Duration.ofSeconds(1)));
    }

    /** Records the revision if a pause has passed, and compacts the revisions that are too old. */
    public void check() {
        HistoryLimit limit = limits.get();
        long nowNanos = writes.requests().clock().nanoTime();
        Sample last = recorded.peekLast();
        if (limit.equals(HistoryLimit.NONE)
                || (last != null && nowNanos - last.nanos < pause(limit).toNanos())) {
            return;
        }
        Sample now = new Sample(nowNanos, store.revision());
        recorded.addLast(now);
        long oldest = Math.min(now.revision - limit.revisions(), revisionBefore(now, limit.time()));
        // Revision 1 is the empty store, so a compaction there would remove nothing.
        if (node.status().raft().leads() && oldest > Math.max(1, store.compactRevision())) {
            writes.submit(store.auth().ofServer(new CompactRequest(oldest, false)), Kind.OWN, timer)
                    .whenComplete((response, failure) -> log(oldest, response, failure));
        }
    }

    /** Returns the newest recorded revision that has at least this age, or 0. Discards the older ones. */
    private long revisionBefore(Sample now, Duration age) {
        Sample found = null;
        while (!recorded.isEmpty() && now.nanos - recorded.getFirst().nanos >= age.toNanos()) {
            found = recorded.removeFirst();
        }
        if (found == null) {
            return 0;
        }
        recorded.addFirst(found);
        return found.revision;
    }

    private void log(long oldest, @Nullable KvResponse response, @Nullable Throwable failure) {
        if (failure != null) {
            Duration pause = pause(limits.get());
            LOG.warn("cannot compact the revisions before {}; trying again in {}", oldest, pause, failure);
        } else if (response instanceof KvResponse.Compact) {
            LOG.info("compacted the revisions before {} automatically", oldest);
        }
    }
}
