package io.jangada.node.observe;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.MetricsListener;
import io.jangada.api.spi.Clock;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import jdk.jfr.FlightRecorder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The metrics listeners of a node. Thread-safe. */
public final class Meters {
    private static final Logger LOG = LoggerFactory.getLogger(Meters.class);

    private final Clock clock;
    private final List<MetricsListener> listeners = new CopyOnWriteArrayList<>();
    private @Nullable Restored lastRestored;

    /** The latest restored snapshot. The first one is often restored before a listener can be added. */
    private record Restored(long bytes, long nanos) {}

    public Meters(Clock clock) {
        this.clock = clock;
    }

    public synchronized void add(MetricsListener listener) {
        listeners.add(listener);
        Restored missed = lastRestored;
        if (missed != null) {
            call(listener, added -> added.snapshotRestored(missed.bytes(), missed.nanos()));
        }
    }

    public void remove(MetricsListener listener) {
        listeners.remove(listener);
    }

    /** Returns whether there is a listener. Without one, measure nothing. */
    public boolean isOn() {
        return !listeners.isEmpty();
    }

    /** Returns whether JFR was started. Otherwise, create no event: the first one would load JFR, for 0.25 s. */
    public static boolean hasRecorder() {
        return FlightRecorder.isInitialized();
    }

    public long nanoTime() {
        return clock.nanoTime();
    }

    /** Calls all listeners. */
    public void each(Consumer<MetricsListener> call) {
        for (MetricsListener listener : listeners) {
            call(listener, call);
        }
    }

    /** Calls a listener. Removes it if it throws an exception, because the next call would probably throw it again. */
    private void call(MetricsListener listener, Consumer<MetricsListener> call) {
        try {
            call.accept(listener);
        } catch (Throwable e) {
            remove(listener);
            LOG.warn(inGroup("the metrics listener {} threw an exception and gets no more calls"), listener, e);
        }
    }

    synchronized void restored(long bytes, long nanos) {
        lastRestored = new Restored(bytes, nanos);
        each(listener -> listener.snapshotRestored(bytes, nanos));
    }
}
