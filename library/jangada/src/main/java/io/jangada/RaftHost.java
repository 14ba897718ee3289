package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.HostStatus;
import io.jangada.api.NodeStatus;
import io.jangada.api.Protection;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateMachineFactory;
import io.jangada.core.internal.ReplicaIncarnation;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.SharedTransport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the nodes of many groups in one process. They share one address, the connections, the threads and the
 * heartbeats.
 *
 * <pre>{@code
 * RaftHost host = RaftHost.builder().self(NodeId.of(1), "10.0.0.1:7000").directory(Path.of("host-1")).start();
 * RaftNode<Long> node = host.group(new GroupId(7), new Counter())
 *         .peer(NodeId.of(2), "10.0.0.2:7000")
 *         .peer(NodeId.of(3), "10.0.0.3:7000")
 *         .start();
 * }</pre>
 *
 * <p>Closing a node stops its group on this host and keeps the data. Thread-safe; different groups can start and stop
 * at the same time.
 */
public final class RaftHost implements AutoCloseable, Protection.Source {
    /** The maximum number of running groups. Their states must fit into one heartbeat. */
    public static final int MAX_GROUPS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(RaftHost.class);

    private final HostParts parts;
    private final HostReadiness readiness;
    private final Resources opened;
    private final @Nullable StateMachineFactory<?> factory;
    private final BiConsumer<GroupId, Jangada<?>> factorySettings;
    /** The latest node of each group, until it has closed its files. */
    private final Map<GroupId, RunningNode<?>> nodes = new HashMap<>();
    /** The groups that are being started or removed. */
    private final Set<GroupId> changing = new HashSet<>();

    /** The last memberships of closed nodes, for {@link #remove}. */
    private final Map<GroupId, Membership> lastMembers = new HashMap<>();

    private boolean closed;

    RaftHost(
            HostParts parts,
            Resources opened,
            @Nullable StateMachineFactory<?> factory,
            BiConsumer<GroupId, Jangada<?>> factorySettings) {
        this.factory = factory;
        this.factorySettings = factorySettings;
        this.parts = parts;
        this.readiness = new HostReadiness(parts);
        this.opened = opened;
    }

    /** Returns a builder for a host. */
    public static HostBuilder builder() {
        return new HostBuilder();
    }

    /**
     * Returns a builder for the node of a group on this host. Its {@link Jangada#start} creates the group, or continues
     * with the data and the members that the host has. The builder rejects settings that belong to the host, such as
     * the address.
     *
     * @param group the same on all members; not 0
     */
    public <R extends @Nullable Object> Jangada<R> group(GroupId group, StateMachine<R> stateMachine) {
        requireNonNull(stateMachine, "stateMachine");
        return builderOf(group, id -> stateMachine);
    }

    /**
     * Returns a builder as {@link #group(GroupId, StateMachine)} does, with a state machine of the host's factory.
     *
     * @throws IllegalStateException if the host has no {@linkplain HostBuilder#stateMachines factory}
     */
    public Jangada<?> group(GroupId group) {
        StateMachineFactory<?> machines = factory;
        if (machines == null) {
            throw cannotStart(group, "the host has no factory for state machines. Set HostBuilder.stateMachines");
        }
        return withFactory(group, machines);
    }

    private <R> Jangada<R> withFactory(GroupId group, StateMachineFactory<R> machines) {
        Jangada<R> builder = builderOf(group, machines).closeStateMachine(true);
        factorySettings.accept(group, builder);
        return builder;
    }

    private <R> Jangada<R> builderOf(GroupId group, StateMachineFactory<R> machines) {
        if (requireNonNull(group, "group").equals(SharedTransport.HOST_GROUP)) {
            throw new IllegalArgumentException("Group 0 is reserved for the heartbeats of hosts. Use another id");
        }
        NodeSettings settings = parts.nodeSettings();
        StoreSettings stores = parts.storeSettings();
        return new Jangada<>(null, settings, stores, group, () -> start(group, machines, settings, stores));
    }

    @Override
    public Protection protection() {
        return parts.protection();
    }

