package io.jangada.remote;

import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.error.RaftException;
import io.jangada.session.SessionReply;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The default handler. It passes commands to the node, and runs queries on the thread that applies commands. */
record NodeHandler<R>(RaftNode<SessionReply<R>> node, UnaryOperator<byte[]> queries, int maxResultBytes)
        implements RemoteHandler<R> {
    @Override
    public CompletableFuture<SessionReply<R>> propose(byte[] command, Duration timeout) {
        // Not proposeOwned, which shortens the timeout.
        return node.propose(command, timeout);
    }

    @Override
    public CompletableFuture<byte[]> read(ReadLevel level, byte[] query, Runnable started) {
        // A cancelled read stays in the queue of the node, but the memory budget has released its bytes.
        AtomicReference<byte @Nullable []> wanted = new AtomicReference<>(query);
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        result.whenComplete((bytes, why) -> wanted.set(null));
        node.read(level, () -> run(wanted.get(), started)).whenComplete((bytes, why) -> {
            if (why == null) {
                result.complete(bytes);
            } else {
                result.completeExceptionally(why);
            }
        });
        return result;
    }

    private byte[] run(byte @Nullable [] query, Runnable started) {
        if (query == null) {
            throw new CancellationException();
        }
        started.run();
        try {
            return NodeRequests.copyOf(queries.apply(query), maxResultBytes);
        } catch (RaftException e) {
            throw new IllegalStateException(e); // It is not from the node, so the client must not repeat the read.
        }
    }
}
