package io.jangada.testkit.cluster;

import io.jangada.api.NodeStatus;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.NodeId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Records what a test cluster does, for the messages of failures. Wakes threads that wait for a change. */
final class ClusterEvents {
    private static final int MAX_LINES = 200;
    private static final int MAX_LINE = 200;

    private final long startNanos = System.nanoTime();
    private final Deque<String> lines = new ArrayDeque<>();
    private long dropped;

    /** Returns a listener that records the changes of a node. */
    Consumer<NodeStatus> listener(String node) {
        return new Consumer<>() {
            private String last = "";

            @Override
            public void accept(NodeStatus status) {
                String text = describe(status);
                if (text.equals(last)) {
                    wake();
                } else {
                    last = text;
                    add(node + " " + text);
                }
            }
        };
    }

    private static String describe(NodeStatus status) {
        RaftStatus raft = status.raft();
        List<Long> members =
                raft.currentMembership().members().stream().map(NodeId::value).toList();
        String role = raft.role().name().toLowerCase(Locale.ROOT).replace('_', ' ');
        return switch (status.health()) {
            case FAILED -> "has failed: " + status.failure();
            case CLOSED -> "has stopped";
            case RUNNING ->
                "is " + role + " in term " + raft.term()
                        + (raft.leads() || raft.leader().isNone()
                                ? ""
                                : " of node " + raft.leader().value())
                        + ", members " + members;
        };
    }

    private synchronized void wake() {
        notifyAll();
    }

    synchronized void add(String event) {
        if (lines.size() == MAX_LINES) {
            lines.removeFirst();
            dropped++;
        }
        double seconds = (System.nanoTime() - startNanos) / 1e9;
        String line = String.format(Locale.ROOT, "%8.3f s  %s", seconds, event);
        lines.addLast(line.length() > MAX_LINE ? line.substring(0, MAX_LINE) + "…" : line);
        notifyAll();
    }

    /**
     * Waits until a condition returns a value. Checks it after each event.
     *
     * @return the value, or empty after the time limit
     */
    <T> Optional<T> await(Supplier<Optional<T>> condition, Duration limit) {
        long untilNanos = System.nanoTime() + limit.toNanos();
        synchronized (this) {
            Optional<T> value = condition.get();
            long leftNanos = untilNanos - System.nanoTime();
            while (value.isEmpty() && leftNanos > 0) {
                try {
                    TimeUnit.NANOSECONDS.timedWait(this, leftNanos);
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                    throw new IllegalStateException("interrupted while waiting for the cluster", e);
                }
                value = condition.get();
                leftNanos = untilNanos - System.nanoTime();
            }
            return value;
        }
    }

    /** Returns all lines, the oldest first. */
    @Override
    public synchronized String toString() {
        String more = dropped == 0 ? "" : "  (" + dropped + " earlier events)\n";
        return more + String.join("\n", lines);
    }
}
