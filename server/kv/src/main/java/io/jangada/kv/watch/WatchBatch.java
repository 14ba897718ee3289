package io.jangada.kv.watch;

import io.jangada.kv.model.WatchEvent;
import java.util.List;

/**
 * The next changes for a watch.
 *
 * @param events the changes in order; all changes of a revision are in one batch
 * @param compactRevision 0, or the oldest revision that is left if changes that this watch needs were compacted. The
 *     watch has then ended
 */
public record WatchBatch(List<WatchEvent> events, long compactRevision) {
    static final WatchBatch EMPTY = new WatchBatch(List.of(), 0);
}
