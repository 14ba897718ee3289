package io.jangada.testkit.lab;

import io.jangada.core.message.HeartbeatRequest;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Repeats the latest heartbeat of a leader to a server that has stopped answering. So a server that was away briefly is
 * detected soon after its return, not at the next regular heartbeat.
 *
 * <p>A heartbeat is small, and harmless if there is another leader by now. Thread-safe.
 */
final class HeartbeatRetry {
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
    private static final int MAX_CALLS = 6;

    /** If the latest heartbeat is older, this node may no longer be the leader. */
    private static final long FRESH_NANOS = TimeUnit.MILLISECONDS.toNanos(120);

    private final LabTime time;
    private final PeerAvailability availability;
    private final Consumer<HeartbeatRequest> caller;
    private @Nullable HeartbeatRequest latest;
    private long madeAtNanos;
    private boolean watching;
    private int calls;

    HeartbeatRetry(LabTime time, PeerAvailability availability, Consumer<HeartbeatRequest> caller) {
        this.time = time;
        this.availability = availability;
        this.caller = caller;
    }

    /** Records a heartbeat that the node has made for this server, whether it is sent or not. */
    void heartbeatMade(HeartbeatRequest heartbeat) {
        synchronized (this) {
            latest = heartbeat;
            madeAtNanos = time.elapsedNanos();
            if (!availability.isOverdue(madeAtNanos)) {
                calls = 0;
            }
            if (watching) {
                return;
            }
        }
        repeatIfOverdue();
    }

    private void repeatIfOverdue() {
        HeartbeatRequest due;
        synchronized (this) {
            long now = time.elapsedNanos();
            boolean leads = now - madeAtNanos < FRESH_NANOS;
            watching = leads && calls < MAX_CALLS && availability.isOverdue(now);
            due = watching ? latest : null;
            calls += watching ? 1 : 0;
        }
        if (due != null) {
            time.after(PAUSE_NANOS, this::repeatIfOverdue);
            caller.accept(due);
        }
    }
}
