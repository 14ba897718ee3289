package io.jangada.server.cluster;

import io.jangada.kv.KeyValueStore;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;

/** Lets snapshots consist of the files of the store when all members can read them. Until then, they are streams. */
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
        if (!done && features.isAvailable(ClusterFeature.SNAPSHOT_FILES)) {
            store.format().useFiles();
            done = true;
        }
    }
}
