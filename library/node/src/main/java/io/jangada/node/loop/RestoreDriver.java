package io.jangada.node.loop;

import io.jangada.api.error.RaftException;
import io.jangada.core.model.Entry;
import io.jangada.node.NodeConfig;
import io.jangada.node.apply.Applier;
import io.jangada.node.apply.LoggedBackup;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.RestoreRequest;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Takes a restore from the inbox and runs it. A part of the {@link NodeLoop}; only its thread uses this. */
final class RestoreDriver {
    /** The interval at which an open restore looks at the progress of the applier and at an interrupt. */
    private static final long POLL_NANOS = 10_000_000;

    private static final int MAX_PIECE_BYTES = 256 << 10;
    private static final int MIN_PIECE_BYTES = 32;

    private final NodeLoop<?> loop;
    private final Applier<?> applier;
    private final Inbox<?> inbox;
    private final int pieceBytes;
    private final long holdNanos;
    private @Nullable RestoreSteps open;

    RestoreDriver(NodeConfig config, NodeLoop<?> loop, Applier<?> applier, Inbox<?> inbox) {
        this.loop = loop;
        this.applier = applier;
        this.inbox = inbox;
        // The uncommitted pieces and the entry that cancels them fit into one append. A follower whose disk the backup
        // has filled accepts only that append.
        int entryBytes = config.raft().limits().maxAppendBytes() / (RestoreSteps.WINDOW + 1);
        int contentBytes = entryBytes - Entry.weightOf(LoggedBackup.MAX_HEADER_BYTES);
        this.pieceBytes = Math.max(MIN_PIECE_BYTES, Math.min(MAX_PIECE_BYTES, contentBytes));
        this.holdNanos = Math.min(
                config.raft().timing().electionTimeoutMaxNanos(),
                TimeUnit.NANOSECONDS.convert(config.requestTimeout()) / 2);
    }

    /** Advances the restore, if there is one. */
    void run(long nowNanos) {
        RestoreRequest request = inbox.restore();
        if (request == null) {
            return;
        }
        if (open == null) {
            open = new RestoreSteps(request, loop, applier, inbox, pieceBytes, holdNanos);
        }
        if (open.run(nowNanos)) {
            open = null;
        }
    }

    /** Returns the time of the next call of {@link #run}. */
    long deadlineNanos(long nowNanos) {
        RestoreRequest request = inbox.restore();
        return request == null ? Long.MAX_VALUE : Math.min(nowNanos + POLL_NANOS, request.deadlineNanos);
    }

    /** Fails the restore, because the node stops. */
    void fail(Supplier<RaftException> withoutEffect) {
        RestoreSteps stopped = open;
        open = null;
        RestoreRequest request = inbox.restore();
        if (request != null) {
            inbox.restoreEnded(request);
            request.future.fail(
                    stopped != null && stopped.mayTakeEffect()
                            ? RestoreSteps.unknown("this node has stopped")
                            : withoutEffect.get());
        }
    }
}
