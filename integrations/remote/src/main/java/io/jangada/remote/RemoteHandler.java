package io.jangada.remote;

import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionReply;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Executes the requests of remote clients, for example to run queries on other threads. The server calls it on its
 * network threads, so the methods must not block. Each array belongs to its receiver.
 *
 * @param <R> the result of a command
 */
public interface RemoteHandler<R extends @Nullable Object> {
    /**
     * Executes a valid {@link SessionCommand}. Pass this array to {@link RaftNode#propose(byte[], Duration)} in the
     * calling thread, which keeps the order of the commands.
     */
    CompletableFuture<SessionReply<R>> propose(byte[] command, Duration timeout);

    /**
     * Answers a query.
     *
     * <ul>
     *   <li>If the server completes the future, no client waits for the result. Stop the query.
     *   <li>If a started query fails with a {@link io.jangada.api.error.ReadTimeoutException}, the read ends with it.
     *       With an exception that is no {@code RaftException}, it ends with a {@link NoResultException}.
     *   <li>After any other failure, the client repeats the read.
     * </ul>
     *
     * @param started call it when the query starts to run. The client then waits until its deadline. Without that call,
     *     it tries another member after the request timeout of the node
     */
    CompletableFuture<byte[]> read(ReadLevel level, byte[] query, Runnable started);
}
