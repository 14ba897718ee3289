package io.jangada.verify.fuzz;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.AppenderBase;
import io.jangada.Jangada;
import io.jangada.LocalNetwork;
import io.jangada.api.ForwardingNode;
import io.jangada.api.RaftNode;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.spi.Clock;
import io.jangada.core.config.Timing;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.KvResponse;
import io.jangada.server.ClientPort;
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
import io.jangada.server.cluster.Writes;
import io.jangada.server.config.ClientListeners;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Settings;
import io.jangada.server.config.TlsSettings;
import io.jangada.server.net.ClientBudget;
import io.jangada.verify.fuzz.Pieces.Piece;
import io.jangada.verify.process.Waiting;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * The port for clients with all services. Each input is one connection.
 *
 * <p>The node rejects all commands and membership changes. So no input affects the next one, and none can make the node
 * connect to an address. An exception in the log is a finding.
 */
abstract class ClientPortTarget implements FuzzTarget {
    private static final String HOST = "127.0.0.1";

    /** A server that waits for the end of a stream reads no further requests, and so does not see their end. */
    private static final int SILENCE_MILLIS = 2_000;

    private final KeyValueStore store = KeyValueStore.inMemory();
    private final ReadPool readPool = new ReadPool(1, 100);
    private final ClientBudget budget = ClientBudget.ofThisMachine();
    private final AtomicReference<@Nullable AssertionError> logged = new AtomicReference<>();
    private final Logger log = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    private final AppenderBase<ILoggingEvent> appender = new ExceptionAppender();
    private final RaftNode<KvResponse> node;
    private final ClientPort port;
    private long[] eventLoops = {};

    private static final class ReadOnlyNode extends ForwardingNode<KvResponse> {
        ReadOnlyNode(RaftNode<KvResponse> node) {
            super(node);
        }

        @Override
        public CompletableFuture<KvResponse> propose(byte[] command) {
            // A node would stop if it could not decode the command.
            KvCommands.decode(command);
            return CompletableFuture.failedFuture(new OutcomeUnknownException("the node is read-only"));
        }

        @Override
        public CompletableFuture<MembershipAt> changeMembership(MembershipChange change, Duration timeout) {
            return CompletableFuture.failedFuture(new OutcomeUnknownException("the node is read-only"));
        }
    }

    private final class ExceptionAppender extends AppenderBase<ILoggingEvent> {
        @Override
        protected void append(ILoggingEvent event) {
            if (event.getLevel().isGreaterOrEqual(Level.WARN)
                    && event.getThrowableProxy() instanceof ThrowableProxy cause) {
                logged.compareAndSet(null, new AssertionError(event.getFormattedMessage(), cause.getThrowable()));
            }
        }
    }

    ClientPortTarget() throws IOException {
        ServerConfig config = ConfigReader.read(null, new Settings(), Map.of("JANGADA_CORS", "https://a.invalid"));
        Identity identity = Identity.ofFounder(config);
        store.responses().enable();
        RaftNode<KvResponse> real = Jangada.builder(store)
                .self(identity.self(), "127.0.0.1:1")
                .membership(identity.initial())
                .network(new LocalNetwork())
                // The first command waits while Jazzer instruments the classes of the store.
                .requestTimeout(Duration.ofMinutes(2))
                .inMemory()
                .start();
        real.propose(KvCommands.encode(CommandTarget.commands().get(0))).join();
        node = new ReadOnlyNode(real);
        LeaderWatch watch = new LeaderWatch(node);
        ClusterRequests<KvResponse> requests = new ClusterRequests<>(node, watch, 1_000, Clock.SYSTEM);
        ClusterView view = new ClusterView(
                identity.cluster(), identity.self(), () -> real.status().raft().membership());
        Backend backend = new Backend(
                node,
                store,
                view,
                new Rebuild(node, requests, Timing.DEFAULT, 0, index -> {}),
                new DamageWatch(),
                new Writes(node, store, view, requests, config.limits().maxRequestBytes()),
                new MembershipRequests(node, watch, Clock.SYSTEM),
                readPool,
                new AccessControl(store, Tokens.of(config.security().tokens(), budget), false),
                config.limits(),
                budget,
                config.timing(),
                2,
                null,
                Map.of(),
                true);
        backend.rebuild().caughtUp(0);
        port = ClientPort.open(
                backend,
                new ClientListeners(
                        List.of(new HttpUrl(HOST, 0)), List.of(), List.of(), ClientListeners.MAX_STREAMS, true),
                TlsSettings.NONE,
                null,
                activity -> null);
        appender.start();
        log.addAppender(appender);
    }

