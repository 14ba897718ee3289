package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.api.ReadLevel;
import io.jangada.api.error.CommandRejectedException;
import io.jangada.objects.json.Binding;
import io.jangada.objects.json.Bindings;
import io.jangada.objects.json.RequestBindings;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.json.ValueBinding;
import io.jangada.objects.outcome.RequestCodec;
import io.jangada.remote.RemoteClient;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionOptions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Calls a {@link Replicated} object from a program that is not a member. The members must
 * {@linkplain Replicated.Builder#serve serve} it. Retries, errors and threads are those of {@link RemoteClient}.
 *
 * <pre>{@code
 * try (ReplicatedClient<Bank> bank = ReplicatedClient.start(addresses, client -> client.secret(file))) {
 *     long balance = bank.execute(new Deposit("ana", 500)).join();
 * }
 * }</pre>
 *
 * @param <S> the state
 */
public final class ReplicatedClient<S> implements AutoCloseable {
    private final RemoteClient<byte[]> remote;
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private final Map<Class<?>, RequestBindings> boundCommands = new ConcurrentHashMap<>();
    private final Map<Class<?>, RequestBindings> boundQueries = new ConcurrentHashMap<>();
    private final Map<Class<?>, Binding> values = new ConcurrentHashMap<>();

    private ReplicatedClient(RemoteClient<byte[]> remote) {
        this.remote = remote;
    }

    /** Returns a client that connects to these loopback addresses, as {@code host:port}, in the background. */
    public static <S> ReplicatedClient<S> start(List<String> addresses) throws IOException {
        return start(addresses, client -> {});
    }

    /**
     * Returns a client with further settings, such as a secret. The function must not start the client. If it sets
     * {@code options}, they need {@code withWaiting(true)} to wait under backpressure.
     */
    public static <S> ReplicatedClient<S> start(List<String> addresses, Consumer<RemoteClient.Builder<?>> settings)
            throws IOException {
        RemoteClient.Builder<byte[]> builder =
                RemoteClient.builder(addresses, ResultCodec.BYTES).options(SessionOptions.DEFAULT.withWaiting(true));
        settings.accept(builder);
        return new ReplicatedClient<>(builder.start());
    }

    /**
     * Registers a value type, as {@link Replicated.Builder#value} does on the members, and returns this client. Call it
     * before the first request that uses the class.
     */
    public <T> ReplicatedClient<S> value(
            Class<T> type, Function<? super T, String> format, Function<String, ? extends T> parse) {
        ValueBinding.addTo(values, type, format, parse);
        boundCommands.clear();
        boundQueries.clear();
        return this;
    }

    /** Applies a command exactly once, as {@link Replicated#execute(Command)} does. */
    public <R extends @Nullable Object> CompletableFuture<R> execute(Command<? super S, R> command) {
        return call(true, requireNonNull(command, "command"), json -> remote.propose(RequestCodec.remoteCommand(json)));
    }

    /** Applies a command as {@link Replicated#execute(String, Command)} does. The key is valid for 24 hours. */
    public <R extends @Nullable Object> CompletableFuture<R> execute(String key, Command<? super S, R> command) {
        return execute(key, KeyedRequest.DEFAULT_LIFETIME, command);
    }

    /** Applies a command with an idempotency key that is valid for this time. */
    public <R extends @Nullable Object> CompletableFuture<R> execute(
            String key, Duration keyLifetime, Command<? super S, R> command) {
        KeyedRequest keyed = KeyedRequest.of(key, keyLifetime);
        return call(
                true,
                requireNonNull(command, "command"),
                json -> remote.propose(RequestCodec.remoteCommand(keyed.addTo(json))));
    }

    /** Runs a registered query. The result includes every command that had completed before. */
    public <R extends @Nullable Object> CompletableFuture<R> read(Query<? super S, R> query) {
        return read(ReadLevel.LINEARIZABLE, query);
    }

    /** Runs a registered query with another consistency. */
    public <R extends @Nullable Object> CompletableFuture<R> read(ReadLevel level, Query<? super S, R> query) {
        return call(false, requireNonNull(query, "query"), json -> remote.read(level, RequestCodec.remoteQuery(json)));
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

    private <R extends @Nullable Object> CompletableFuture<R> call(
            boolean isCommand, Object request, Function<byte[], CompletableFuture<byte[]>> sender) {
        RequestBindings codec;
        try {
            codec = bound(request, isCommand);
        } catch (UnstorableException e) {
            return CompletableFuture.failedFuture(new CommandRejectedException(e.getMessage(), e));
        }
        return ObjectModel.call(codec, request, sender, this::complete);
    }

    private RequestBindings bound(Object request, boolean isCommand) {
        return (isCommand ? boundCommands : boundQueries)
                .computeIfAbsent(
                        Bindings.classOf(request), type -> bind(type, isCommand ? Command.class : Query.class));
    }

    private RequestBindings bind(Class<?> request, Class<?> contract) {
        Bindings bindings = ObjectModel.newBindings().withValues(values);
        RequestBindings codec = new RequestBindings(bindings, contract, List.of(request), null);
        bindings.requireNoProblems();
        return codec;
    }

    @Override
    public void close() {
        remote.close();
    }
}
