package io.jangada.session;

import io.jangada.api.RaftNode;
import io.jangada.api.internal.SessionFormat;
import io.jangada.api.spi.CommandIntake;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Sends the commands of a session to a node of this process, without copying them and with the timeout of the attempt.
 */
record NodeProposer<R>(CommandIntake<SessionReply<R>> node) implements Proposer<R> {

    static <R> Proposer<R> to(RaftNode<SessionReply<R>> node) {
        return node instanceof CommandIntake<SessionReply<R>> intake
                ? new NodeProposer<>(intake)
                : command -> SessionFormat.proposing(command, () -> node.propose(command));
    }

    @Override
    public CompletableFuture<SessionReply<R>> propose(byte[] command) {
        return SessionFormat.proposing(command, () -> node.propose(command));
    }

    @Override
    public CompletableFuture<SessionReply<R>> propose(byte[] command, Duration timeout) {
        return SessionFormat.proposing(command, () -> node.proposeOwned(command, timeout));
    }
}
