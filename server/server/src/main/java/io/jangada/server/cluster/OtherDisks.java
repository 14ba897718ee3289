package io.jangada.server.cluster;

import com.google.protobuf.InvalidProtocolBufferException;
import io.jangada.api.RaftNode;
import io.jangada.api.internal.MemberReports;
import io.jangada.api.spi.Clock;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.admin.Disk;
import io.jangada.etcd.admin.MemberReport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** Asks the other voters whether they have the disk space to continue without this member. */
final class OtherDisks {
    private static final Duration REPORT_LIMIT = Duration.ofSeconds(2);
    /** A voter that is silent for less than this can be in a restart, which must not cost the history. */
    private static final long RESTART_NANOS = Duration.ofMinutes(1).toNanos();

    private final RaftNode<?> node;
    private final Clock clock;
    private final Map<NodeId, Long> silentSinceNanos = new ConcurrentHashMap<>();

    OtherDisks(RaftNode<?> node, Clock clock) {
        this.node = node;
        this.clock = clock;
    }

    /** Returns the part of the usable bytes above the level at which a node accepts commands again. */
    static long freeBytes(long usableBytes, long reserveBytes) {
        return usableBytes - reserveBytes / 4 * 5;
    }

    /** Returns whether this member votes, and the other voters with this many free bytes are no quorum. */
    CompletableFuture<Boolean> needThisMember(long neededBytes, Executor executor) {
        NodeId self = node.status().raft().self();
        List<NodeId> voters = node.status().raft().currentMembership().voters();
        // With fewer than three voters, every quorum needs this member.
        if (!voters.contains(self) || voters.size() < 3 || !(node instanceof MemberReports members)) {
            return CompletableFuture.completedFuture(voters.contains(self));
        }
        return members.collectReports(REPORT_LIMIT)
                .thenApplyAsync(
                        reports -> {
                            long withSpace = voters.stream()
                                    .filter(voter ->
                                            !voter.equals(self) && hasSpace(voter, reports.get(voter), neededBytes))
                                    .count();
                            return withSpace <= voters.size() / 2;
                        },
                        executor);
    }

    private boolean hasSpace(NodeId voter, byte @Nullable [] report, long neededBytes) {
        if (report == null) {
            long nowNanos = clock.nanoTime();
            return nowNanos - silentSinceNanos.computeIfAbsent(voter, _ -> nowNanos) < RESTART_NANOS;
        }
        silentSinceNanos.remove(voter);
        try {
            Disk disk = MemberReport.parseFrom(report).getState().getDisk();
            return freeBytes(disk.getUsableBytes(), disk.getReserveBytes()) >= neededBytes;
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("cannot read the report of member " + voter, e);
        }
    }
}
