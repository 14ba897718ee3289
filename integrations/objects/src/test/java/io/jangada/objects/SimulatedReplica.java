package io.jangada.objects;

import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.StateMachine;
import io.jangada.api.internal.FolderBackups;
import io.jangada.api.internal.ProgramLink;
import io.jangada.core.model.NodeId;
import io.jangada.node.LocalNode;
import io.jangada.objects.outcome.OutcomeMachine;
import io.jangada.objects.outcome.Surroundings;
import io.jangada.objects.schema.SchemaKeeper;
import io.jangada.session.SessionReply;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** The calls of a transactional {@link Replicated}, on the node, the clock and the threads of a simulation. */
public final class SimulatedReplica<S> {
    final ObjectMember<S> member;
    private final Executor callbacks;
    private final Duration keyLifetime;
    private Consumer<Runnable> arrivals = Runnable::run;

    private record Services(LocalNode<?> node, FolderBackups backups, Consumer<Runnable> arrivals)
            implements SchemaKeeper.Services {
        @Override
        public Path backUpBeforeReplacing(String name) throws IOException {
            return backups.backUpBeforeReplacing(name);
        }

        @Override
        public void reportWith(Supplier<byte[]> source) {
            node.reportWith(source);
        }

        @Override
        public ProgramLink link(BiConsumer<NodeId, byte[]> receiver) {
            return new ProgramLink(
                    node.link((sender, message) -> arrivals.accept(() -> receiver.accept(sender, message))),
                    node.raftConfig());
        }

        @Override
        public CompletableFuture<Map<NodeId, byte[]>> collectReports(Duration limit) {
            return node.collectReports(limit);
        }
    }

    public SimulatedReplica(
            Replicated.Builder<S> builder,
            Function<StateMachine<SessionReply<byte[]>>, RaftNode<SessionReply<byte[]>>> startNode,
            Surroundings surroundings) {
        this(builder, startNode, surroundings, name -> Path.of("simulated"));
        start();
    }

    /** Starts only the node, so that the caller can wait for its snapshot before it calls {@link #start}. */
    public SimulatedReplica(
            Replicated.Builder<S> builder,
            Function<StateMachine<SessionReply<byte[]>>, RaftNode<SessionReply<byte[]>>> startNode,
            Surroundings surroundings,
            FolderBackups backups) {
        OutcomeMachine machine = new OutcomeMachine();
        LocalNode<SessionReply<byte[]>> node = (LocalNode<SessionReply<byte[]>>) startNode.apply(machine);
        Services services = new Services(node, backups, arrival -> arrivals.accept(arrival));
        member = new ObjectMember<>(node, machine, builder.setup(), surroundings, services);
        callbacks = surroundings.threads();
        keyLifetime = builder.keyLifetime;
    }

    /** Compares the classes with the data, as {@link Replicated.Builder#start} does. */
    public void start() {
        member.start(false);
    }

    /** Sets the code that delivers each message of a {@link ProgramLink}. It may do so never, late or repeatedly. */
    public void deliverWith(Consumer<Runnable> delivery) {
        arrivals = delivery;
    }

    public RaftNode<?> node() {
        return member.node();
    }

    public <R> CompletableFuture<R> execute(Command<? super S, R> command) {
        return member.execute(command, callbacks);
    }

    public <R> CompletableFuture<R> execute(String key, Command<? super S, R> command) {
        return KeyedRequest.of(key, keyLifetime).execute(member, command, callbacks);
    }

    public CompletableFuture<List<ScheduledCommand>> scheduled(int limit) {
        return ScheduleCalls.list(member, limit, callbacks);
    }

    public CompletableFuture<Optional<ScheduledCommand>> scheduled(String name) {
        return ScheduleCalls.find(member, name, callbacks);
    }

    public CompletableFuture<Boolean> runScheduled(String name) {
        return ScheduleCalls.send(member, ScheduleCalls.RUN, name, callbacks);
    }

    public CompletableFuture<Boolean> cancelScheduled(String name) {
        return ScheduleCalls.send(member, ScheduleCalls.CANCEL, name, callbacks);
    }

    public <R> CompletableFuture<R> read(ReadLevel level, Query<? super S, R> query) {
        return member.read(level, query, callbacks);
    }

    public CompletableFuture<List<Replicated.PendingEvent>> pendingEvents(int limit) {
        return member.pendingEvents(limit, callbacks);
    }

    public CompletableFuture<Boolean> dropEvent(long id) {
        return member.dropEvent(id, callbacks);
    }
}
