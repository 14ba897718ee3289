package io.jangada.objects;

import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.session.SessionReply;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/** The part of a member in which the two modes differ. */
interface ObjectMode<S> {
    void start();

    <R extends @Nullable Object> CompletableFuture<R> execute(Command<? super S, R> command, Executor callbacks);

    <R extends @Nullable Object> CompletableFuture<R> read(
            ReadLevel level, Query<? super S, R> query, Executor callbacks);

    RaftNode<SessionReply<byte[]>> node();

    RaftNode<SessionReply<byte[]>> nodeForClients();

    /** Answers the query of a remote client, within a read of {@link #nodeForClients}. */
    byte[] query(byte[] request);

    void requireOutside();

    CompletableFuture<?> stopDelivery();

    void closeSessions();

    boolean needsSnapshot();

    default void nodeClosed() {}
}
