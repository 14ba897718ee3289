package io.jangada.node.observe;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.GroupId;
import io.jangada.api.MetricsListener;
import io.jangada.api.spi.Clock;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import jdk.jfr.FlightRecorder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The metrics listeners of a node. Thread-safe. */
public final class Meters {
    private static final Logger LOG = LoggerFactory.getLogger(Meters.class);

    private static final MetricsListener[] NONE = {};

    private final Clock clock;
    private final @Nullable GroupId group;
    /** Replaced at each change, and never modified. */
    private volatile MetricsListener[] listeners = NONE;

    private @Nullable Restored lastRestored;

    /** The latest restored snapshot. The first one is often restored before a listener can be added. */
    private record Restored(long bytes, long nanos) {}

    /** @param group the group that log lines name. The shared journal of a host calls listeners outside its scope */
    public Meters(Clock clock, @Nullable GroupId group) {
        this.clock = clock;
        this.group = group;
    }

    public synchronized void add(MetricsListener listener) {
        MetricsListener[] next = Arrays.copyOf(listeners, listeners.length + 1);
        next[next.length - 1] = listener;
        listeners = next;
        Restored missed = lastRestored;
        if (missed != null) {
            call(listener, added -> added.snapshotRestored(missed.bytes(), missed.nanos()));
        }
    }

    public synchronized void remove(MetricsListener listener) {
        List<MetricsListener> next = new ArrayList<>(List.of(listeners));
        next.remove(listener);
        listeners = next.toArray(NONE);
    }

    /** Returns whether there is a listener. Without one, measure nothing. */
    public boolean isOn() {
        return listeners.length > 0;
    }

    /** Returns whether JFR was started. Otherwise, create no event: the first one would load JFR, for 0.25 s. */
    public static boolean hasRecorder() {
        return FlightRecorder.isInitialized();
    }

    public long nanoTime() {
        return clock.nanoTime();
    }

    /** Calls all listeners with a measurement. */
    public void each(Consumer<MetricsListener> call) {
        for (MetricsListener listener : listeners) {
            call(listener, call);
        }
    }

    private void call(MetricsListener listener, Consumer<MetricsListener> call) {
        try {
            call.accept(listener);
        } catch (Throwable e) {
            // The next call would probably fail too.
            remove(listener);
            LOG.warn(inGroup(group, "the metrics listener {} threw an exception and gets no more calls"), listener, e);
        }
    }

    synchronized void restored(long bytes, long nanos) {
        lastRestored = new Restored(bytes, nanos);
        each(listener -> listener.snapshotRestored(bytes, nanos));
    }
}
