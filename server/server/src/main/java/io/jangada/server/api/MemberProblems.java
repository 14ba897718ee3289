package io.jangada.server.api;

import io.jangada.api.NodeStatus;
import io.jangada.core.membership.Epochs;
import io.jangada.core.model.DiskStall;
import io.jangada.kv.model.Alarm;
import io.jangada.server.api.call.Backend;
import io.jangada.server.cluster.DamageWatch;
import io.jangada.server.cluster.Rebuild;
import io.jangada.server.net.ServerError;
import java.util.ArrayList;
import java.util.List;

/** Describes the problems of a member for the response to {@code status}. */
final class MemberProblems {
    private static final long NANOS_PER_MILLISECOND = 1_000_000;

    private MemberProblems() {}

    static List<String> of(NodeStatus status, Backend backend) {
        Rebuild rebuild = backend.rebuild();
        DamageWatch damage = backend.damage();
        List<String> problems = new ArrayList<>();
        if (status.raft().leader().isNone()) {
            problems.add(ServerError.NO_LEADER.text());
        } else if (rebuild.lacksSpace()) {
            problems.add(ServerError.BEHIND_FULL_DISK.text());
        } else if (!rebuild.mayAnswer()) {
            problems.add(ServerError.REBUILDING.text());
        }
        if (rebuild.awaitsEpoch()) {
            problems.add("the member waits for " + Epochs.WAIT);
        }
        long waitSeconds = backend.store().leases().remainingWaitSeconds();
        if (waitSeconds >= 0) {
            problems.add("no leases are granted for another " + waitSeconds + " s, because clients can hold locks from"
                    + " before the restore or recovery. If they have all stopped, run 'jangada lease end-wait'");
        }
        backend.alarms().all().forEach(alarm -> problems.add(textOf(alarm)));
        backend.writes().quota().ownShortage().ifPresent(problems::add);
        damage.found().ifPresent(problems::add);
        damage.failedSnapshot(status.raft().snapshotIndex())
                .ifPresent(reason -> problems.add("snapshots fail, so the log grows: " + reason));
        DiskStall stall = status.disk().stall();
        if (stall.isThere()) {
            problems.add("the disk has not responded for " + stall.forNanos() / NANOS_PER_MILLISECOND + " ms; "
                    + stall.waitingWrites() + " writes are waiting");
        }
        Throwable failure = status.failure();
        if (failure != null) {
            problems.add("node failed: " + failure);
        }
        return problems;
    }

    /** Returns the text that etcd has for the alarm, with the detail. */
    private static String textOf(Alarm alarm) {
        String member = alarm.member() == 0 ? "" : "memberID:" + Long.toUnsignedString(alarm.member()) + " ";
        return member + "alarm:" + alarm.type() + " " + alarm.detail();
    }
}
