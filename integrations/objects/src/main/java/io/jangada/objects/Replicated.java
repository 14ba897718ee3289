package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.Jangada;
import io.jangada.MemberList;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.StateMachine;
import io.jangada.remote.RemoteServer;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionClock;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of a group that replicates a plain Java object.
 *
 * <pre>{@code
 * Replicated<Bank> bank = Replicated.builder(Bank::new)
 *         .commands(Deposit.class)
 *         .members("10.0.0.1:7000", "10.0.0.2:7000", "10.0.0.3:7000")
 *         .directory(Path.of("bank"))
 *         .start();
 * long balance = bank.execute(new Deposit("ana", 500)).join();
 * int accounts = bank.read(state -> state.balances.size()).join();
 * }</pre>
 *
 * <p>All methods are thread-safe. Futures complete on a small pool of threads, so a dependent action never blocks the
 * node. They fail with a {@link CommandFailedException}, a {@link ResultLostException} or an
 * {@link io.jangada.api.error.RaftException}. Those threads and the listeners have the context class loader of the
 * thread that has started the member.
 *
 * @param <S> the state
 */
public final class Replicated<S> implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Replicated.class);
    private static final int MIN_CALLBACK_THREADS = 4;
    private static final int LISTENER_WAIT_SECONDS = 3;
    private static final int SNAPSHOT_WAIT_SECONDS = 15;

    private final ObjectMember<S> member;
    private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
    private final ExecutorService listenerThread = Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(task, "jangada-events");
        thread.setDaemon(true);
        return withLoader(thread);
    });
    private final ForkJoinPool callbacks = new ForkJoinPool(
            Math.max(MIN_CALLBACK_THREADS, Runtime.getRuntime().availableProcessors()),
            pool -> withLoader(ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool)),
            null,
            true);
    private final Thread atExit = new Thread(this::takeLastSnapshot, "jangada-last-snapshot");
    private final AtomicBoolean closed = new AtomicBoolean();
    private volatile @Nullable RemoteServer server;

    private Replicated(
            RaftNode<SessionReply<byte[]>> node,
            ObjectMachine<S> machine,
            SessionOptions options,
            OutboxListener<Object> listener) {
        this.member = new ObjectMember<>(node, machine, options, SessionClock.system(), listener, listenerThread);
    }

    /**
     * Returns a builder.
     *
     * @param initialState returns a new, equal object in each call and on all members
     */
    public static <S> Builder<S> builder(Supplier<? extends S> initialState) {
        return new Builder<>(requireNonNull(initialState, "initialState"));
    }

    /**
     * Applies a copy of a command exactly once, and returns a copy of its result when a majority has stored the
     * command. It waits during failovers and overload, by default for 30 seconds. Commands that are in progress
     * together can take effect in any order.
     */
    public <R extends @Nullable Object> CompletableFuture<R> execute(Command<? super S, R> command) {
        return member.execute(requireNonNull(command, "command"), this::complete);
    }

    /** Returns a copy of the result of a query. It includes every command that had completed before, on any member. */
    public <R extends @Nullable Object> CompletableFuture<R> read(Query<? super S, R> query) {
        return read(ReadLevel.LINEARIZABLE, query);
    }

    /** Runs a query, as {@link #read(Query)} does, with another consistency. */
    public <R extends @Nullable Object> CompletableFuture<R> read(ReadLevel level, Query<? super S, R> query) {
        return member.read(level, requireNonNull(query, "query"), this::complete);
    }

    /** Returns the node, for its status, metrics and backups. */
    public RaftNode<?> node() {
        return member.node;
    }

    /** A thread of a pool has the system class loader or an inherited one, which may not find the application. */
    private <T extends Thread> T withLoader(T thread) {
        thread.setContextClassLoader(loader);
        return thread;
    }

    private void complete(Runnable task) {
        try {
            callbacks.execute(task);
        } catch (RejectedExecutionException e) {
            task.run(); // Calls also end after close().
        }
    }

    /**
     * Stops this member, as {@link RaftNode#close} does. It first waits up to 3 seconds for the listener, and up to 15
     * for a snapshot, so that the next release does not apply the commands of this one again. A JVM that ends without
     * this call takes that snapshot too.
     */
    @Override
    public void close() {
        member.requireOutside();
        if (closed.compareAndSet(false, true)) {
            Optional.ofNullable(server).ifPresent(RemoteServer::close);
            await("removing the delivered events", member.delivery.stop(), LISTENER_WAIT_SECONDS);
            member.closeSessions();
            takeLastSnapshot();
            try {
                Runtime.getRuntime().removeShutdownHook(atExit);
            } catch (IllegalStateException e) {
                // The JVM is already ending.
            }
        }
        try {
            member.node.close();
        } finally {
            listenerThread.shutdownNow();
            callbacks.shutdown();
        }
    }

    private void takeLastSnapshot() {
        if (!member.machine.enabled.isEmpty() && member.node.status().failure() == null) {
            await("a snapshot", member.node.takeSnapshot(), SNAPSHOT_WAIT_SECONDS);
        }
    }

    private static void await(String step, Future<?> done, int seconds) {
        try {
            done.get(seconds, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "The member closes without {}: {}",
                    step,
                    Objects.requireNonNullElse(e.getMessage(), "it takes too long"));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * The classes and settings of a member. Not thread-safe. Wherever it takes a class, a sealed type stands for all
     * its subtypes.
     *
     * @param <S> the state
     */
    public static final class Builder<S> {
        private final Supplier<? extends S> initialState;
        private final List<Class<?>> commands = new ArrayList<>();
        private final List<Class<?>> queries = new ArrayList<>();
        private final List<Class<?>> events = new ArrayList<>();
        private final RequestCodec codec = new RequestCodec(RequestCodec.COMMAND);
        private OutboxListener<Object> listeners = (id, event) -> {};
        private Consumer<Jangada<?>> nodeSettings = node -> {};
        private Consumer<RemoteServer.Builder<?>> serverSettings = server -> {};
        private BooleanSupplier delivers = () -> true;
        private SessionOptions options = ObjectMember.OPTIONS;
        private @Nullable String clientAddress;

        private Builder(Supplier<? extends S> initialState) {
            this.initialState = initialState;
        }

        /** Registers classes of {@link Command}. Later releases must keep them. */
        public Builder<S> commands(Class<?>... classes) {
            commands.addAll(List.of(classes));
            return this;
        }

        /** Registers the classes of {@link Query} that remote clients use. */
        public Builder<S> queries(Class<?>... classes) {
            queries.addAll(List.of(classes));
            return this;
        }

        /** Registers a class of events with a listener. All members need it, because each can become the leader. */
        public <E> Builder<S> onEvent(Class<E> type, OutboxListener<? super E> listener) {
            requireNonNull(listener, "listener");
            events.add(requireNonNull(type, "type"));
            OutboxListener<Object> earlier = listeners;
            listeners = (id, event) -> {
                earlier.onEvent(id, event);
                if (type.isInstance(event)) {
                    listener.onEvent(id, type.cast(event));
                }
            };
            return this;
        }

        /**
         * Makes events wait while a condition is false, for example until the program has started. The thread of the
         * listener tests it before each event. All such conditions must hold.
         */
        public Builder<S> deliverEventsWhile(BooleanSupplier condition) {
            requireNonNull(condition, "condition");
            BooleanSupplier earlier = delivers;
            delivers = () -> earlier.getAsBoolean() && condition.getAsBoolean();
            return this;
        }

        /** Sets the members, as {@link Jangada#members(MemberList)} does. */
        public Builder<S> members(MemberList list) {
            return node(node -> node.members(list));
        }

        /** Sets the addresses of the members. One of them must belong to this machine. */
        public Builder<S> members(String... addresses) {
            return members(MemberList.of(List.of(addresses)));
        }

        /** Sets the data folder of this member. */
        public Builder<S> directory(Path path) {
            return node(node -> node.directory(path));
        }

        /** Changes any other setting of the node, such as TLS. The function must not start the node. */
        public Builder<S> node(Consumer<Jangada<?>> settings) {
            nodeSettings = nodeSettings.andThen(requireNonNull(settings, "settings"));
            return this;
        }

        /** Changes the deadline and the concurrency of commands. The function gets the current options. */
        public Builder<S> options(UnaryOperator<SessionOptions> change) {
            options = requireNonNull(change.apply(options), "options");
            return this;
        }

        /** Accepts {@link ReplicatedClient}s on this {@code host:port}. */
        public Builder<S> serve(String address) {
            return serve(address, server -> {});
        }

        /** Accepts clients with further settings, such as TLS. The function must not start the server. */
        public Builder<S> serve(String address, Consumer<RemoteServer.Builder<?>> settings) {
            clientAddress = requireNonNull(address, "address");
            serverSettings = requireNonNull(settings, "settings");
            return this;
        }

        /**
         * Starts a member, as {@link Jangada#start} does.
         *
         * @throws IllegalArgumentException if a class cannot be stored. The message has the path of the field
         */
        public Replicated<S> start() throws IOException {
            ObjectMachine<S> machine = new ObjectMachine<>(model());
            machine.model.jdkDataWarning().ifPresent(LOG::warn);
            Jangada<SessionReply<byte[]>> node = Jangada.builder(machine.sessions);
            nodeSettings.accept(node);
            Replicated<S> started = new Replicated<>(node.start(), machine, options, listeners);
            try {
                if (clientAddress != null) {
                    RemoteServer.Builder<?> server = RemoteServer.builder(started.member.gated, ResultCodec.BYTES);
                    serverSettings.accept(server);
                    started.server = server.queries(machine::query).start(clientAddress);
                }
                started.member.delivery.permitted = delivers;
                started.member.start();
                Runtime.getRuntime().addShutdownHook(started.atExit);
                return started;
            } catch (IOException | RuntimeException e) {
                started.close();
                throw e;
            }
        }

        ObjectModel<S> model() {
            return new ObjectModel<>(initialState, commands, queries, events);
        }

        /**
         * Returns a new state machine for the testkit. It calls no listener, and fails for an unstorable state.
         *
         * <pre>{@code
         * StateMachineSimulator.of(builder::testMachine, random -> builder.encode(new Deposit("ana", 5))).run();
         * }</pre>
         */
        public StateMachine<byte[]> testMachine() {
            return new SimulatedObject<>(model());
        }

        /** Returns the bytes of a command for a {@link #testMachine}. */
        public byte[] encode(Command<? super S, ?> command) {
            return codec.encode(requireNonNull(command, "command"));
        }

        /** Returns the state of a {@link #testMachine}, for invariants. */
        public S stateOf(StateMachine<byte[]> testMachine) {
            return ((SimulatedObject<S>) testMachine).machine.state;
        }
    }
}
