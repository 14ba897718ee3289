package io.jangada;

import static io.jangada.api.internal.GroupScope.inGroup;
import static java.util.Objects.requireNonNull;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.ProtectedBuilder;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.Witness;
import io.jangada.api.internal.GroupErrors;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.api.spi.Storage;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Options;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.SnapshotPolicy;
import io.jangada.node.WorkerPool;
import io.jangada.transport.PeerTls;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Builds and starts a node that replicates a state machine.
 *
 * <pre>{@code
 * RaftNode<Long> node = Jangada.builder(new Counter())
 *         .members("10.0.0.1:7000", "10.0.0.2:7000", "10.0.0.3:7000")
 *         .secret(Path.of("counter.secret"))
 *         .directory(Path.of("counter"))
 *         .start();
 * }</pre>
 *
 * <p>Required are {@link #directory} and {@link #members(MemberList) members}. To choose the ids and change the members
 * yourself, use {@link #self} with {@link #peer} or {@link #join} in place of the latter. Settings that Javadoc calls
 * "the same on all nodes" are not compared by the nodes. A builder starts one node. It is not thread-safe. For many
 * groups in one process, see {@link RaftHost}.
 *
 * @param <R> the result of a command
 */
public final class Jangada<R extends @Nullable Object> extends ProtectedBuilder<Jangada<R>> {
    /** Null if the node runs on a host. */
    private final @Nullable StateMachine<R> stateMachine;

    private final NodeSettings settings;
    private final PeerSettings endpoint = new PeerSettings();
    private final StoreSettings stores;
    /** Null unless the node runs on a host. */
    private final @Nullable GroupId group;

    private final @Nullable HostedStart<R> onHost;
    private @Nullable Executor executor;

    /** Starts the node on a host. */
    interface HostedStart<R> {
        RaftNode<R> start() throws IOException;
    }

    Jangada(
            @Nullable StateMachine<R> stateMachine,
            NodeSettings settings,
            StoreSettings stores,
            @Nullable GroupId group,
            @Nullable HostedStart<R> onHost) {
        this.stateMachine = stateMachine;
        this.settings = settings;
        this.stores = stores;
        this.group = group;
        this.onHost = onHost;
    }

    @Override
    protected Jangada<R> chained() {
        requireNoHost("secret(), insecure() or acceptPlainText");
        return this;
    }

    /** Returns a builder for a node that replicates a state machine. Each node needs its own state machine object. */
    public static <R extends @Nullable Object> Jangada<R> builder(StateMachine<R> stateMachine) {
        return new Jangada<>(
                requireNonNull(stateMachine, "stateMachine"), new NodeSettings(), new StoreSettings(), null, null);
    }

    /**
     * Sets the identity of the cluster, the same on all nodes. The default is 1. A node rejects connections and data
     * folders of other clusters.
     */
    public Jangada<R> cluster(ClusterId id) {
        requireNoHost("cluster");
        endpoint.cluster = requireNonNull(id, "id");
        return this;
    }

    /**
     * Sets the addresses of the members, the same on all instances. The instances choose their ids, and then:
     *
     * <ul>
     *   <li>They bootstrap a group when every address reports that it has no data.
     *   <li>An instance with an empty data folder replaces the previous member at its address, through a quorum.
     *   <li>An instance at a further address becomes a member once the leader lists it, or at once if all peers prove a
     *       configured secret or certificate. A shorter list removes none.
     * </ul>
     *
     * <p>{@link #start} waits until the name of this instance resolves. {@link io.jangada.api.NodeStatus#ready} is true
     * when it votes and has the state.
     */
    public Jangada<R> members(MemberList list) {
        requireNoHost("members");
        settings.list = requireNonNull(list, "list");
        return this;
    }

    /** Calls {@link #members(MemberList)} with these addresses. One of them must belong to this machine. */
    public Jangada<R> members(String... addresses) {
        return members(MemberList.of(Arrays.asList(requireNonNull(addresses, "addresses"))));
    }

    /**
     * Sets whether the addresses in the settings replace those that the group has stored, because members have moved
     * with their data folders. The default is false: the folder could be a copy whose original still runs. With either
     * value, a node stays silent if its original answers. A node with an id can also confirm its move with a
     * {@link io.jangada.core.model.MembershipStep.Describe} for itself.
     *
     * <p>The setting confirms one move. If it stays set and the address of this node changes again, the start fails.
     */
    public Jangada<R> membersMoved(boolean value) {
        settings.moved = value;
        return this;
    }

    /**
     * Sets the identity and the address of this node. Required, unless it has {@link #members(MemberList) members}.
     *
     * @param id the identity, which belongs to the data folder and never changes
     * @param address the address for the other nodes, as {@code host:port}. The node also listens on it, unless
     *     {@link #listen} sets another one
     */
    public Jangada<R> self(NodeId id, String address) {
        requireNoHost("self");
        settings.name(id, address);
        endpoint.identify(id, address);
        return this;
    }

    /** Calls {@link #self(NodeId, String)} with the identity that has this number, which must not be 0. */
    public Jangada<R> self(long id, String address) {
        return self(NodeId.of(id), address);
    }

    /**
     * Sets the address to listen on, if it differs from the one for the other nodes. {@code 0.0.0.0:7000} listens on
     * all addresses of the machine.
     */
    public Jangada<R> listen(String address) {
        requireNoHost("listen");
        endpoint.listen = PeerSettings.checked(address);
        return this;
    }

    /** Adds a further address to listen on, as {@code host:port}. It excludes a custom {@link #transport}. */
    public Jangada<R> alsoListen(String address) {
        requireNoHost("alsoListen");
        endpoint.alsoListen.add(PeerSettings.checked(address));
        return this;
    }

    /**
     * Adds another member of the group with its address, as {@code host:port}. All nodes that start a group must name
     * the same members and addresses.
     *
     * <p>The first start stores the members in the data folder, and later starts use those. Until the group has had a
     * leader, a later start can correct addresses and add a forgotten peer. For all other changes, use
     * {@link RaftNode#changeMembership}.
     */
    public Jangada<R> peer(NodeId id, String address) {
        return checked(() -> {
            settings.name(id, address);
            if (PeerSettings.parse(address).getPort() == 0) {
                throw new IllegalArgumentException("Cannot connect to port 0 of \"" + address
                        + "\". Write the port on which node " + id + " listens, as in 10.0.0.1:7000");
            }
        });
    }

    /** Calls {@link #peer(NodeId, String)} with the identity that has this number, which must not be 0. */
    public Jangada<R> peer(long id, String address) {
        return checked(() -> peer(NodeId.of(id), address));
    }

    /**
     * Makes a new node wait until a running group adds it with {@link RaftNode#changeMembership}. It needs no
     * {@link #peer}. After that, the data folder names the group, and this setting has no effect.
     */
    public Jangada<R> join() {
        settings.membership = Membership.NONE;
        return this;
    }

    /**
     * Sets the initial membership of the group, the same on all nodes that start it. Use it instead of the members of
     * {@link #self} and {@link #peer} to set more than their addresses. {@link Membership#NONE} equals {@link #join}.
     * It replaces the members of an earlier start only if the node has not voted or received entries yet.
     */
    public Jangada<R> membership(Membership initial) {
        settings.membership = requireNonNull(initial, "initial");
        return this;
    }

    /**
     * Sets a function for memberships whose addresses have more than {@code host:port}. It returns the part
     * {@code host:port}, or null if there is none. If it returns several, separated by commas, the node tries them in
     * turn. It is called by any thread and must be fast.
     */
    public Jangada<R> addressReader(Function<String, @Nullable String> reader) {
        requireNoHost("addressReader");
        endpoint.readAddressesWith(requireNonNull(reader, "reader"));
        return this;
    }

    /**
     * Sets an action for the case that other members reject this node because its data folder has another incarnation
     * than before: the folder was deleted or replaced. The node must then be removed from the group and added with a
     * new identity.
     *
     * @param action gets the reason. It is called on a thread of the transport, possibly often
     */
    public Jangada<R> whenDisowned(Consumer<String> action) {
        requireNoHost("whenDisowned");
        endpoint.whenDisowned = requireNonNull(action, "action");
        return this;
    }

    /**
     * Sets whether this node closes itself when it is removed from its group. The default is false: it then rejects all
     * requests until the program closes it.
     */
    public Jangada<R> stopWhenRemoved(boolean value) {
        settings.stopsWhenRemoved = value;
        return this;
    }

    /**
     * Sets whether the node closes a state machine that is {@link AutoCloseable}, also inside sessions. It does so when
     * it is closed, or when it cannot use its data. The default is false.
     */
    public Jangada<R> closeStateMachine(boolean value) {
        settings.closesStateMachine = value;
        return this;
    }

    /**
     * Makes a new group start with the state of a backup. All first members must use the same backup, and name the same
     * members. Later starts need no backup. They accept the same one, and fail with any other.
     *
     * <p>The group continues after the index of the backup, and skips a million terms.
     *
     * @param backup the output of {@link RaftNode#backup} or {@link io.jangada.storage.PortableSnapshot#write}
     */
    public Jangada<R> initialState(Path backup) {
        stores.initialState = requireNonNull(backup, "backup");
        return this;
    }

    /**
     * Sets the folder for the log and the snapshots of this node. It is created if it does not exist. No two nodes may
     * share a folder. Required, unless {@link #inMemory} is called.
     */
    public Jangada<R> directory(Path path) {
        requireNoHost("directory");
        stores.useFolder(requireNonNull(path, "path"));
        return this;
    }

    /** Returns the folder that {@link #directory(Path)} has set. */
    public Optional<Path> directory() {
        return Optional.ofNullable(stores.directory);
    }

    /**
     * Keeps the log and the snapshots of this node in memory instead of a folder, for tests. All data is lost when the
     * node is closed. The node then cannot return with the same identity: remove it from the group, and add another
     * one.
     */
    public Jangada<R> inMemory() {
        requireNoHost("inMemory");
        stores.useMemory();
        return this;
    }

    /**
     * Connects this node to the other nodes through a network in this JVM, for tests. The node then listens on no port,
     * and its addresses are only names.
     */
    public Jangada<R> network(LocalNetwork value) {
        requireNoHost("network");
        endpoint.use(requireNonNull(value, "value"));
        return this;
    }

    /**
     * Encrypts the connections between the nodes and verifies their certificates, instead of a {@link #secret}.
     *
     * <pre>{@code
     * builder.tls(PeerTls.ofFiles(Path.of("n1.crt"), Path.of("n1.key"), Path.of("ca.crt")))
     * }</pre>
     */
    public Jangada<R> tls(PeerTls value) {
        requireNoHost("tls");
        endpoint.tls = requireNonNull(value, "value");
        return this;
    }

    /** Returns whether {@link #tls} was called. */
    public boolean hasTls() {
        return endpoint.tls != null;
    }

    /**
     * Sets the free space, in bytes, below which the node rejects commands with an
     * {@link io.jangada.api.error.OverloadedException}. Commands for which {@link StateMachine#freesSpace} returns true
     * are still accepted. The default is 256 MiB. The reserve is never less than two segments of the log and a
     * snapshot.
     */
    public Jangada<R> diskReserve(long bytes) {
        return checked(() -> stores.logOptions = stores.logOptions.withReserveBytes(bytes));
    }

    /** Sets the heartbeat interval and the election timeouts, the same on all nodes. */
    public Jangada<R> timing(Timing value) {
        requireNoHost("timing");
        settings.timing = requireNonNull(value, "value");
        return this;
    }

    /** Sets the limits for memory and messages. The sizes of commands and messages must be the same on all nodes. */
    public Jangada<R> limits(Limits value) {
        settings.limits = requireNonNull(value, "value");
        return this;
    }

    /** Sets the time after which a command or read fails. The default is 5 seconds. */
    public Jangada<R> requestTimeout(Duration value) {
        requireNonNull(value, "value");
        if (value.isNegative() || value.isZero()) {
            throw new IllegalArgumentException(
                    inGroup(group, "The request timeout is " + value + "; it must be positive"));
        }
        settings.requestTimeout = value;
        return this;
    }

    /**
     * Sets whether a follower forwards commands and membership changes to the leader. The default is true. Otherwise it
     * rejects them with a {@link io.jangada.api.error.NotLeaderException}, which names the leader.
     */
    public Jangada<R> forwardProposals(boolean value) {
        settings.options = settings.options.withForwarding(value);
        return this;
    }

    /**
     * Enables reads with {@link io.jangada.api.ReadLevel#LEASE}, which rely on the clocks of the nodes. The default is
     * false. Such a read can be stale unless all nodes have this setting and the same {@link #timing}, because the
     * leader computes its lease from its own settings.
     *
     * @see #clockDriftPercent
     */
    public Jangada<R> leaseReads(boolean value) {
        settings.options = settings.options.withLeaseReads(value);
        return this;
    }

    /**
     * Sets the largest difference between the speeds of two nodes' clocks, in percent. The default is 10, or the value
     * of the host. It needs {@link #leaseReads}.
     *
     * <p>A lease is shorter than the shortest election timeout by this share. If the clocks differ by more, a lease
     * read can be stale. A higher value is always safe, but more reads then need a round of messages. Only the value of
     * the current leader counts, so set it on all nodes.
     *
     * @throws IllegalArgumentException if the value is not from 0 to 50
     */
    public Jangada<R> clockDriftPercent(int percent) {
        return checked(() -> {
            settings.options = settings.options.withClockDriftPercent(percent);
            settings.setsClockDrift = percent != Options.DEFAULT.clockDriftPercent();
        });
    }

    /**
     * Skips committed commands that stop all members, as the system property {@code jangada.skipEntries} does. Copy the
     * codes from the error of a stopped node, and set them on all members. The group skips a command only if each
     * member has failed at it, and proves that it has never applied it.
     */
    public Jangada<R> skipEntries(String codes) {
        settings.skippedEntries = requireNonNull(codes, "codes");
        return this;
    }

    /** Sets when this node takes snapshots, if its state machine supports them. */
    public Jangada<R> snapshots(SnapshotPolicy policy) {
        settings.snapshotPolicy = requireNonNull(policy, "policy");
        return this;
    }

    /** Sets how many entries the log keeps after a snapshot, and how fast snapshots are sent to other nodes. */
    public Jangada<R> snapshotLimits(SnapshotLimits value) {
        settings.snapshotLimits = requireNonNull(value, "value");
        return this;
    }

    /**
     * Sets how many of the newest snapshots are kept, at least 1. The default is 2. Older ones are also kept while they
     * are sent or restored.
     */
    public Jangada<R> retainedSnapshots(int number) {
        return checked(() -> stores.snapshotOptions = stores.snapshotOptions.withRetained(number));
    }

    /**
     * Replaces the log in the data folder by a custom store, which must implement {@link Storage#incarnation}. Together
     * with {@link #snapshotStore}, the node needs no {@link #directory}. Without one, the node cannot store its initial
     * members, so each start must name the same ones.
     */
    public Jangada<R> logStore(StoreFactory<? extends Storage> factory) {
        stores.customLog = requireNonNull(factory, "factory");
        return this;
    }

    /** Replaces the snapshots in the data folder by a custom store, which decides how many it retains. */
    public Jangada<R> snapshotStore(StoreFactory<? extends SnapshotStore> factory) {
        stores.customSnapshots = requireNonNull(factory, "factory");
        return this;
    }

    /** Replaces TCP by a custom transport. It cannot be combined with {@link #tls}. */
    public Jangada<R> transport(TransportFactory factory) {
        requireNoHost("transport");
        endpoint.use(requireNonNull(factory, "factory"));
        return this;
    }

    /**
     * Runs the protocol, the log, the state machine and the snapshots on an executor instead of five threads of the
     * node. {@link WorkerPool#on} lists the requirements. Shut the executor down after the node is closed.
     */
    public Jangada<R> executor(Executor value) {
        requireNoHost("executor");
        executor = requireNonNull(value, "value");
        return this;
    }

    /**
     * Starts the node: opens the data folder, verifies its log and snapshots, and listens for the other nodes. Does not
     * wait for a leader; requests do.
     *
     * @throws IOException if the folder or the address cannot be used. The message says why and what to do
     * @throws IllegalStateException if a required setting is missing, if a setting would have no effect, or if neither
     *     the settings nor the data of an earlier start name the members
     */
    public RaftNode<R> start() throws IOException {
        Conflicts conflicts = new Conflicts(group);
        stores.check(conflicts);
        endpoint.check(conflicts, checkedProtection(hasTls()));
        conflicts.refuse(
                settings.setsClockDrift && !settings.options.leaseReads(),
                "Cannot use clockDriftPercent() without lease reads. Call leaseReads(true), or remove"
                        + " clockDriftPercent()");
        if (settings.list != null) {
            if (stateMachine instanceof Witness || (stores.customLog != null && stores.customSnapshots != null)) {
                throw new IllegalStateException(
                        "Cannot use members() for a witness, or with two custom stores. Use self() and peer()");
            }
            ListedStart.identify(settings.list, settings, stores, endpoint, new SecureRandom().nextLong());
        }
        return onHost != null
                ? onHost.start()
                : NodeStart.run(requireNonNull(stateMachine), settings, stores, new OwnSite(endpoint, executor));
    }

    /** Makes a change, and names the group in its exception. */
    private Jangada<R> checked(Runnable change) {
        GroupErrors.run(group, change);
        return this;
    }

    private void requireNoHost(String setting) {
        if (onHost != null) {
            throw new IllegalStateException(inGroup(
                    group,
                    "Cannot call " + setting
                            + "() for one group: all groups of a host share this setting. Use RaftHost.builder()"));
        }
    }
}
