package io.jangada.session;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Sends the commands of a {@link Session} to the group. Implement it to use several nodes, or a network protocol of
 * your own:
 *
 * <pre>{@code
 * Proposer<Long> anyNode = command -> nodes.get(turn.getAndIncrement() % nodes.size()).propose(command);
 * }</pre>
 *
 * @param <R> the result of a command
 */
@FunctionalInterface
public interface Proposer<R extends @Nullable Object> {

    /**
     * Replicates and applies a command, as {@link io.jangada.api.RaftNode#propose} does. Called by any thread; must not
     * block.
     *
     * <p>The session retries only if the future fails with a {@link io.jangada.api.error.RaftException}.
     */
    CompletableFuture<SessionReply<R>> propose(byte[] command);

    /**
     * Replicates and applies a command within a timeout. By default calls {@link #propose(byte[])} and ignores the
     * timeout.
     *
     * <p>Override this method if you can end a request in time. If no leader accepts a command until the deadline, the
     * session then reports that it had no effect ({@link io.jangada.api.error.RaftException#safeToRetry}), instead of
     * an unknown outcome.
     *
     * @param command the command. The session does not modify this array
     * @param timeout the time until the future must complete
     */
    default CompletableFuture<SessionReply<R>> propose(byte[] command, Duration timeout) {
        return propose(command);
    }
}
