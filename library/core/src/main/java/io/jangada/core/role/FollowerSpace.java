package io.jangada.core.role;

import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.model.NodeId;
import io.jangada.core.quorum.Quorum;
import io.jangada.core.read.HeartbeatRounds;
import java.util.Set;
import java.util.TreeSet;

/**
 * Decides whether a quorum has the disk space to commit a command. Without one, an appended command would time out, and
 * would block the later commands that free space.
 */
final class FollowerSpace {
    private final Context context;
    private final HeartbeatRounds rounds;
    private final Set<NodeId> exhausted = new TreeSet<>();
    private boolean needsReports;

    FollowerSpace(Context context, HeartbeatRounds rounds) {
        this.context = context;
        this.rounds = rounds;
    }

    void observe(HeartbeatResponse response) {
        needsReports = false;
        if (response.delayNanos() == HeartbeatResponse.NO_SPACE) {
            exhausted.add(response.from());
        } else {
            exhausted.remove(response.from());
        }
    }

    boolean admits(byte[] command) {
        boolean admits = exhausted.isEmpty()
                || Quorum.isMajority(context.membership(), this::canStore)
                || context.disk.space().canFreeSpace(command);
        needsReports |= !admits;
        return admits;
    }

    private boolean canStore(NodeId node) {
        return !exhausted.contains(node)
                && rounds.unheardForNanos(node, context.now())
                        < context.config.timing().electionTimeoutMaxNanos();
    }

    /** Returns true after a rejection. An idle leader then sends heartbeats, because a report may have been lost. */
    boolean needsReports() {
        return needsReports;
    }
}
