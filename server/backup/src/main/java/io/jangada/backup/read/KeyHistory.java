package io.jangada.backup.read;

import static java.util.Objects.requireNonNull;

import io.jangada.backup.format.ArchivedChange;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.RecoveryRequest;
import io.jangada.kv.model.WatchEvent;
import io.jangada.kv.watch.Watch;
import io.jangada.kv.watch.WatchBatch;
import java.io.IOException;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Finds the changes of some keys by a replay. Only that shows the effect of a transaction or of a lease's end. */
public final class KeyHistory implements ArchiveReplay.Observer {
    private static final long POLL_BYTES = 1 << 20;

    private final KeyValueStore store;
    private final Query query;
    private final long sinceMillis;
    private final Consumer<Line> receiver;

    /** The causes of the revisions in the current batch. */
    private final Map<Long, Cause> causes = new HashMap<>();

    private Watch watch;
    private long revision;

    /**
     * The command that has created a revision.
     *
     * @param user empty without authentication, and for the cluster itself
     * @param endsLease whether it has revoked a lease, or the lease has expired
     */
    public record Cause(Instant time, String user, boolean endsLease) {}

    /** A change of one key. */
    public record Line(WatchEvent event, Cause cause) {}

    /** The keys of a range as in a {@link RangeRequest}, and the time from which on their changes are wanted. */
    public record Query(Bytes key, Bytes rangeEnd, Instant since) {}

    private KeyHistory(KeyValueStore store, Query query, Consumer<Line> receiver) {
        this.store = store;
        this.query = query;
        this.revision = store.revision();
        this.sinceMillis = query.since().toEpochMilli();
        this.receiver = receiver;
        this.watch = store.watches().open(query.key(), query.rangeEnd(), 0, false, () -> {});
    }

    /** Passes the changes in a span to the receiver, in order. */
    public static void run(ArchiveReplay replay, ArchiveSpan span, Query query, Consumer<Line> receiver)
            throws IOException {
        replay.load(
                span.basesOf(RestoreGoal.ofTime(query.since().minusMillis(1))).get(0));
        KeyHistory history = new KeyHistory(replay.store(), query, receiver);
        try {
            replay.apply(span.segmentsAfter(replay.position()), RestoreGoal.LATEST, history);
        } finally {
            history.watch.close();
        }
    }

    /** A compaction would remove the events of its own batch. */
    @Override
    public boolean needsBorder(ArchivedChange change) {
        KvRequest request = KvCommands.decode(change.command().array());
        if (change.revision() > revision) {
            revision = change.revision();
            String user = request instanceof AuthorizedRequest authorized ? authorized.user() : "";
            boolean endsLease = request.content() instanceof LeaseRevokeRequest;
            causes.put(revision, new Cause(Instant.ofEpochMilli(change.timeMillis()), user, endsLease));
        }
        return request.content() instanceof CompactRequest || request instanceof RecoveryRequest.StartEpoch;
    }

    @Override
    public void batchApplied() {
        long epoch = store.restoreState().epochRevision();
        if (watch.nextRevision() < epoch) {
            watch.close();
            watch = store.watches().open(query.key(), query.rangeEnd(), epoch, false, () -> {});
        }
        for (WatchBatch batch = watch.pollPart(POLL_BYTES);
                !batch.events().isEmpty();
                batch = watch.pollPart(POLL_BYTES)) {
            for (WatchEvent event : batch.events()) {
                Cause cause = requireNonNull(causes.get(event.kv().modRevision()));
                if (cause.time().toEpochMilli() >= sinceMillis) {
                    receiver.accept(new Line(event, cause));
                }
            }
        }
        // The newest cause can belong to the next batch.
        causes.keySet().removeIf(known -> known < revision);
    }
}
