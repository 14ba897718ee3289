package io.jangada.objects;

import io.jangada.api.RaftNode;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.NodeFailedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.RaftException;
import io.jangada.objects.outcome.CommandRoute;
import io.jangada.session.Session;
import io.jangada.session.SessionClock;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.internal.ReopeningSession;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The sessions of an object on its node. Commands wait for one until their deadline, unless the node stops. */
final class SessionKeeper extends ReopeningSession<byte[]> {
    /** As much as the waiting commands of an open session can have. */
    private static final long MAX_WAITING_BYTES = Runtime.getRuntime().maxMemory() / 16;

    private final RaftNode<SessionReply<byte[]>> node;
    private final CommandRoute route;

    SessionKeeper(RaftNode<SessionReply<byte[]>> node, CommandRoute route, SessionOptions options, SessionClock clock) {
        super(options, clock, MAX_WAITING_BYTES);
        this.node = node;
        this.route = route;
    }

    @Override
    protected CompletableFuture<Session<byte[]>> open() {
        return Session.open(node, route::aroundSession, options, clock);
    }

    @Override
    protected @Nullable Throwable failedToOpen(Throwable why) {
        return why instanceof NodeFailedException || why instanceof NodeClosedException ? why : null;
    }

    @Override
    protected RaftException timedOut(Duration timeout) {
        return new NotLeaderException("The group has not answered for " + timeout.toMillis()
                + " ms, and the command had no effect. Start a majority of the members, or all for a new group");
    }

    @Override
    protected RuntimeException closedFailure() {
        return new NodeClosedException("The object was closed, and the command had no effect. Use another member");
    }
}
