package io.jangada.server.console;

import io.jangada.kv.KeyValueStore;
import io.jangada.server.api.call.Backend;
import io.jangada.server.config.SecuritySettings;
import io.jangada.server.net.Exchange;
import io.jangada.server.net.Response;
import io.jangada.server.observe.ServerActivity;
import io.jangada.server.rpc.JsonGateway;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The console of one server: the files of the page at {@code /console/}, and its calls. Thread-safe. */
public final class WebConsole implements AutoCloseable {
    public static final Duration LOAD_INTERVAL = LoadHistory.INTERVAL;

    private static final String PATH = "/console";
    private static final String CALLS = PATH + "/api/";

    /** The memory with which a short response begins. */
    private static final long SHORT_BYTES = 2 << 10;

    private final Backend backend;
    private final ServerActivity activity;
    private final ConsoleGuard guard;
    private final ConsoleFiles files = new ConsoleFiles();
    private final Timeline timeline = new Timeline();
    private final LoadHistory load = new LoadHistory();
    private final OtherMembers others;
    private final ConsoleCalls calls;

    /** @param dev the control of the local cluster; null unless {@code jangada dev} has started this server */
    public WebConsole(Backend backend, ServerActivity activity, SecuritySettings security, @Nullable DevControl dev) {
        this.backend = backend;
        this.guard = new ConsoleGuard(security.console(), backend.access(), dev);
        this.activity = activity;
        this.others = new OtherMembers(backend.clusterView(), security);
        this.calls = new ConsoleCalls(backend, activity, timeline, load, others, dev);
        backend.node()
                .onStatusChange(
                        status -> timeline.changed(status, !backend.rebuild().mayAnswer()));
    }

    /** Records the alarms for the timeline, and closes idle connections to other members. */
    public void recordAlarms() {
        if (backend.rebuild().mayAnswer()) {
            timeline.alarms(backend.alarms().all(), backend.clusterView().currentMembership());
        }
        others.closeIdle();
    }

    /** Records the load. Call this after each {@link #LOAD_INTERVAL}. */
    public void recordLoad() {
        KeyValueStore store = backend.store();
        load.record(activity.totals(), store.sizeBytes(), store.sizeInUseBytes(), System.nanoTime());
    }

    /** Returns whether a path belongs to the console. */
    public static boolean owns(String path) {
        return path.equals(PATH) || path.startsWith(PATH + "/");
    }

    /** Starts to handle a request whose path belongs to the console. */
    public Exchange.Listener begin(Exchange exchange, JsonGateway gateway) {
        String rejection = guard.check(exchange);
        String path = exchange.path();
        String method = exchange.method();
        if (rejection != null) {
            return respond(exchange, Response.text(403, rejection + "\n"));
        }
        if (path.startsWith(CALLS)) {
            if (!method.equals("POST")) {
                return respond(
                        exchange,
                        method.equals("OPTIONS") ? Response.text(200, "") : Response.methodNotAllowed("POST"));
            }
            Exchange.Listener call = calls.begin(path.substring(CALLS.length()), exchange, gateway);
            return call == null ? respond(exchange, notFound()) : call;
        }
        if (!method.equals("GET") && !method.equals("HEAD")) {
            return respond(exchange, Response.methodNotAllowed("GET"));
        }
        if (path.equals(PATH)) {
            // The page uses relative paths, so that it also works below the prefix of a proxy.
            return respond(exchange, new Response(302, Response.TEXT, "", Map.of("location", "console/")));
        }
        String name = path.substring(PATH.length() + 1);
        Response file = files.find(name.isEmpty() ? "index.html" : name);
        return respond(exchange, file == null ? notFound() : file);
    }

    private static Response notFound() {
        return Response.text(404, "Not Found\n");
    }

    private static Exchange.Listener respond(Exchange exchange, Response response) {
        exchange.charge().withWork(SHORT_BYTES + response.body().length(), () -> exchange.respond(response));
        return Exchange.Listener.NONE;
    }

    @Override
    public void close() {
        others.close();
    }
}
