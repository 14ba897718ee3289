package io.jangada.server;

import static java.util.Objects.requireNonNull;

import io.jangada.LocalNetwork;
import io.jangada.api.RaftNode;
import io.jangada.api.spi.Clock;
import io.jangada.backup.write.ArchiveThreads;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.KvResponse;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.call.ReadPool;
import io.jangada.server.auth.AccessControl;
import io.jangada.server.auth.Tokens;
import io.jangada.server.cluster.ClusterRequests;
import io.jangada.server.cluster.ClusterView;
import io.jangada.server.cluster.DamageWatch;
import io.jangada.server.cluster.Identity;
import io.jangada.server.cluster.LeaderWatch;
import io.jangada.server.cluster.MembershipRequests;
import io.jangada.server.cluster.Rebuild;
import io.jangada.server.cluster.ServerEvents;
import io.jangada.server.cluster.Writes;
import io.jangada.server.config.ClientListeners;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.OpenPorts;
import io.jangada.server.config.PeerTlsSettings;
import io.jangada.server.config.ProductVersion;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.StartException;
import io.jangada.server.console.DevControl;
import io.jangada.server.console.WebConsole;
import io.jangada.server.data.ArchiveAtStart;
import io.jangada.server.data.DataInMemory;
import io.jangada.server.data.DataOnDisk;
import io.jangada.server.data.ServerData;
import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.ClientTls;
import io.jangada.server.net.Limit;
import io.jangada.server.net.PortCheck;
import io.jangada.server.net.ServerError;
import io.jangada.server.observe.FinalStop;
import io.jangada.server.observe.StatusLog;
import io.jangada.transport.PeerTls;
import io.jangada.transport.tls.Port;
import io.jangada.transport.tls.TlsSetup;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One running server: store, node and client port. {@link #close} closes its parts in reverse order: first the client
 * port, then the node, the store and the data folder. If the store is damaged, {@link DamageRepair} replaces all parts
 * but the data folder.
 */
public final class JangadaServer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(JangadaServer.class);

    /** A request exists once as bytes and three times as work, and one address gets only a part of the budget. */
    private static final long BUDGET_PER_REQUEST_BYTE = 6;

    private static final String CLIENT_PORT = "client port";

    private final ServerConfig config;
    private final ServerEvents events;
    private final ServerData data;
    private final DamageRepair repair;
    private final FinalStop finalStop;
    private final Deque<Part> parts = new ArrayDeque<>();
    private final AtomicBoolean served = new AtomicBoolean();
    private volatile ClientBudget budget = ClientBudget.ofThisMachine();
    private @Nullable NodeFactory nodes;
    private volatile int clientPort;
    private boolean closed;

    /** A started part that must be closed. */
    private record Part(String name, AutoCloseable closing) {}

    private JangadaServer(ServerConfig config, ServerEvents events, ServerData data) {
        this.config = config;
        this.events = events;
        this.data = data;
        this.finalStop = new FinalStop(config, events);
        this.repair = new DamageRepair(this, data);
    }

    /**
     * Starts a server and returns when clients can connect. There may be no leader yet.
     *
     * @throws StartException if the server cannot start; all its parts are closed then
     */
    public static JangadaServer start(ServerConfig config, ServerEvents events) {
        config.listeners().bySetting().forEach((setting, urls) -> checkPorts(urls, setting.flag()));
        checkPorts(config.listenPeerUrls(), "--listen-peer-urls");
        checkTls(config);
        new ArchiveAtStart(config).check();
        return new JangadaServer(config, events, new DataOnDisk(config)).start(null);
    }

    /**
     * Checks the certificates and keys of a configuration. Opens no port, and changes no file.
     *
     * @throws StartException if a server could not use them
     */
    public static void checkFiles(ServerConfig config) {
        checkTls(config);
        Tokens _ = tokens(config, ClientBudget.ofThisMachine());
    }

    /** Starts a server as {@link #start(ServerConfig, ServerEvents)} does, but inside another program. */
    public static JangadaServer startEmbedded(ServerConfig config, Embedding embedding, ServerEvents events) {
        if (config.listenClientUrls().get(0).port() != 0) {
            checkPorts(config.listenClientUrls(), "port(…)");
        }
        ServerData data = embedding.inMemory() ? new DataInMemory(config) : new DataOnDisk(config);
        return new JangadaServer(config, events, data).start(embedding);
    }

    private synchronized JangadaServer start(@Nullable Embedding embedding) {
        opened("data folder", data);
        try {
            startParts(embedding);
            return this;
        } catch (Throwable e) {
            close();
            throw explained("cannot start member ", e);
        }
    }

    private StartException explained(String what, Throwable failure) {
        return finalStop.withAdvice(
                failure instanceof StartException refused
                        ? refused
                        : StartException.of(what + config.name() + " (data folder " + data.place() + ")", failure));
    }

    /** A first start that fails must not fix the name and the members, because the next attempt may change them. */
    private static void checkTls(ServerConfig config) {
        ClientTls clients =
                ClientPort.tlsFor(config.listeners(), config.security().clients());
        if (clients != null) {
            clients.close();
        }
        PeerTlsSettings peers = config.security().peers();
        try {
            if (peers != null && peers.files() != null) {
                TlsSetup.ofFiles("peers", peers.files(), peers.client()).close();
            }
            TlsSetup secret = Port.PEERS.open(config.security().peerProtection(), true, List.of());
            if (secret != null) {
                secret.close();
            }
        } catch (IOException e) {
            throw new StartException("cannot use TLS for peers: " + e.getMessage(), e);
        }
    }

    private static void checkPorts(List<HttpUrl> urls, String option) {
        for (HttpUrl url : urls) {
            PortCheck.problem(url, option).ifPresent(problem -> {
                throw StartException.passing(problem);
            });
        }
    }

    private void startParts(@Nullable Embedding embedding) throws IOException {
        LocalNetwork network = embedding == null ? null : embedding.network();
        PeerTls tls = NodeFactory.peerTls(config.security());
        Identity identity = data.identity(tls);
        LOG.info(
                "member {} ({}) of cluster {}: clients {}, peers {}, data {}, Jangada {}",
                config.name(),
                identity.self(),
                identity.cluster(),
                config.listenClientUrls(),
                network == null ? config.listenPeerUrls() : "in this JVM",
                data.place(),
                ProductVersion.CURRENT);
        warnOfSmallBudget();
        nodes = new NodeFactory(config, data, identity, network, tls);
        NodeFactory.Started started = startNode();
        if (embedding != null) {
            embedding.libraries().await();
        }
        serve(backend(started));
    }

    private NodeFactory.Started startNode() throws IOException {
        NodeFactory.Started started = requireNonNull(nodes).start(why -> finalStop.disowned());
        opened("store", started.store());
        if (started.recording() != null) {
            opened("buffer of the archive", started.recording());
        }
        opened("node", started.node());
        return started;
    }

    /** Opens the client port and starts the periodic jobs, which end with the port. */
    private void serve(Backend backend) {
        ClientPort port = ClientPort.open(
                backend,
                listenUrls(),
                config.security().clients(),
                requireNonNull(nodes).tls(),
                activity -> config.security().console().enabled()
                        ? new WebConsole(backend, activity, config.security(), DevControl.of(System.getenv()))
                        : null);
        opened(CLIENT_PORT, port);
        clientPort = port.number();
        List<HttpUrl> clientUrls = config.advertiseClientUrls().stream()
                .map(url -> url.port() == 0 ? new HttpUrl(url.secure(), url.host(), port.number()) : url)
                .toList();
        LOG.info("listening for clients on {}; client URLs in member lists: {}", config.listenClientUrls(), clientUrls);
        port.jobs(backend, config).begin(clientUrls, finalStop::removed, () -> {
            LOG.info("ready to serve client requests");
            if (!served.getAndSet(true)) {
                events.serving();
            }
        });
        repair.watch(backend);
    }

    /** Returns the URLs to listen on. After a repair, they have the port that the system chose at the start. */
    private ClientListeners listenUrls() {
        return config.listeners().withChosenPort(clientPort);
    }

    /**
     * Restarts the node with a new store, and rejects all calls until {@link #resume}. Returns null if the server
     * stops.
     */
    synchronized @Nullable Backend replaceStore(String damage) throws IOException {
        if (repair.isStopped()) {
            return null;
        }
        closePort();
        ClientPort port = ClientPort.openUnavailable(
                ServerError.REPAIRING, listenUrls(), config.security().clients());
        try {
            closeAllBut(1);
            data.reportDamage(damage);
            // The tokens and logins of the closed parts are still charged to the previous budget.
            budget = ClientBudget.ofThisMachine();
            Backend backend = backend(startNode());
            ServerJobs.beginInRepair(backend.node(), finalStop::removed, port.timer());
            return backend;
        } finally {
            opened(CLIENT_PORT, port);
        }
    }

    /** Accepts calls again after a repair. */
    synchronized void resume(Backend backend) {
        if (!repair.isStopped()) {
            LOG.info("the store is repaired and up to date");
            closePort();
            serve(backend);
        }
    }

    /** Stops the server, because its store cannot be repaired. */
    void failRepair(Throwable cause) {
        StartException failure = explained("cannot repair the store of ", cause);
        if (failure.isPassing()) {
            LOG.error("member {} stops: it cannot repair its store. Fix the cause, and start it", config.name(), cause);
        } else {
            LOG.error("member {} stops: {}", config.name(), failure.getMessage());
        }
        close();
        events.failed(failure.isPassing() ? cause : failure);
    }

    private void warnOfSmallBudget() {
        long neededBytes = BUDGET_PER_REQUEST_BYTE * config.limits().maxRequestBytes();
        if (neededBytes > budget.limitBytes()) {
            LOG.warn(
                    "requests of --max-request-bytes may be rejected: they need {} MiB of memory for clients, but there"
                            + " are {} MiB. Set JANGADA_MEMORY={}m",
                    neededBytes >> 20,
                    budget.limitBytes() >> 20,
                    // The budget is a third of the heap above 16 MiB. The heap is half of the memory above 128 MiB.
                    128 * (2 + ((7 * neededBytes + (32 << 20)) >> 27)));
        }
    }

    /** Returns the port for clients; one of them if the server listens on several. */
    public int clientPort() {
        return clientPort;
    }

    ClientBudget budget() {
        return budget;
    }

    private Backend backend(NodeFactory.Started started) throws IOException {
        KeyValueStore store = started.store();
        RaftNode<KvResponse> node = started.node();
        Identity identity = requireNonNull(nodes).identity();
        ClusterView clusterView = new ClusterView(
                identity.cluster(), identity.self(), () -> node.status().raft().membership());
        node.onStatusChange(new StatusLog(config, clusterView, events, finalStop)::changed);
        LeaderWatch watch = new LeaderWatch(node);
        ClusterRequests<KvResponse> requests =
                new ClusterRequests<>(node, watch, config.limits().maxPendingRequests(), Clock.SYSTEM);
        ReadPool readPool =
                new ReadPool(Math.max(2, Runtime.getRuntime().availableProcessors()), Limit.READ_QUEUE.value());
        opened("read pool", readPool);
        return new Backend(
                node,
                store,
                clusterView,
                new Rebuild(node, requests, config.timing(), data.neededIndex(), data::saveNeededIndex),
                DamageWatch.begin(node, store),
                new Writes(node, store, clusterView, requests, config.limits().maxRequestBytes()),
                new MembershipRequests(node, watch, Clock.SYSTEM),
                readPool,
                new AccessControl(
                        store,
                        tokens(config, budget),
                        config.security().clients().identifiesUsers()),
                config.limits(),
                budget,
                config.timing(),
                config.storage().retained(),
                startArchive(started, clusterView),
                config.worthCopying(),
                OpenPorts.needUsers(config.given()));
    }

    private @Nullable ArchiveThreads startArchive(NodeFactory.Started started, ClusterView view) throws IOException {
        if (config.archive() == null || started.recording() == null) {
            return null;
        }
        ArchiveThreads writer = new ArchiveThreads(
                config.archive(),
                started.recording(),
                new ArchiveWork(started.node(), started.store(), view, System.nanoTime()));
        opened("archive", writer);
        return writer;
    }

    private static Tokens tokens(ServerConfig config, ClientBudget budget) {
        try {
            return Tokens.of(config.security().tokens(), budget);
        } catch (IllegalArgumentException e) {
            throw new StartException("cannot use --auth-token: " + e.getMessage(), e);
        }
    }

    private synchronized void opened(String name, AutoCloseable closing) {
        parts.push(new Part(name, closing));
    }

    /** Stops the server and returns when all files are closed. */
    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        LOG.info("stopping");
        repair.stop();
        closeAllBut(0);
        LOG.info("stopped");
    }

    private void closeAllBut(int oldest) {
        while (parts.size() > oldest) {
            close(parts.pop());
        }
    }

    /** Closes only the client port. The node continues, because calls in progress at other members can need it. */
    public synchronized void stopServing() {
        repair.stop();
        closePort();
    }

    private void closePort() {
        Part last = parts.peek();
        if (last != null && last.name().equals(CLIENT_PORT)) {
            close(parts.pop());
        }
    }

    private static void close(Part part) {
        try {
            part.closing().close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            LOG.warn("interrupted while closing the {}", part.name());
        } catch (Throwable e) {
            LOG.warn("closing the {} failed", part.name(), e);
        }
    }
}
