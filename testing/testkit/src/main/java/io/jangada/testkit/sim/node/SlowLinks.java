package io.jangada.testkit.sim.node;

import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.world.Plans;
import io.jangada.testkit.sim.world.SimWorld;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The bandwidth and the queues of the links. If slow links are the only disturbance of a run, this class also checks
 * that they cause no election, and that no entry crosses a link twice.
 */
public final class SlowLinks {
    private static final long QUEUE_BYTES = 16 << 10;

    private final SimWorld world;
    private final Map<List<NodeId>, Long> busyUntilNanos = new HashMap<>();
    private final Map<NodeId, Long> sentIndexes = new HashMap<>();
    private final boolean onlyFault;
    private boolean disturbed;
    private long nanosPerByte;
    private long slowUntilNanos;

    SlowLinks(SimWorld world) {
        this.world = world;
        this.onlyFault = Plans.hasOnlySlowLinks(world.plan());
    }

    public void slowDown(long perByteNanos, long forNanos) {
        nanosPerByte = perByteNanos;
        slowUntilNanos = Math.min(world.plan().chaosNanos(), world.scheduler().now() + forNanos);
    }

    private static long payloadBytes(Message message) {
        Message content = ObservedGroups.contentOf(message);
        if (content instanceof AppendRequest append) {
            return append.entries().stream()
                    .mapToLong(entry -> entry.payload().length)
                    .sum();
        } else if (content instanceof SnapshotRequest piece) {
            return piece.chunk().length;
        }
        return ExtensionCodec.decode(content) instanceof ForwardRequest request ? request.command().length : 0;
    }

    private long backlogNanos(Message message) {
        return Math.max(
                0,
                busyUntilNanos.getOrDefault(List.of(message.from(), message.to()), 0L)
                        - world.scheduler().now());
    }

    /** Returns whether the queue of the link has no room for this message. */
    boolean drops(Message message) {
        return nanosPerByte > 0 && !onlyFault && backlogNanos(message) > QUEUE_BYTES * nanosPerByte;
    }

    /**
     * Returns the time until the link has carried a message.
     *
     * @param progress called repeatedly while its bytes arrive
     */
    long carry(Message message, Runnable progress) {
        long now = world.scheduler().now();
        if (nanosPerByte == 0 || now >= world.plan().chaosNanos()) {
            return 0;
        }
        long start = now + backlogNanos(message);
        long end = Math.max(start, Math.min(slowUntilNanos, start + payloadBytes(message) * nanosPerByte));
        busyUntilNanos.put(List.of(message.from(), message.to()), end);
        long interval = world.plan().timing().heartbeatIntervalNanos();
        for (long at = (start / interval + 1) * interval; at <= end; at += interval) {
            world.scheduler().at(at, progress);
        }
        return end - now;
    }

    /** Ends the checks, because a host has closed its replica or moves the leadership. */
    void disturbed() {
        disturbed = true;
    }

    /** Checks a message of the checked group. */
    void check(Message message) {
        if (!onlyFault
                || nanosPerByte == 0
                || disturbed
                || world.scheduler().now() >= world.plan().chaosNanos()) {
            return;
        }
        if (message instanceof TimeoutNow) {
            disturbed();
        } else if (message instanceof PreVoteRequest) {
            report(message, "starts an election");
        } else if (message instanceof AppendRequest append && !append.entries().isEmpty()) {
            Long previous = sentIndexes.put(append.to(), append.lastNewIndex());
            if (previous != null && previous > append.prevLogIndex()) {
                report(message, "repeats entries");
            }
        }
    }

    private void report(Message message, String what) {
        world.checks()
                .report(new SafetyViolation(
                        "SlowLinks", "node " + message.from() + " " + what + ", although no link has lost a message"));
    }
}
