package io.jangada.server.cluster;

import io.jangada.kv.KeyValueStore;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;

/** Changes the store to the newest format when all members can read it: snapshots bring its files to them. */
public final class FormatUpgrade {
    private static final Duration PAUSE = Duration.ofSeconds(1);

    private final KeyValueStore store;
    private final ClusterFeatures features;
    private boolean done;

    public FormatUpgrade(KeyValueStore store, ClusterFeatures features) {
        this.store = store;
        this.features = features;
    }

    /** Starts the checks on the timer's thread. */
    public void begin(ScheduledExecutorService timer) {
        RegularCheck.begin(timer, PAUSE, "check the versions of the members", this::check);
    }

    private void check() {
        if (!done && features.isAvailable(ClusterFeature.HISTORY_PERIODS)) {
            store.format().useFiles();
            done = true;
        }
    }
}