    /** Returns the bytes that a client sends for these pieces. */
    abstract byte[] requestOf(List<Piece> pieces) throws IOException;

    /** Returns whether the server has understood all requests. Fails if it reports an internal error. */
    abstract boolean isAccepted(byte[] response) throws Exception;

    @Override
    public final boolean accepts(byte[] input) throws Exception {
        String text = new String(input, ISO_8859_1);
        if (text.indexOf("metrics") != text.lastIndexOf("metrics")) {
            return false; // The limits allow one such response, whose cost does not depend on the request.
        }
        byte[] response = exchange(requestOf(Pieces.split(input)));
        AssertionError failure = logged.getAndSet(null);
        if (failure != null) {
            throw failure;
        }
        return isAccepted(response);
    }

    /** Returns the response to a request after which the server closes the connection. */
    final String responseTo(byte[] request) throws IOException {
        try (Socket socket = connect()) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write(request);
            return new String(socket.getInputStream().readAllBytes(), ISO_8859_1);
        }
    }

    private Socket connect() throws IOException {
        return new Socket(InetAddress.getByAddress(HOST, new byte[] {127, 0, 0, 1}), port.number());
    }

    /** Sends bytes on a new connection, ends its output, and returns all that the server sends until it closes it. */
    private byte[] exchange(byte[] request) throws IOException {
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        try (Socket socket = connect()) {
            socket.setSoTimeout(SILENCE_MILLIS);
            try {
                socket.getOutputStream().write(request);
                socket.shutdownOutput();
                socket.getInputStream().transferTo(response);
            } catch (SocketException | SocketTimeoutException e) {
                // After an invalid request, the server may close the connection before it has read everything.
                return response.toByteArray();
            }
        }
        return response.toByteArray();
    }

    @Override
    public final long allocatedBytes() {
        return LongStream.of(eventLoops())
                .map(InputCheck.THREADS::getThreadAllocatedBytes)
                .sum();
    }

    @Override
    public final long cpuNanos() {
        return LongStream.of(eventLoops())
                .map(InputCheck.THREADS::getThreadCpuTime)
                .sum();
    }

    /** Returns the threads that parse requests. Each starts with its first connection. */
    private long[] eventLoops() {
        if (eventLoops.length < Math.min(4, Runtime.getRuntime().availableProcessors())) {
            eventLoops = Stream.of(InputCheck.THREADS.dumpAllThreads(false, false, 0))
                    .filter(thread -> thread.getThreadName().startsWith("jangada-client"))
                    .mapToLong(thread -> thread.getThreadId())
                    .toArray();
        }
        return eventLoops;
    }

    /** A short request can ask for all metrics or for the descriptors of all services. */
    @Override
    public final long fixedBytes() {
        return 16 << 20;
    }

    @Override
    public final long bytesPerInputByte() {
        return new JsonTarget().bytesPerInputByte();
    }

    @Override
    public final boolean listensOn(String host, int number) {
        return host.equals(HOST) && number == port.number();
    }

    @Override
    public final boolean readsLog() {
        return true;
    }

    @Override
    public final void close() {
        try {
            Waiting.until(
                    "closed connections have released their memory",
                    Duration.ofSeconds(60),
                    () -> Stream.of(ClientBudget.Use.values()).allMatch(use -> budget.usedBytes(use) == 0),
                    () -> "");
        } finally {
            log.detachAppender(appender);
            port.close();
            node.close();
            readPool.close();
            store.close();
        }
    }
}
