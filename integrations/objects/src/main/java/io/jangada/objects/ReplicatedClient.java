package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.api.ReadLevel;
import io.jangada.remote.RemoteClient;
import io.jangada.session.ResultCodec;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Calls a {@link Replicated} object from a program that is not a member. The members must
 * {@linkplain Replicated.Builder#serve serve} it. Retries, errors and threads are those of {@link RemoteClient}.
 *
 * <pre>{@code
 * try (ReplicatedClient<Bank> bank = ReplicatedClient.start(List.of("10.0.0.1:7100", "10.0.0.2:7100"))) {
 *     long balance = bank.execute(new Deposit("ana", 500)).join();
 * }
 * }</pre>
 *
 * @param <S> the state
 */
public final class ReplicatedClient<S> implements AutoCloseable {
    private final RemoteClient<byte[]> remote;
    private final RequestCodec commands = new RequestCodec(RequestCodec.COMMAND);
    private final RequestCodec queries = new RequestCodec(RequestCodec.QUERY);
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();

    private ReplicatedClient(RemoteClient<byte[]> remote) {
        this.remote = remote;
    }

    /** Returns a client that connects to these {@code host:port} addresses in the background. */
    public static <S> ReplicatedClient<S> start(List<String> addresses) throws IOException {
        return start(addresses, client -> {});
    }

    /**
     * Returns a client with further settings, such as TLS. The function must not start the client. If it sets
     * {@code options}, they need {@code withWaiting(true)} to wait under backpressure.
     */
    public static <S> ReplicatedClient<S> start(List<String> addresses, Consumer<RemoteClient.Builder<?>> settings)
            throws IOException {
        RemoteClient.Builder<byte[]> builder =
                RemoteClient.builder(addresses, ResultCodec.BYTES).options(ObjectMember.OPTIONS);
        settings.accept(builder);
        return new ReplicatedClient<>(builder.start());
    }

    /** Applies a command exactly once, as {@link Replicated#execute} does. */
    public <R extends @Nullable Object> CompletableFuture<R> execute(Command<? super S, R> command) {
        return commands.call(requireNonNull(command, "command"), remote::propose, this::complete);
    }

    /** Runs a registered query. The result includes every command that had completed before. */
    public <R extends @Nullable Object> CompletableFuture<R> read(Query<? super S, R> query) {
        return read(ReadLevel.LINEARIZABLE, query);
    }

    /** Runs a registered query with another consistency. */
    public <R extends @Nullable Object> CompletableFuture<R> read(ReadLevel level, Query<? super S, R> query) {
        return queries.call(requireNonNull(query, "query"), bytes -> remote.read(level, bytes), this::complete);
    }

    /** Sets the class loader of this application for a callback, because all clients of a JVM share their threads. */
    private void complete(Runnable task) {
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        thread.setContextClassLoader(loader);
        try {
            task.run();
        } finally {
            thread.setContextClassLoader(previous);
        }
    }

    @Override
    public void close() {
        remote.close();
    }
}
