package io.jangada.server;

import static java.util.Objects.requireNonNull;

import io.jangada.server.api.ApiServices;
import io.jangada.server.api.KeyUsage;
import io.jangada.server.api.call.Backend;
import io.jangada.server.api.call.OpenStreams;
import io.jangada.server.auth.NameCheck;
import io.jangada.server.cluster.Rebuild;
import io.jangada.server.config.ClientListeners;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.StartException;
import io.jangada.server.config.TlsSettings;
import io.jangada.server.console.WebConsole;
import io.jangada.server.net.ClientBudget;
import io.jangada.server.net.ClientEventLoops;
import io.jangada.server.net.ClientTls;
import io.jangada.server.net.ConnectionGate;
import io.jangada.server.net.HttpAddress;
import io.jangada.server.net.HttpServer;
import io.jangada.server.net.Routes;
import io.jangada.server.net.ServerError;
import io.jangada.server.observe.ServerActivity;
import io.jangada.server.rpc.GrpcServices;
import io.jangada.server.rpc.UnavailableRoutes;
import io.jangada.transport.PeerTls;
import io.netty.channel.EventLoopGroup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The port for clients. It accepts gRPC over HTTP/2 and plain HTTP/1.1, which differ in their first bytes. */
public final class ClientPort implements AutoCloseable {
    /** The time that calls in progress get when the server stops. */
    private static final Duration GRACE = Duration.ofSeconds(2);

    /** The time for calls that clients have sent before they learned of the stop. */
    private static final Duration DRAIN = Duration.ofMillis(250);

    private final HttpServer server;
    private final EventLoopGroup eventLoops;
    private final @Nullable Calls calls;
    private final @Nullable ClientTls tls;

    /** The services of a port that accepts calls, and their long calls and their measurements. */
    private record Calls(
            GrpcServices services,
            OpenStreams streams,
            KeyUsage usage,
            ConnectionGate gate,
            ServerActivity activity,
            @Nullable WebConsole console) {}

    private ClientPort(HttpServer server, EventLoopGroup eventLoops, @Nullable Calls calls, @Nullable ClientTls tls) {
        this.tls = tls;
        this.server = server;
        this.eventLoops = eventLoops;
        this.calls = calls;
    }

    /**
     * Listens on all these addresses.
     *
     * @param consoles creates the console; returns null if there is none
     * @throws StartException if that is not possible
     */
    public static ClientPort open(
            Backend backend,
            ClientListeners urls,
            TlsSettings tlsSettings,
            @Nullable PeerTls peerTls,
            Function<ServerActivity, @Nullable WebConsole> consoles) {
        Duration leaderPatience = Duration.ofNanos(3 * backend.timing().electionTimeoutMaxNanos());
        OpenStreams streams = new OpenStreams(backend.watch(), leaderPatience);
        KeyUsage usage = new KeyUsage(backend);
        GrpcServices services = new GrpcServices(new ApiServices(backend, streams, usage), ApiServices.limits(backend));
        ClientTls tls = tlsFor(urls, tlsSettings);
        ServerActivity activity =
                ServerActivity.begin(backend, services.limits().counts(), expiries(tls, peerTls));
        WebConsole console = consoles.apply(activity);
        ClientRoutes routes = new ClientRoutes(backend, services, activity, console, urls.jsonApi());
        ConnectionGate gate = new ConnectionGate(gateFor(backend.rebuild().state()));
        Calls calls = new Calls(services, streams, usage, gate, activity, console);
        return listen(urls, tls, routes, backend.budget(), gate, calls);
    }

    /** Returns the jobs of a port that accepts calls. They end with this port. */
    ServerJobs jobs(Backend backend, ServerConfig config) {
        Calls open = requireNonNull(calls);
        Consumer<Rebuild.State> gate = state -> open.gate().set(gateFor(state));
        return new ServerJobs(
                backend, config, this::timer, open.usage(), open.console(), gate, open.streams()::endCurrent);
    }

    /** An isolated member stays closed too: a client would send it calls that its other members can serve. */
    private static ConnectionGate.State gateFor(Rebuild.State store) {
        return store == Rebuild.State.CURRENT ? ConnectionGate.State.OPEN : ConnectionGate.State.CLOSED;
    }

