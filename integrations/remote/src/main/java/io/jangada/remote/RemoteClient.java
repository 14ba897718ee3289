package io.jangada.remote;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.ProtectedBuilder;
import io.jangada.api.ReadLevel;
import io.jangada.api.error.CommandTooLargeException;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.NodeFailedException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.RaftException;
import io.jangada.api.internal.FullHeap;
import io.jangada.api.internal.GroupErrors;
import io.jangada.api.internal.RequestMemory;
import io.jangada.core.model.NodeId;
import io.jangada.session.ResultCodec;
import io.jangada.session.Session;
import io.jangada.session.SessionClock;
import io.jangada.session.SessionOptions;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Proposes commands to a group and reads from it, in a program that is not a member. Each member runs a
 * {@link RemoteServer}. For many groups on hosts, get the clients from a {@link RemoteHosts}.
 *
 * <pre>{@code
 * try (RemoteClient<String> client = RemoteClient.builder(addresses, ResultCodec.TEXT).connect()) {
 *     String result = client.propose(command).join();
 * }
 * }</pre>
 *
 * <ul>
 *   <li><strong>Retries</strong>: the client finds the leader, and repeats a request on any member until its deadline.
 *       A {@link Session} ensures that a command takes effect at most once, and exactly once if it has a result.
 *   <li><strong>Order</strong>: commands take effect in the order of their calls, or fail, as in one session.
 *   <li><strong>Errors</strong>: a future fails with a {@link RaftException} or a {@link NoResultException}. Cancelling
 *       it does not stop the request. After an {@link Error} in its threads, the client continues or fails. A failed
 *       client ends its requests, and rejects further ones with a {@link NodeFailedException}.
 *   <li><strong>Threads</strong>: all methods are thread-safe, and all except {@link #close} return at once. Futures
 *       complete on a pool of threads. A dependent action may block: the pool then grows, so that other requests wait
 *       only for milliseconds.
 * </ul>
 *
 * @param <R> the result of a command
 */
public final class RemoteClient<R extends @Nullable Object> implements AutoCloseable {
    final Router router;
    final ClientContext context;
    /** The group that exceptions name; null if this client is not for hosts. */
    private final @Nullable GroupId group;

    private final ResultCodec<R> codec;
    private final ClientSession session;
    private final CallQueue queue;
    private final LoopQueue<Call> newCalls;
    private final RequestMemory memory = new RequestMemory();
    private final Consumer<RemoteClient<R>> afterClose;

    private final AtomicInteger inProgress = new AtomicInteger();

    /** Guards {@link #sessionEnd}, so that each accepted call reaches the thread of the client before the end. */
    private final Object lock = new Object();

    /** Completes when this client has stopped using its router; null while the client is open. */
    private @Nullable CompletableFuture<?> sessionEnd;

    private final AtomicBoolean released = new AtomicBoolean();

    /** @param afterClose releases the router and the connections. Called once, by the thread that closes the client */
    RemoteClient(ClientContext context, Router router, ResultCodec<R> codec, Consumer<RemoteClient<R>> afterClose) {
        this.context = context;
        this.codec = codec;
        this.router = router;
        this.group = context.forHosts() ? router.group : null;
        this.session = new ClientSession(context, router);
        this.queue = new CallQueue(context);
        this.newCalls = new LoopQueue<>(context.network(), context.loop(), queue::add);
        this.afterClose = afterClose;
    }

    /**
     * Returns a builder for a client.
     *
     * @param addresses the {@code host:port} of at least one server. Local and bounded-stale reads prefer the first
     * @param codec decodes the results of commands; must be thread-safe
     */
    public static <R extends @Nullable Object> Builder<R> builder(List<String> addresses, ResultCodec<R> codec) {
        if (requireNonNull(addresses, "addresses").isEmpty()) {
            throw new IllegalArgumentException("addresses is empty. Name at least one server, as in 10.0.0.1:7100");
        }
        addresses.forEach(RemoteArguments::address);
        return new Builder<>(List.copyOf(addresses), requireNonNull(codec, "codec"));
    }

    /** Executes a command as {@link #propose(byte[], Duration)} does, within {@link SessionOptions#deadline}. */
    public CompletableFuture<R> propose(byte[] command) {
        return propose(command, context.options().deadline());
    }

    /**
     * Executes a command exactly once and returns its result. If the future fails, {@link RaftException#safeToRetry}
     * returns whether to propose the command again.
     *
     * @param command the bytes for the state machine, which are copied
     * @param timeout the longest time until the future completes, including connecting and all retries; at most a day
     */
    public CompletableFuture<R> propose(byte[] command, Duration timeout) {
        return call(requireNonNull(command, "command"), timeout, null, codec);
    }

    /** Queries the state machine. The result includes every command that was acknowledged before this call. */
    public CompletableFuture<byte[]> read(byte[] query) {
        return read(ReadLevel.LINEARIZABLE, query);
    }

    /** Queries the state machine with another consistency, within {@link SessionOptions#deadline}. */
    public CompletableFuture<byte[]> read(ReadLevel level, byte[] query) {
        return read(level, query, context.options().deadline());
    }

    /**
     * Queries the state machine. A read needs no session and writes nothing to the log.
     *
     * @param query the bytes for {@link RemoteServer.Builder#queries}, which are copied
     * @param timeout the longest time until the future completes, including connecting and all retries; at most a day
     */
    public CompletableFuture<byte[]> read(ReadLevel level, byte[] query, Duration timeout) {
        requireNonNull(level, "level");
        requireNonNull(query, "query");
        return call(query, timeout, level, ResultCodec.BYTES);
    }

    /** Returns the leader that the connected members report, or {@link NodeId#NONE}. */
    public NodeId leader() {
        return router.leader();
    }

    private <T> CompletableFuture<T> call(
            byte[] bytes, Duration timeout, @Nullable ReadLevel level, ResultCodec<T> decoder) {
        try {
            RemoteArguments.time("timeout", timeout);
        } catch (IllegalArgumentException e) {
            throw GroupErrors.named(group, e);
        }
        if (bytes.length > context.maxMessageBytes()) {
            return rejected(new CommandTooLargeException(
                    RemoteArguments.tooLarge("request", bytes.length, "client", context.maxMessageBytes())));
        }
        UserCall<T> call = new UserCall<>(bytes.clone(), timeout, level, decoder);
        synchronized (lock) {
            if (sessionEnd != null) {
                return rejected(closedException());
            }
            Throwable earlierFailure = context.network().failure();
            if (earlierFailure != null) {
                return rejected(failedException(earlierFailure));
            }
            int earlier = inProgress.get();
            boolean waits = earlier >= context.options().maxInFlight();
            if (waits && !context.options().waiting()) {
                return rejected(new OverloadedException("The client has " + earlier
                        + " requests in progress. Wait until one completes, raise SessionOptions.maxInFlight,"
                        + " or use SessionOptions.withWaiting"));
            }
            call.reservedBytes = RequestMemory.costOf(bytes.length, waits);
            if (!memory.reserve(call.reservedBytes)) {
                return rejected(memory.rejection());
            }
            inProgress.incrementAndGet();
            try {
                context.calls().add(call);
                context.calls().watch();
                newCalls.add(call);
            } catch (Error e) {
                context.network().fail(e);
            }
        }
        Throwable failure = context.network().failure();
        if (failure != null) {
            call.abandon(failure);
        }
        return call.future;
    }

    /** A call with the future of the user. */
    private final class UserCall<T> extends Call {
        final CompletableFuture<T> future = new CompletableFuture<>();
        private final ResultCodec<T> decoder;

        /** Null for a command. */
        private final @Nullable ReadLevel level;

        UserCall(byte[] bytes, Duration timeout, @Nullable ReadLevel level, ResultCodec<T> decoder) {
            super(group, bytes, timeout);
            this.level = level;
            this.decoder = decoder;
        }

        @Override
        void start() {
            if (level == null) {
                session.submit(this);
            } else {
                new ReadRetries(context, router, level, this).attempt();
            }
        }

        @Override
        void onEnd(byte @Nullable [] result, @Nullable Throwable failure) {
            try {
                queue.remove(this);
                releaseMemory();
                inProgress.decrementAndGet();
                context.completions().add(() -> complete(result, failure));
            } catch (Error e) {
                context.network().fail(e);
            }
        }

        private void complete(byte @Nullable [] result, @Nullable Throwable failure) {
            if (failure == null) {
                decode(result, decoder, future);
            } else {
                future.completeExceptionally(GroupErrors.named(group, failure));
            }
            context.calls().remove(this);
        }

        @Override
        void abandon(Throwable cause) {
            releaseMemory();
            RaftException why = level == null
                    ? new OutcomeUnknownException("The client has failed before the command had a reply; it may or may"
                            + " not take effect. Read with another client whether it did. Cause: " + cause)
                    : failedException(cause);
            Network.BLOCKING.execute(FullHeap.repeating(() -> complete(null, why)));
        }

        private synchronized void releaseMemory() {
            memory.release(reservedBytes);
            reservedBytes = 0;
        }
    }

    private <T> CompletableFuture<T> rejected(RaftException why) {
        return CompletableFuture.failedFuture(GroupErrors.named(group, why));
    }

    private <T> void decode(byte @Nullable [] result, ResultCodec<T> decoder, CompletableFuture<T> future) {
        try {
            future.complete(result == null ? null : decoder.decode(result));
        } catch (Throwable e) {
            future.completeExceptionally(new NoResultException(group, "The codec failed on the client: " + e, e));
        }
    }

    private static NodeFailedException failedException(Throwable cause) {
        return new NodeFailedException(
                "The client has failed after an error in its threads, such as a full heap, and the request had no"
                        + " effect. Remove the cause, and create another client. Cause: " + cause,
                cause);
    }

    static NodeClosedException closedException() {
        return new NodeClosedException("The client was closed, and the request had no effect. Create another client");
    }

    /**
     * Closes the session, and the connections unless they belong to a {@link RemoteHosts}. Waits up to two seconds for
     * the group. Requests in progress fail, with an {@link OutcomeUnknownException} if they can still take effect.
     */
    @Override
    public void close() {
        endSession().join();
        if (released.compareAndSet(false, true)) {
            afterClose.accept(this);
        }
    }

    /** Rejects further requests, fails those in progress, and closes the session. The future never fails. */
    CompletableFuture<?> endSession() {
        synchronized (lock) {
            if (sessionEnd == null) {
                sessionEnd = context.network()
                        .orFailure(CompletableFuture.completedFuture(queue)
                                .thenComposeAsync(this::abort, context::execute));
            }
            return sessionEnd;
        }
    }

    boolean isClosed() {
        synchronized (lock) {
            return sessionEnd != null;
        }
    }

    private CompletableFuture<Boolean> abort(CallQueue open) {
        // This comes first, because it fails the submitted commands that are known to have no effect.
        CompletableFuture<?> closing = session.close();
        for (Call call : open.all()) {
            call.fail(
                    call.submitted
                            ? new OutcomeUnknownException("The client was closed before the command had a reply; it"
                                    + " may or may not take effect. Read whether it did")
                            : closedException());
        }
        return closing.handle((reply, failure) -> failure == null);
    }

    /**
     * The settings of a client. Not thread-safe.
     *
     * @param <R> the result of a command
     */
    public static final class Builder<R extends @Nullable Object> extends ProtectedBuilder<Builder<R>> {
        private final List<String> addresses;
        private final ResultCodec<R> codec;
        private String group = RemoteArguments.DEFAULT_GROUP;
        private SessionOptions options = SessionOptions.DEFAULT;
        private int maxMessageBytes = RemoteLimits.DEFAULT.maxMessageBytes();
        private @Nullable RemoteTls tls;

        private Builder(List<String> addresses, ResultCodec<R> codec) {
            this.addresses = addresses;
            this.codec = codec;
        }

        @Override
        protected Builder<R> chained() {
            return this;
        }

        /** Sets the name of the group or of the hosts, as in {@link RemoteServer.Builder#group}. */
        public Builder<R> group(String name) {
            group = RemoteArguments.group(name);
            return this;
        }

        /** Sets the number of requests in progress for each group, their deadline and their retries; also of reads. */
        public Builder<R> options(SessionOptions value) {
            RemoteArguments.time("deadline", requireNonNull(value, "value").deadline());
            options = value;
            return this;
        }

        /** Sets the largest command, query and result. The default is 2 MiB. */
        public Builder<R> maxMessageBytes(int bytes) {
            maxMessageBytes = RemoteArguments.messageBytes(bytes);
            return this;
        }

        /** Encrypts the connections and verifies the certificates of the servers, instead of a secret. */
        public Builder<R> tls(RemoteTls value) {
            if (requireNonNull(value, "value").authorities == null && value.context == null) {
                throw new IllegalArgumentException(
                        "A client needs the authorities of the servers. Use RemoteTls.mutual or RemoteTls.trusting");
            }
            tls = value;
            return this;
        }

        /**
         * Returns a client that connects in the background. The servers may start later.
         *
         * @throws IOException if the secret or a TLS file cannot be used, or if an address needs one
         */
        public RemoteClient<R> start() throws IOException {
            ClientContext context = newContext(false);
            return clientOn(context, new ServerLinks(context, addresses));
        }

        private ClientContext newContext(boolean forHosts) throws IOException {
            List<InetSocketAddress> servers =
                    addresses.stream().map(RemoteArguments::address).toList();
            TlsHandlers handlers = TlsHandlers.open(tls, checkedProtection(tls != null), false, servers);
            Network network = new Network("jangada-remote-client", 1, handlers);
            EventLoop loop = network.threads.next();
            Completions completions = new Completions(
                    task -> network.execute(loop, task),
                    task -> Network.BLOCKING.execute(network.guarded(task)),
                    SessionClock.system());
            CallsInProgress calls = new CallsInProgress(network, loop);
            return new ClientContext(network, loop, completions, calls, group, forHosts, options, maxMessageBytes);
        }

        private RemoteClient<R> clientOn(ClientContext context, ServerLinks links) {
            Router router = new Router(context, links, GroupId.FIRST);
            context.execute(router::start);
            context.execute(links::start);
            return new RemoteClient<>(context, router, codec, closed -> context.close(links));
        }

        private RemoteHosts<R> hostsOn(ClientContext context, ServerLinks links) {
            context.execute(links::start);
            return new RemoteHosts<>(context, links, codec);
        }

        /**
         * Returns a client that at least one server has accepted. The group needs no leader for this. Unless most
         * servers report the same group, the call waits up to a quarter of the attempt timeout for the others.
         *
         * @throws IOException as soon as each address has failed once, or after {@link SessionOptions#deadline}. The
         *     message has the reason for each address
         */
        public RemoteClient<R> connect() throws IOException {
            ClientContext context = newContext(false);
            ServerLinks links = new ServerLinks(context, addresses);
            RemoteClient<R> client = clientOn(context, links);
            awaitContact(links, client::close);
            return client;
        }

        /**
         * Returns the clients for all groups of hosts, as {@link #start} does for one group. The addresses are those of
         * servers from {@link RemoteServer#forHost}, and must include a host of each group.
         *
         * @throws IOException as {@link #start} does
         */
        public RemoteHosts<R> startForHosts() throws IOException {
            ClientContext context = newContext(true);
            return hostsOn(context, new ServerLinks(context, addresses));
        }

        /**
         * Returns the clients for all groups of hosts, as {@link #startForHosts} does, after one host has accepted the
         * connection.
         *
         * @throws IOException as {@link #connect} does
         */
        public RemoteHosts<R> connectToHosts() throws IOException {
            ClientContext context = newContext(true);
            ServerLinks links = new ServerLinks(context, addresses);
            RemoteHosts<R> hosts = hostsOn(context, links);
            awaitContact(links, hosts::close);
            return hosts;
        }

        private void awaitContact(ServerLinks links, Runnable onFailure) throws IOException {
            IOException failure;
            try {
                if (links.firstContact().get(options.deadline().toNanos(), TimeUnit.NANOSECONDS)) {
                    return;
                }
                failure = new IOException(links.unreachable());
            } catch (ExecutionException | TimeoutException e) {
                failure = new IOException(links.unreachable(), e);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                failure = new InterruptedIOException("Interrupted while connecting to " + addresses);
            }
            onFailure.run();
            throw failure;
        }
    }
}