    private <R> RaftNode<R> start(
            GroupId group, StateMachineFactory<R> machines, NodeSettings settings, StoreSettings stores)
            throws IOException {
        if (settings.transportLimits().maxFrameBytes()
                > parts.nodeSettings().transportLimits().maxFrameBytes()) {
            throw cannotStart(group, "its messages are larger than those of the host. Raise HostBuilder.limits");
        }
        RunningNode<?> previous = beginChange(group);
        try {
            if (previous != null) {
                if (!isClosed(previous)) {
                    throw cannotStart(group, "it already runs on this host. Close its node first");
                }
                // Waits for another thread that still closes the node.
                previous.close();
            }
            if (parts.catalog().isRemoved(group)) {
                prepareReturn(group, settings);
            }
            requireRoom(group);
            deleteUnused(group);
            // After a crash, a later replica must not find the backup in the folder or in the state machine.
            boolean isNew = machines.equals(factory) && !parts.catalog().contains(group);
            stores.beforeInitialState = isNew ? () -> parts.catalog().markUnused(group) : () -> {};
            StateMachine<R> stateMachine = requireNonNull(machines.open(group), "The factory returned null");
            RunningNode<R> node = NodeStart.run(stateMachine, settings, stores, new HostSite(parts, group));
            synchronized (this) {
                nodes.put(group, node);
            }
            node.afterClose(() -> forget(group, node));
            try {
                machines.started(group, node, stateMachine);
            } catch (Throwable e) {
                node.close();
                throw e;
            }
            return node;
        } catch (Throwable e) {
            tryDeleteUnused(group);
            throw e;
        } finally {
            endChange(group);
        }
    }

    /** Deletes the data of a group if the catalog marks it as unused, and returns whether it does. */
    private boolean deleteUnused(GroupId group) throws IOException {
        if (!parts.catalog().isUnused(group)) {
            return false;
        }
        if (factory != null) {
            factory.delete(group);
        }
        parts.stores().finishRemovals(List.of(group));
        parts.catalog().dropUnused(group);
        return true;
    }

    private void tryDeleteUnused(GroupId group) {
        try {
            deleteUnused(group);
        } catch (Throwable e) {
            LOG.warn("group {}: cannot delete the data of an unfinished creation. The next start repeats it", group, e);
        }
    }

    /** Starts the stored groups with the factory. One damaged group must not keep the others down. */
    void startStoredGroups() {
        parts.catalog().unused().forEach(this::tryDeleteUnused);
        if (factory != null) {
            startStored(factory);
        }
    }

    private <R> void startStored(StateMachineFactory<R> machines) {
        GroupRestart.startEach(
                groups(),
                group -> withFactory(group, machines),
                parts.startThreads(),
                (group, node) -> {},
                (group, e) -> LOG.error(
                        "group {}: cannot start. Remove the cause and restart the host, or move the replica",
                        group,
                        e));
    }

    /** A new replica must not found the group: the earlier one may have taken part in a founding that succeeded. */
    private void prepareReturn(GroupId group, NodeSettings settings) throws IOException {
        if (!settings.initialMembership().isNone()) {
            throw cannotStart(
                    group,
                    "it was removed from this host, with its votes and entries. Start it with join() and add it to the"
                            + " running group, or use another id for a new group");
        }
        if (parts.catalog().removals(group) > ReplicaIncarnation.MAX_GENERATION) {
            throw cannotStart(
                    group, "it has returned " + ReplicaIncarnation.MAX_GENERATION + " times. Use another host");
        }
        parts.stores().prepareReturn(group);
    }

    private synchronized void requireRoom(GroupId group) {
        if (nodes.size()
                        + changing.stream()
                                .filter(each -> !nodes.containsKey(each))
                                .count()
                > MAX_GROUPS) {
            throw cannotStart(group, "a host runs at most " + MAX_GROUPS + " groups. Use another host");
        }
    }

    private synchronized void forget(GroupId group, RunningNode<?> node) {
        if (nodes.remove(group, node)) {
            lastMembers.put(group, node.status().raft().currentMembership());
        }
    }

    private static IllegalStateException cannotStart(GroupId group, String why) {
        return new IllegalStateException("Cannot start group " + group + ": " + why);
    }

    private static boolean isClosed(RaftNode<?> node) {
        return node.status().health() == NodeStatus.Health.CLOSED;
    }

