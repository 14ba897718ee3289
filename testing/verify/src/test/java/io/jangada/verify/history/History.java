package io.jangada.verify.history;

import java.util.List;

/**
 * The observations of all clients of a run, which began with an empty store. At least one watcher must watch all keys
 * from the first revision.
 *
 * @param compactRevision the highest revision at which a client has requested a compaction; 0 for none
 */
record History(List<Write> writes, List<WatchRecord> watches, List<LeaseCall> leaseCalls, long compactRevision) {
    History {
        writes = List.copyOf(writes);
        watches = List.copyOf(watches);
        leaseCalls = List.copyOf(leaseCalls);
    }
}
