package io.jangada.testkit.sim.world;

import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.Digest;
import io.jangada.testkit.sim.Scheduler;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The events of a simulation: a hash that is the same for equal runs, and an optional text with one line per event and
 * one column per node.
 *
 * <p>The text has the last {@value #MAX_LINES} lines.
 */
public final class TraceLog {
    private static final int MAX_LINES = 50_000;
    private static final int COLUMN = 34;

    private final Scheduler scheduler;
    private final List<NodeId> columns;
    private final boolean keepText;
    private final Deque<String> lines = new ArrayDeque<>();
    /** The trace that keeps the events: this one, or that of the whole simulation. */
    private final TraceLog root;

    private final String prefix;
    private long hash;

    TraceLog(Scheduler scheduler, List<NodeId> columns, boolean keepText) {
        this(scheduler, columns, keepText, null, "");
    }

    private TraceLog(
            Scheduler scheduler, List<NodeId> columns, boolean keepText, @Nullable TraceLog root, String prefix) {
        this.root = root == null ? this : root;
        this.prefix = prefix;
        this.scheduler = scheduler;
        this.columns = List.copyOf(columns);
        this.keepText = keepText;
    }

    /** Returns a trace that adds its events to this one, each with a prefix. */
    TraceLog withPrefix(String text) {
        return new TraceLog(scheduler, columns, keepText, root, text);
    }

    /** Records an event at this node. {@code text} is called only if the trace is kept. */
    public void on(NodeId node, long fingerprint, Supplier<String> text) {
        root.note(Digest.mix(node.value(), fingerprint));
        if (keepText) {
            int column = columns.indexOf(node);
            root.add("|" + " ".repeat(COLUMN - 1), column, prefix + text.get());
        }
    }

    /** Records an event of the whole simulation. */
    public void world(long fingerprint, Supplier<String> text) {
        root.note(fingerprint);
        if (keepText) {
            root.keep(time() + " -- " + prefix + text.get());
        }
    }

    private void note(long fingerprint) {
        hash = Digest.mix(Digest.mix(hash, scheduler.now()), fingerprint);
    }

    private void add(String empty, int column, String text) {
        StringBuilder line = new StringBuilder(time()).append(' ');
        line.append(empty.repeat(column)).append("| ").append(text);
        keep(line.toString());
    }

    private String time() {
        return String.format("%12.3f", scheduler.now() / 1e6);
    }

    private void keep(String line) {
        if (lines.size() == MAX_LINES) {
            lines.removeFirst();
        }
        lines.addLast(line);
    }

    /** Returns a hash of all events so far, with their times and order. */
    public long hash() {
        return hash;
    }

    /**
     * Returns the text: a header, then one line per event, with times in milliseconds. Empty if no trace was requested.
     */
    public List<String> lines() {
        if (!keepText) {
            return List.of();
        }
        StringBuilder head = new StringBuilder("          ms ");
        for (NodeId node : columns) {
            head.append(String.format("| %-" + (COLUMN - 2) + "s", "node " + node));
        }
        Deque<String> all = new ArrayDeque<>(lines);
        all.addFirst(head.toString());
        return List.copyOf(all);
    }
}