    /** Calls {@link #startGroups(Function, BiConsumer)} with the default settings. */
    public <R extends @Nullable Object> Map<GroupId, RaftNode<R>> startGroups(
            Function<GroupId, ? extends StateMachine<R>> stateMachines) throws IOException {
        return startGroups(stateMachines, (group, builder) -> {});
    }

    /**
     * Starts each of the {@link #groups} that does not run, with the members in its data. Call it after a restart. It
     * calls both functions on the calling thread, also with {@link HostBuilder#parallelStart}.
     *
     * @param stateMachines creates the state machine of a group
     * @param settings changes the builder of a group. It must not start the node
     * @return the nodes that this call has started, ordered by id
     * @throws IOException if any group cannot start. All others run then; {@link #node} returns them
     */
    public <R extends @Nullable Object> Map<GroupId, RaftNode<R>> startGroups(
            Function<GroupId, ? extends StateMachine<R>> stateMachines, BiConsumer<GroupId, Jangada<R>> settings)
            throws IOException {
        requireNonNull(stateMachines, "stateMachines");
        requireNonNull(settings, "settings");
        List<GroupId> stopped =
                groups().stream().filter(group -> node(group).isEmpty()).toList();
        return GroupRestart.startAll(
                stopped,
                group -> {
                    Jangada<R> builder =
                            group(group, requireNonNull(stateMachines.apply(group), "stateMachines returned null"));
                    settings.accept(group, builder);
                    return builder;
                },
                parts.startThreads());
    }

    /**
     * Transfers all leaderships to other hosts, and keeps them away until {@link #resume}. The nodes continue as
     * followers. They still lead groups in which no other voter can. Returns at once.
     *
     * @return the groups that this host still leads when no further transfer succeeds, ordered by id. The host keeps
     *     trying to transfer them. The future never fails
     */
    public CompletableFuture<List<GroupId>> drain() {
        return parts.transport().drain();
    }

    /** Ends {@link #drain}, so that this host gets leaderships again. Has no effect if it does not drain. */
    public synchronized void resume() {
        if (!closed) {
            parts.transport().resume();
        }
    }

    /** Returns whether {@link #drain} or {@link #close} keeps leaderships away from this host. */
    public boolean isDraining() {
        return parts.transport().isDraining();
    }

    /** Returns the identity that this host has in all its groups. */
    public NodeId id() {
        return parts.self();
    }

    /** Returns the address at which other hosts reach this one. */
    public String address() {
        return parts.address();
    }

    /** Returns the identity of the cluster of this host. */
    public ClusterId cluster() {
        return parts.cluster();
    }

    /** Returns the free space in the folder of this host above the default reserve, in bytes. */
    public long usableBytes() throws IOException {
        return Math.max(
                0,
                parts.environment().openLog().usableBytes() - parts.logOptions().reserveBytes());
    }

    /** Returns whether this host has removed a group. It can then only {@linkplain Jangada#join join} that group. */
    public boolean hasRemoved(GroupId group) {
        return parts.catalog().isRemoved(requireNonNull(group, "group"));
    }

    /** Returns the groups that have data on this host, running or not, ordered by id. See {@link #startGroups}. */
    public List<GroupId> groups() {
        return parts.catalog().groups();
    }

    /** Returns the numbers of groups, the memory and the traffic of this host. It visits each running group once. */
    public HostStatus status() {
        List<RunningNode<?>> running;
        synchronized (this) {
            running = List.copyOf(nodes.values());
        }
        return HostCensus.of(parts, running);
    }

    /**
     * Returns the groups from before the start of this host that are not {@linkplain NodeStatus#ready ready} yet, or
     * have failed before that. Poll it until it is empty before you stop the next host; it then stays empty. If other
     * groups are ready, one without a leader counts only for 60 election timeouts.
     */
    public List<GroupId> unreadyGroups() {
        return readiness.unready(this);
    }

    /** Returns the node of a group, or empty if it is not started or is closed. */
    public synchronized Optional<RaftNode<?>> node(GroupId group) {
        RaftNode<?> node = nodes.get(requireNonNull(group, "group"));
        return node == null || isClosed(node) ? Optional.empty() : Optional.of(node);
    }