    /** Listens as {@link #open} does, but with a closed gate. Calls that pass it are rejected with this error. */
    static ClientPort openUnavailable(ServerError reason, ClientListeners urls, TlsSettings tlsSettings) {
        ConnectionGate gate = new ConnectionGate(ConnectionGate.State.CLOSED);
        return listen(
                urls,
                tlsFor(urls, tlsSettings),
                new UnavailableRoutes(reason),
                ClientBudget.ofThisMachine(),
                gate,
                null);
    }

    static @Nullable ClientTls tlsFor(ClientListeners listeners, TlsSettings settings) {
        List<HttpUrl> urls = listeners.all();
        return urls.stream().anyMatch(HttpUrl::secure)
                ? ClientTls.open(settings, urls, new NameCheck(settings.allowedNames())::problemOf)
                : null;
    }

    private static ClientPort listen(
            ClientListeners urls,
            @Nullable ClientTls tls,
            Routes routes,
            ClientBudget budget,
            ConnectionGate gate,
            @Nullable Calls calls) {
        List<HttpAddress> addresses = new ArrayList<>();
        urls.bySetting().forEach((setting, ofSetting) -> {
            for (HttpUrl url : ofSetting) {
                addresses.add(new HttpAddress(
                        url.isSocket()
                                ? UnixDomainSocketAddress.of(url.host())
                                : new InetSocketAddress(url.bareHost(), url.port()),
                        tls == null || !url.secure() ? null : pipeline -> tls.addTo(pipeline, budget),
                        scope(setting, urls),
                        urls.maxStreams()));
            }
        });
        EventLoopGroup eventLoops = new ClientEventLoops(eventLoopCount(), "jangada-client");
        try {
            HttpServer server = HttpServer.start(eventLoops, addresses, routes, budget, gate);
            return new ClientPort(server, eventLoops, calls, tls);
        } catch (Throwable e) {
            eventLoops.shutdownGracefully();
            if (tls != null) {
                tls.close();
            }
            if (e instanceof IOException) {
                throw new StartException(
                        "cannot listen on " + urls.all() + ": " + e
                                + ". Check that the addresses in the --listen-… settings do not overlap",
                        e);
            }
            throw e;
        }
    }

    private static HttpAddress.Scope scope(Setting setting, ClientListeners urls) {
        return switch (setting) {
            case LISTEN_METRICS_URLS -> HttpAddress.Scope.MONITORING;
            case LISTEN_CLIENT_HTTP_URLS -> HttpAddress.Scope.HTTP;
            default -> urls.httpUrls().isEmpty() ? HttpAddress.Scope.ALL : HttpAddress.Scope.GRPC;
        };
    }

    private static Map<String, Supplier<Instant>> expiries(@Nullable ClientTls clients, @Nullable PeerTls members) {
        Map<String, Supplier<Instant>> expiries = new HashMap<>();
        if (clients != null) {
            expiries.put("clients", clients::expiry);
        }
        if (members != null && members.earliestExpiry().isPresent()) {
            expiries.put("members", () -> members.earliestExpiry().orElseThrow());
        }
        return expiries;
    }

    /** Returns the port number; one of them if the server listens on several. */
    public int number() {
        return server.port();
    }

    /** Returns a timer that works until this port is closed. */
    ScheduledExecutorService timer() {
        return eventLoops.next();
    }

    /** Rejects new calls, gives those in progress two seconds to end, and closes all connections. */
    @Override
    public void close() {
        close(GRACE);
    }

    /** Like {@link #close()}, with this time for the calls in progress. */
    public void close(Duration grace) {
        try {
            server.drain(grace.isZero() ? grace : DRAIN);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (calls != null) {
            calls.services().stop(ServerError.STOPPED.status());
            calls.streams().endAll();
        }
        try {
            server.awaitResponses(grace);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        server.close();
        if (calls != null) {
            calls.activity().close();
            if (calls.console() != null) {
                calls.console().close();
            }
        }
        if (tls != null) {
            tls.close();
        }
        eventLoops.shutdownGracefully().awaitUninterruptibly();
    }

    /** Returns the number of event loops: one for each core, up to four. They transfer data and read single keys. */
    private static int eventLoopCount() {
        return Math.min(4, Math.max(1, Runtime.getRuntime().availableProcessors()));
    }
}
