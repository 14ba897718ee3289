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

/**
 * The metrics listeners of a node. Each measurement of a batch or message has its own method, which allocates nothing.
 * Thread-safe.
 */
public final class Meters {
    private static final Logger LOG = LoggerFactory.getLogger(Meters.class);

    private final Clock clock;
    private final @Nullable GroupId group;
    /** Replaced at each change, and never modified. */
    private volatile MetricsListener[] listeners = {};

    private @Nullable Restored lastRestored;

    /** The latest restored snapshot. The first one is often restored before a listener can be added. */
    private record Restored(long bytes, long nanos) {}

    /** Creates the meters of a node that runs on no host. */
    public Meters(Clock clock) {
        this(clock, null);
    }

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
        listeners = next.toArray(new MetricsListener[0]);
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

    public void commandsTaken(int commands, long nanos) {
        for (MetricsListener listener : listeners) {
            try {
                listener.commandsTaken(commands, nanos);
            } catch (Throwable e) {
                failed(listener, e);
            }
        }
    }

    public void commandsCommitted(int commands, long nanos) {
        for (MetricsListener listener : listeners) {
            try {
                listener.commandsCommitted(commands, nanos);
            } catch (Throwable e) {
                failed(listener, e);
            }
        }
    }

    public void commandsCompleted(int commands, long nanos) {
        for (MetricsListener listener : listeners) {
            try {
                listener.commandsCompleted(commands, nanos);
            } catch (Throwable e) {
                failed(listener, e);
            }
        }
    }

    public void readsTaken(int reads) {
        for (MetricsListener listener : listeners) {
            try {
                listener.readsTaken(reads);
            } catch (Throwable e) {
                failed(listener, e);
            }
        }
    }

    public void entriesWritten(int entries, long bytes, long writeNanos, long syncNanos) {
        for (MetricsListener listener : listeners) {
            try {
                listener.entriesWritten(entries, bytes, writeNanos, syncNanos);
            } catch (Throwable e) {
                failed(listener, e);
            }
        }
    }

    public void entriesApplied(long entries, long nanos) {
        for (MetricsListener listener : listeners) {
            try {
                listener.entriesApplied(entries, nanos);
            } catch (Throwable e) {
                failed(listener, e);
            }
        }
    }

    public void loopWorked(long nanos) {
        for (MetricsListener listener : listeners) {
            try {
                listener.loopWorked(nanos);
            } catch (Throwable e) {
                failed(listener, e);
            }
        }
    }

    public void messageHandled(String type, long nanos) {
        for (MetricsListener listener : listeners) {
            try {
                listener.messageHandled(type, nanos);
            } catch (Throwable e) {
                failed(listener, e);
            }
        }
    }

    /** Calls all listeners with a rare measurement. */
    public void each(Consumer<MetricsListener> call) {
        for (MetricsListener listener : listeners) {
            call(listener, call);
        }
    }

    private void call(MetricsListener listener, Consumer<MetricsListener> call) {
        try {
            call.accept(listener);
        } catch (Throwable e) {
            failed(listener, e);
        }
    }

    /** Removes the listener, because the next call would probably fail too. */
    private void failed(MetricsListener listener, Throwable cause) {
        remove(listener);
        LOG.warn(inGroup(group, "the metrics listener {} threw an exception and gets no more calls"), listener, cause);
    }

    synchronized void restored(long bytes, long nanos) {
        lastRestored = new Restored(bytes, nanos);
        each(listener -> listener.snapshotRestored(bytes, nanos));
    }
}