    /**
     * Closes the node of a group and deletes its data, except in custom stores. If the group continues on other hosts,
     * first remove this member with {@link RaftNode#changeMembership}.
     *
     * <p>The group can return to this host with {@link Jangada#join}. The new replica has its own incarnation, so it
     * votes only after the group has added it as a new member.
     *
     * @return false if this host does not have the group
     * @throws IOException if the disk fails, or if the node still writes after ten seconds. Repeat the call to finish
     */
    public boolean remove(GroupId group) throws IOException {
        return delete(group, false);
    }

    /**
     * Removes a group as {@link #remove} does, to undo its creation. If the replica is a first member that has neither
     * voted nor stored an entry, the host keeps no record, and the id can name a new group.
     */
    public boolean discard(GroupId group) throws IOException {
        return delete(group, true);
    }

    private boolean delete(GroupId group, boolean freesId) throws IOException {
        RunningNode<?> node = beginChange(requireNonNull(group, "group"));
        try {
            if (!parts.catalog().contains(group)) {
                return parts.catalog().isRemoved(group)
                        ? parts.stores().finishRemovals(List.of(group))
                        : deleteUnused(group);
            }
            if (node != null) {
                node.close();
                if (keepsFiles(group)) {
                    throw new IOException("Cannot remove group " + group + " yet: its node is closed, but still waits"
                            + " for the disk or for a snapshot. Nothing was deleted; repeat this call later");
                }
            }
            if (freesId
                    && parts.catalog().removals(group) == 0
                    && parts.stores().isUnused(group, parts.catalog())) {
                takeLastMembers(group);
                parts.catalog().markUnused(group);
                return deleteUnused(group);
            }
            if (factory != null) {
                // If a crash follows, the group is still listed, and its node rebuilds the state.
                factory.delete(group);
            }
            parts.catalog().remove(group, takeLastMembers(group));
            parts.stores().delete(group);
            return true;
        } finally {
            endChange(group);
        }
    }

    private synchronized Membership takeLastMembers(GroupId group) {
        return Objects.requireNonNullElse(lastMembers.remove(group), Membership.NONE);
    }

    private synchronized boolean keepsFiles(GroupId group) {
        return nodes.containsKey(group);
    }

    /** Excludes other changes of the group, and returns its latest node. */
    private synchronized @Nullable RunningNode<?> beginChange(GroupId group) {
        if (closed) {
            throw new IllegalStateException("Cannot change group " + group + ": the host is closed. Start a new host");
        }
        if (!changing.add(group)) {
            throw new IllegalStateException(
                    "Cannot change group " + group + ": another call starts or removes it. Wait for that call");
        }
        return nodes.get(group);
    }

    private synchronized void endChange(GroupId group) {
        changing.remove(group);
        notifyAll();
    }

    /**
     * {@linkplain #drain Drains} this host for at most ten seconds. Then closes all nodes, the connections and the
     * threads. Waits for groups that are being started or removed.
     *
     * @throws IllegalStateException if a thread of the host calls this, in a callback
     */
    @Override
    public void close() {
        if (parts.environment().ownsCurrentThread()) {
            throw new IllegalStateException("close() cannot be called in a callback, because it waits for the threads"
                    + " of the host, and this is one of them; call it on another thread");
        }
        Resources all = new Resources();
        all.add(opened);
        List<RunningNode<?>> running = endChanges();
        parts.transport().drainBeforeClose();
        AtomicLong limitMillis = new AtomicLong(10_000);
        for (RunningNode<?> node : running) {
            node.prepareClose();
            all.add(() -> closeWithin(node, limitMillis));
        }
        try {
            all.close();
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot close the folder of the host. The next start verifies it", e);
        }
    }

    /** Halves the limit for the next node if the disk of this one hangs, because the nodes usually share that disk. */
    private static void closeWithin(RunningNode<?> node, AtomicLong limitMillis) {
        try {
            node.close(Duration.ofMillis(limitMillis.get()));
        } finally {
            if (node.waitsForDisk()) {
                limitMillis.set(Math.max(10, limitMillis.get() / 2));
            }
        }
    }

    /** Rejects further changes, waits for the current ones, and returns the nodes. */
    private synchronized List<RunningNode<?>> endChanges() {
        closed = true;
        boolean interrupted = false;
        while (!changing.isEmpty()) {
            try {
                wait();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
        return List.copyOf(nodes.values());
    }
}
