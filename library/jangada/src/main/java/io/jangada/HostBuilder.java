package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.ProtectedBuilder;
import io.jangada.api.StateMachineFactory;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Limits;
import io.jangada.core.config.Timing;
import io.jangada.core.model.NodeId;
import io.jangada.node.SharedTransport;
import io.jangada.node.WorkerPool;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SharedLog;
import io.jangada.storage.disk.Disk;
import io.jangada.transport.PeerTls;
import io.jangada.transport.TcpTransport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Builds and starts one {@link RaftHost}. Required are {@link #self} and {@link #directory}. Not thread-safe. */
public final class HostBuilder extends ProtectedBuilder<HostBuilder> {
    private static final int SEGMENT_BYTES = 16 << 20;
    private static final int SEGMENT_BYTES_IN_MEMORY = 1 << 20;

    private final PeerSettings endpoint = new PeerSettings();
    private final NodeSettings defaults = NodeSettings.forManyGroups();
    private LogOptions logOptions = LogOptions.DEFAULT.withSegmentBytes(SEGMENT_BYTES);

    private WorkerPool.Sizes threads =
            new WorkerPool.Sizes(Math.max(2, Runtime.getRuntime().availableProcessors()), 8, 4);
    private boolean setsThreads;
    /** 0 for the default. */
    private long memoryBytes;

    private boolean spreadsLeaders = true;
    private int startThreads = 1;
    private @Nullable Path folder;
    private boolean inMemory;
    private @Nullable HostEnvironment customEnvironment;

    private @Nullable StateMachineFactory<?> factory;
    private BiConsumer<GroupId, Jangada<?>> groupSettings = (group, builder) -> {};

    HostBuilder() {}

    @Override
    protected HostBuilder chained() {
        return this;
    }

    /** Calls {@link #stateMachines(StateMachineFactory, BiConsumer)} with the default settings. */
    public <R extends @Nullable Object> HostBuilder stateMachines(StateMachineFactory<R> machines) {
        return stateMachines(machines, (group, builder) -> {});
    }

    /**
     * Lets the host create, close and delete the state machines of its groups. {@link #start} then starts the stored
     * groups, and logs those that cannot start. {@link RaftHost#group(GroupId)} adds others.
     *
     * @param settings changes the builder of a group. It must not start the node
     */
    public <R extends @Nullable Object> HostBuilder stateMachines(
            StateMachineFactory<R> machines, BiConsumer<GroupId, Jangada<?>> settings) {
        factory = requireNonNull(machines, "machines");
        groupSettings = requireNonNull(settings, "settings");
        return this;
    }

    /** Sets the identity and the address that this host has in all its groups. See {@link Jangada#self}. */
    public HostBuilder self(NodeId id, String address) {
        endpoint.identify(id, address);
        return this;
    }

    /** Sets the folder for the data of all groups. It is created if it does not exist. */
    public HostBuilder directory(Path path) {
        folder = requireNonNull(path, "path").toAbsolutePath().normalize();
        return this;
    }

    /** Keeps the data of all groups in memory until the host is closed, for tests. */
    public HostBuilder inMemory() {
        inMemory = true;
        return this;
    }

    /** See {@link Jangada#cluster}. */
    public HostBuilder cluster(ClusterId id) {
        endpoint.cluster = requireNonNull(id, "id");
        return this;
    }

    /** See {@link Jangada#listen}. */
    public HostBuilder listen(String address) {
        endpoint.listen = PeerSettings.checked(address);
        return this;
    }

    /** See {@link Jangada#tls}. */
    public HostBuilder tls(PeerTls value) {
        endpoint.tls = requireNonNull(value, "value");
        return this;
    }

    /** See {@link Jangada#network}. */
    public HostBuilder network(LocalNetwork value) {
        endpoint.use(requireNonNull(value, "value"));
        return this;
    }

    /** Replaces TCP by a custom transport, which must implement {@link Transport#unregister}. */
    public HostBuilder transport(TransportFactory factory) {
        endpoint.use(requireNonNull(factory, "factory"));
        return this;
    }

    /** See {@link Jangada#addressReader}. */
    public HostBuilder addressReader(Function<String, @Nullable String> reader) {
        endpoint.readAddressesWith(requireNonNull(reader, "reader"));
        return this;
    }

    /** See {@link Jangada#whenDisowned}. */
    public HostBuilder whenDisowned(Consumer<String> action) {
        endpoint.whenDisowned = requireNonNull(action, "action");
        return this;
    }

    /** Sets the heartbeat interval and the election timeouts of all groups, the same on all hosts. */
    public HostBuilder timing(Timing value) {
        defaults.timing = requireNonNull(value, "value");
        return this;
    }

    /** Sets the default limits of each group. No group can have larger commands or messages. */
    public HostBuilder limits(Limits value) {
        defaults.limits = requireNonNull(value, "value");
        return this;
    }

    /**
     * Limits the memory for the requests, messages and entries of all groups together. The default is a quarter of the
     * heap. A group that has its share rejects requests with an {@link io.jangada.api.error.OverloadedException}. With
     * TCP, a quarter of this limit is reserved for the messages that wait for other hosts.
     *
     * @param bytes at least 8 times the largest command
     */
    public HostBuilder memoryLimit(long bytes) {
        if (bytes < 1) {
            throw new IllegalArgumentException("memoryLimit is " + bytes + "; it must be positive");
        }
        memoryBytes = bytes;
        return this;
    }

    /** Sets the default of each group for {@link Jangada#clockDriftPercent}, from 0 to 50. The default is 10. */
    public HostBuilder clockDriftPercent(int percent) {
        defaults.options = defaults.options.withClockDriftPercent(percent);
        return this;
    }

    /**
     * Sets the size of a file of the log that the groups share. The default is 16 MiB. A file has at least 32 KiB, and
     * in memory at most 1 MiB. Larger files need fewer syncs but more space.
     */
    public HostBuilder segmentBytes(int bytes) {
        logOptions = logOptions.withSegmentBytes(bytes);
        return this;
    }

    /**
     * Sets whether this host exchanges leaderships with other hosts until each leads about as many groups. It respects
     * priorities, and does not move a leader for 60 election timeouts after {@code transferLeadership}. The default is
     * true. With false, the host neither gives nor takes leaderships for this purpose.
     */
    public HostBuilder spreadLeaders(boolean on) {
        spreadsLeaders = on;
        return this;
    }

    /**
     * Sets whether {@link #start} and {@link RaftHost#startGroups} open the stored groups on all cores. Other threads
     * then call the factories and the state machines while the caller waits. So the caller must not hold a lock that
     * they need, and must not be a static initializer. The default is false.
     */
    public HostBuilder parallelStart(boolean on) {
        startThreads = on ? Math.max(2, Runtime.getRuntime().availableProcessors()) : 1;
        return this;
    }

    /** Sets the numbers of threads. The defaults are one loop for each processor but at least 2, then 8 and 4. */
    public HostBuilder threads(WorkerPool.Sizes value) {
        threads = requireNonNull(value, "value");
        setsThreads = true;
        return this;
    }

    /**
     * Replaces the folder, the threads, the clock and the random numbers, for a simulator. It excludes
     * {@link #directory}, {@link #inMemory} and {@link #threads}. The host closes the environment.
     */
    public HostBuilder environment(HostEnvironment value) {
        customEnvironment = requireNonNull(value, "value");
        return this;
    }

    /**
     * Opens the folder and listens for other hosts. Starts no group, unless {@link #stateMachines} is set.
     *
     * @throws IOException if the folder or the address cannot be used. The message says why and what to do
     * @throws IllegalStateException if a required setting is missing, or if a setting would have no effect
     */
    public RaftHost start() throws IOException {
        NodeId self = endpoint.self();
        check(new Conflicts(null));
        long memory = checkedMemoryBytes();
        HostEnvironment environment = customEnvironment == null ? systemEnvironment(self) : customEnvironment;
        Resources opened = new Resources();
        opened.add(environment::close);
        try {
            LogOptions logs = logOptions(environment);
            GroupCatalog catalog =
                    GroupCatalog.open(environment.openCatalog(), new LogIdentity(endpoint.cluster, self), logs, opened);
            SharedLog log = openLog(environment.openLog(), new LogIdentity(endpoint.cluster, self), logs);
            opened.add(log);
            environment.opened(log);
            HostStores stores = new HostStores(log, environment);
            stores.finishRemovals(catalog.removed());
            Transport transport = endpoint.open(defaults, catalog.incarnation());
            opened.add(transport::close);
            boolean nests = endpoint.isCustom() && !(transport instanceof TcpTransport);
            SharedTransport.Parts parts = sharedParts(memory, transport, log, catalog);
            SharedTransport shared =
                    environment.share(self, new HostTransport(transport, nests), defaults.timing, parts);
            opened.add(shared::close);
            shared.spreadLeaders(spreadsLeaders);
            log.onOverBudget(shared::shrinkLog);
            log.onRemoval(shared::wakeJournal);
            RaftHost host = new RaftHost(
                    new HostParts(
                            endpoint.cluster,
                            self,
                            endpoint.address(),
                            endpoint.addressReader,
                            endpoint.protection,
                            defaults.timing,
                            defaults.limits,
                            defaults.options,
                            logs,
                            environment,
                            catalog,
                            stores,
                            shared,
                            transport,
                            startThreads),
                    opened,
                    factory,
                    groupSettings);
            host.startStoredGroups();
            return host;
        } catch (Throwable e) {
            opened.closeAfter(e);
            throw e;
        }
    }

    private void check(Conflicts conflicts) {
        endpoint.check(conflicts, checkedProtection(endpoint.tls != null));
        conflicts.exclusive(folder != null && inMemory, "directory()", "inMemory()");
        boolean simulated = customEnvironment != null;
        conflicts.disables(simulated && folder != null, "environment()", "directory()");
        conflicts.disables(simulated && inMemory, "environment()", "inMemory()");
        conflicts.disables(simulated && setsThreads, "environment()", "threads()");
        conflicts.disables(
                inMemory
                        && logOptions.segmentBytes() > SEGMENT_BYTES_IN_MEMORY
                        && logOptions.segmentBytes() != SEGMENT_BYTES,
                "inMemory()",
                "segmentBytes() above 1 MiB");
    }

    /** Gives a quarter of the memory to the send queues of TCP. */
    private static SharedTransport.Parts sharedParts(
            long memory, Transport transport, SharedLog log, GroupCatalog catalog) {
        long queueBytes = 0;
        LongSupplier queued = () -> 0;
        if (transport instanceof TcpTransport tcp) {
            queueBytes = memory / 4;
            queued = tcp::queuedBytes;
            tcp.limitQueues(queueBytes);
        }
        return new SharedTransport.Parts(
                memory, queueBytes, queued, log::runExclusively, log::reclaim, catalog::lastMembersOf);
    }

    private long checkedMemoryBytes() {
        long least = 8L * defaults.limits.maxCommandBytes();
        if (memoryBytes != 0 && memoryBytes < least) {
            throw new IllegalStateException("memoryLimit is " + memoryBytes + ", but 8 of the largest commands need "
                    + least + " bytes. Raise it, or lower maxCommandBytes");
        }
        return memoryBytes != 0
                ? memoryBytes
                : Math.max(least, Runtime.getRuntime().maxMemory() / 4);
    }

    private HostEnvironment systemEnvironment(NodeId self) {
        if (folder == null && !inMemory) {
            throw StoreSettings.missingFolder();
        }
        return new SystemEnvironment(folder, new ConcurrentHashMap<>(), WorkerPool.start("jangada-" + self, threads));
    }

    private static SharedLog openLog(Disk disk, LogIdentity owner, LogOptions options) throws IOException {
        return StoreSettings.whenSpaceAllows(disk, () -> SharedLog.open(disk, owner, options));
    }

    private LogOptions logOptions(HostEnvironment environment) {
        boolean onDisk = customEnvironment == null && folder != null;
        return new LogOptions(
                onDisk ? logOptions.segmentBytes() : Math.min(SEGMENT_BYTES_IN_MEMORY, logOptions.segmentBytes()),
                logOptions.writeBufferBytes(),
                logOptions.spareSegments(),
                environment::newIncarnation,
                onDisk ? logOptions.preparer() : Runnable::run,
                logOptions.reserveBytes());
    }
}
