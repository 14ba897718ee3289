package io.jangada.objects;

import io.jangada.api.ForwardingNode;
import io.jangada.api.RaftNode;
import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.spi.CommandIntake;
import io.jangada.objects.json.UnstorableException;
import io.jangada.session.SessionClock;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionReply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The node as local and remote callers use it: their commands wait for the schema and for the backlog of events. */
final class GatedNode extends ForwardingNode<SessionReply<byte[]>> implements CommandIntake<SessionReply<byte[]>> {
    private static final int KIND_OFFSET = SessionCommand.EXECUTE_HEADER_BYTES + 1;

    private final SchemaGate gate;
    private final EventBacklog events;
    private final SessionClock clock;

    GatedNode(RaftNode<SessionReply<byte[]>> node, SchemaGate gate, EventBacklog events, SessionClock clock) {
        super(node);
        this.gate = gate;
        this.events = events;
        this.clock = clock;
    }

    @Override
    public CompletableFuture<SessionReply<byte[]>> proposeOwned(byte[] command, Duration timeout) {
        return propose(command, timeout);
    }

    @Override
    public CompletableFuture<SessionReply<byte[]>> propose(byte[] command, Duration timeout) {
        // The commands that manage a session are shorter.
        boolean executes = command.length > KIND_OFFSET;
        if (executes && command[KIND_OFFSET] != RequestCodec.COMMAND) {
            return CompletableFuture.failedFuture(
                    new CommandRejectedException("The bytes are no Command. Send it with a ReplicatedClient", null));
        } else if (executes && events.holdsCommands() && node().status().failure() == null) {
            // The session repeats the command until its deadline.
            return CompletableFuture.failedFuture(new OverloadedException(EventBacklog.FULL));
        } else if (gate.isEnabled()) {
            return node().propose(command, timeout);
        } else if (!gate.isSettled()) {
            return afterAttempt(command, timeout);
        }
        return node().propose(command, timeout)
                .exceptionallyCompose(failure -> needsNewSchema(failure)
                        ? afterAttempt(command, timeout)
                        : CompletableFuture.failedFuture(failure));
    }

    /** Waits for a part of the timeout, because the session would take a late answer for an unknown outcome. */
    private CompletableFuture<SessionReply<byte[]>> afterAttempt(byte[] command, Duration timeout) {
        CompletableFuture<Void> waited = gate.attempt().copy();
        clock.after(timeout.toNanos() / 2, () -> waited.complete(null));
        return waited.thenCompose(done -> gate.isSettled()
                        ? node().propose(command, timeout.minus(timeout.dividedBy(2)))
                        : CompletableFuture.failedFuture(
                                new NotLeaderException("The members have not reported their versions yet. Try again")))
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        needsNewSchema(failure)
                                ? new CommandRejectedException(
                                        ObjectReplies.causeOf(failure).getMessage() + ": " + gate.obstacle(), null)
                                : failure));
    }

    private static boolean needsNewSchema(Throwable failure) {
        return ObjectReplies.causeOf(failure).getCause() instanceof UnstorableException why && why.isUnknown();
    }
}
