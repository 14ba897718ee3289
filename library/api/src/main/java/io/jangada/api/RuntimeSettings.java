package io.jangada.api;

import static java.util.Objects.requireNonNull;

import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import java.time.Duration;

/**
 * The settings of a node that {@link RaftNode#reconfigure} changes while it runs.
 *
 * @param timing the heartbeat interval and the election timeouts
 * @param requestTimeout the time after which a command or read fails; positive
 * @param snapshotEntries the number of applied entries after which the node takes a snapshot; at least 1
 * @param snapshotBytes the size of the applied entries after which the node takes a snapshot; at least 1
 * @param snapshotInterval the time for which an applied entry can be without a snapshot; zero for no limit
 * @param snapshotLimits the entries that stay after a snapshot, and the speed at which snapshots are sent
 */
public record RuntimeSettings(
        Timing timing,
        Duration requestTimeout,
        long snapshotEntries,
        long snapshotBytes,
        Duration snapshotInterval,
        SnapshotLimits snapshotLimits) {
    public RuntimeSettings {
        requireNonNull(timing, "timing");
        requireNonNull(requestTimeout, "requestTimeout");
        requireNonNull(snapshotInterval, "snapshotInterval");
        requireNonNull(snapshotLimits, "snapshotLimits");
    }

    /** Returns a copy with another {@link #timing}. */
    public RuntimeSettings withTiming(Timing value) {
        return new RuntimeSettings(
                value, requestTimeout, snapshotEntries, snapshotBytes, snapshotInterval, snapshotLimits);
    }

    /** Returns a copy with another {@link #requestTimeout}. */
    public RuntimeSettings withRequestTimeout(Duration value) {
        return new RuntimeSettings(timing, value, snapshotEntries, snapshotBytes, snapshotInterval, snapshotLimits);
    }

    /** Returns a copy with another {@link #snapshotEntries}. */
    public RuntimeSettings withSnapshotEntries(long value) {
        return new RuntimeSettings(timing, requestTimeout, value, snapshotBytes, snapshotInterval, snapshotLimits);
    }

    /** Returns a copy with another {@link #snapshotBytes}. */
    public RuntimeSettings withSnapshotBytes(long value) {
        return new RuntimeSettings(timing, requestTimeout, snapshotEntries, value, snapshotInterval, snapshotLimits);
    }

    /** Returns a copy with another {@link #snapshotInterval}. */
    public RuntimeSettings withSnapshotInterval(Duration value) {
        return new RuntimeSettings(timing, requestTimeout, snapshotEntries, snapshotBytes, value, snapshotLimits);
    }

    /** Returns a copy with another {@link #snapshotLimits}. */
    public RuntimeSettings withSnapshotLimits(SnapshotLimits value) {
        return new RuntimeSettings(timing, requestTimeout, snapshotEntries, snapshotBytes, snapshotInterval, value);
    }
}
