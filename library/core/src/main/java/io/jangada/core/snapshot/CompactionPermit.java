package io.jangada.core.snapshot;

import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.model.SnapshotMeta;

/** A snapshot without content, with which a leader allows a witness to compact its log. */
public final class CompactionPermit {
    private static final long FINGERPRINT = -1;

    private CompactionPermit() {}

    /** Returns the permit to remove the entries that this snapshot covers. */
    public static SnapshotMeta upTo(SnapshotMeta snapshot) {
        return new SnapshotMeta(snapshot.index(), snapshot.term(), snapshot.membership(), 0, FINGERPRINT);
    }

    static boolean is(SnapshotMeta snapshot) {
        return snapshot.sizeBytes() == 0 && snapshot.fingerprint() == FINGERPRINT;
    }

    /** Returns whether this response says that a witness has used a permit before. */
    public static boolean isConfirmedBy(SnapshotResponse response) {
        return response.outcome() == SnapshotOutcome.NOT_NEEDED && response.fingerprint() == FINGERPRINT;
    }
}
