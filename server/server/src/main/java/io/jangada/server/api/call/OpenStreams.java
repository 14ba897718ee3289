package io.jangada.server.api.call;

import io.jangada.server.cluster.LeaderWatch;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The calls that last until something happens. They must end before the server can stop. Thread-safe. */
public final class OpenStreams {
    private final Set<Runnable> stops = ConcurrentHashMap.newKeySet();
    private final LeaderWatch watch;
    private final Duration leaderPatience;
    private volatile boolean stopping;

    /** Creates an empty set. Streams of clients that require a leader end if there is none for this time. */
    public OpenStreams(LeaderWatch watch, Duration leaderPatience) {
        this.watch = watch;
        this.leaderPatience = leaderPatience;
    }

    /** Adds the action that ends a call. It runs when the server stops, immediately if it is already stopping. */
    public void add(Runnable stop) {
        stops.add(stop);
        if (stopping) {
            stop.run();
        }
    }

    public void remove(Runnable stop) {
        stops.remove(stop);
    }

    boolean leaderKnown() {
        return watch.leaderKnown();
    }

    long leaderPatienceNanos() {
        return leaderPatience.toNanos();
    }

    /** Ends all current calls. */
    public void endCurrent() {
        stops.forEach(Runnable::run);
    }

    /** Ends all calls, also later ones. Their clients then continue with another member. */
    public void endAll() {
        stopping = true;
        stops.forEach(Runnable::run);
    }
}
