package io.jangada.server.cluster;

import io.jangada.api.RaftNode;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.server.config.HistoryLimit;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compacts old revisions as long as this member leads.
 *
 * <p>To keep the history of a certain time, every member records its revision after each pause. A new leader therefore
 * knows which revisions are old enough. After a restart, a member records for the whole time before it compacts. The
 * age is the number of pauses, so changes of the system's clock have no effect.
 */
public final class AutoCompaction {
    private static final Logger LOG = LoggerFactory.getLogger(AutoCompaction.class);

    private static final Duration LIMIT = Duration.ofSeconds(3);
    private static final Duration REVISIONS_PAUSE = Duration.ofMinutes(5);
    private static final Duration MIN_PAUSE = Duration.ofMillis(100);
    private static final Duration MAX_PAUSE = Duration.ofHours(1);
    private static final int PAUSES = 10;

    private final RaftNode<?> node;
    private final KeyValueStore store;
    private final ClusterRequests<KvResponse> requests;
    private final ScheduledExecutorService timer;
    private final HistoryLimit limit;
    private final Duration pause;
    /** The revisions after the latest pauses, the oldest first. */
    private final Deque<Long> recorded = new ArrayDeque<>();

    public AutoCompaction(
            RaftNode<?> node,
            KeyValueStore store,
            ClusterRequests<KvResponse> requests,
            ScheduledExecutorService timer,
            HistoryLimit limit) {
        this.node = node;
        this.store = store;
        this.requests = requests;
        this.timer = timer;
        this.limit = limit;
        this.pause = pause(limit);
    }

    /** Returns the time between two checks: a tenth of the time that is kept, at most one hour. */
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

    /** Starts the checks on the timer's thread, unless automatic compaction is off. */
    public void begin() {
        if (!limit.time().isZero() || limit.revisions() > 0) {
            RegularCheck.begin(timer, pause, "compact old revisions automatically", this::check);
        }
    }

    void check() {
        long oldest = oldestToKeep(store.revision());
        // Revision 1 is the empty store, so a compaction there would remove nothing.
        if (node.status().raft().leads() && oldest > Math.max(1, store.compactRevision())) {
            byte[] command = KvCommands.encode(store.auth().ofServer(new CompactRequest(oldest, false)));
            requests.propose(command, requests.deadlineAfter(LIMIT), timer)
                    .whenComplete((response, failure) -> log(oldest, response, failure));
        }
    }

    /** Returns the oldest revision to keep; 0 or less if there is not enough history yet. */
    private long oldestToKeep(long revision) {
        if (limit.time().isZero()) {
            return revision - limit.revisions();
        }
        recorded.addLast(revision);
        // One value more than pauses: the first one was recorded before all of them.
        long needed = limit.time().plus(pause).minusNanos(1).dividedBy(pause) + 1;
        if (recorded.size() > needed) {
            recorded.removeFirst();
        }
        return recorded.size() < needed ? 0 : recorded.getFirst();
    }

    private void log(long oldest, @Nullable KvResponse response, @Nullable Throwable failure) {
        if (failure != null) {
            LOG.warn("cannot compact the revisions before {}; trying again in {}", oldest, pause, failure);
        } else if (response instanceof KvResponse.Compact) {
            LOG.info("compacted the revisions before {} automatically", oldest);
        }
    }
}
