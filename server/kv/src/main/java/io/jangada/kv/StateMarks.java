package io.jangada.kv;

import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.StateMarkRequest;
import io.jangada.kv.model.StateReportRequest;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The newest mark that this node has applied, with the reports about it. They are in memory only. Thread-safe. */
final class StateMarks {
    private @Nullable StateMark newest;

    /** Records a command that was applied at this index and left the store at this revision. */
    synchronized void applied(long index, long revision, KvRequest request) {
        StateMark mark = newest;
        if (request instanceof StateMarkRequest next) {
            newest = new StateMark(index, revision, next.from(), next.maxBytes(), Map.of());
        } else if (mark != null && request instanceof StateReportRequest report && report.mark() == mark.index()) {
            Map<Long, Long> hashes = new HashMap<>(mark.hashes());
            hashes.put(report.member(), report.hash());
            newest = new StateMark(mark.index(), mark.revision(), mark.from(), mark.maxBytes(), hashes);
        }
    }

    synchronized @Nullable StateMark newest() {
        return newest;
    }
}
