package io.jangada.server.console;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.grpc.Status;
import io.jangada.kv.auth.User;
import io.jangada.kv.model.KvException;
import io.jangada.server.api.call.Backend;
import io.jangada.server.auth.AccessControl;
import io.jangada.server.auth.Caller;
import io.jangada.server.cluster.IndexQuota;
import io.jangada.server.measure.SlowRequest;
import io.jangada.server.net.Exchange;
import io.jangada.server.net.Response;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import io.jangada.server.observe.ServerActivity;
import io.jangada.server.rpc.JsonGateway;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * The calls of the page. Those that use the store are methods of the API, which check their permissions as for any
 * client. The others report what the API has no method for.
 */
final class ConsoleCalls {
    private static final Map<String, String> METHODS = Map.ofEntries(
            Map.entry("range", "etcdserverpb.KV/Range"),
            Map.entry("txn", "etcdserverpb.KV/Txn"),
            Map.entry("compact", "etcdserverpb.KV/Compact"),
            Map.entry("watch", "etcdserverpb.Watch/Watch"),
            Map.entry("leases", "etcdserverpb.Lease/LeaseLeases"),
            Map.entry("lease", "etcdserverpb.Lease/LeaseTimeToLive"),
            Map.entry("status", "etcdserverpb.Maintenance/Status"),
            Map.entry("backup", "etcdserverpb.Maintenance/Snapshot"),
            Map.entry("login", "etcdserverpb.Auth/Authenticate"),
            Map.entry("logout", "jangada.admin.Admin/Logout"),
            Map.entry("role", "etcdserverpb.Auth/RoleGet"),
            Map.entry("state", "jangada.admin.Admin/State"),
            Map.entry("usage", "jangada.admin.Admin/Usage"),
            Map.entry("transfer", "jangada.admin.Admin/Transfer"));

    /** The memory for the largest report while it is built. It is charged again while it is sent. */
    private static final long REPORT_BYTES = 512 << 10;

    private final Backend backend;
    private final ServerActivity activity;
    private final Timeline timeline;
    private final LoadHistory load;
    private final OtherMembers others;
    private final IndexQuota quota;
    private final @Nullable DevControl dev;

    private interface Report {
        CompletableFuture<JsonObject> create(Caller caller);
    }

    ConsoleCalls(
            Backend backend,
            ServerActivity activity,
            Timeline timeline,
            LoadHistory load,
            OtherMembers others,
            @Nullable DevControl dev) {
        this.backend = backend;
        this.activity = activity;
        this.timeline = timeline;
        this.load = load;
        this.others = others;
        this.quota = backend.writes().quota();
        this.dev = dev;
    }

    /** Starts the call with this name. Returns null if there is none. */
    Exchange.@Nullable Listener begin(String name, Exchange exchange, JsonGateway gateway) {
        String method = METHODS.get(name);
        if (method != null) {
            return gateway.call(exchange, method);
        }
        // As in /metrics, the totals need no user.
        Report report = switch (name) {
            case "session" -> caller -> CompletableFuture.completedFuture(session(caller));
            case "cluster" -> caller -> others.states(tokenForMembers(caller)).thenApply(this::cluster);
            case "load" -> caller -> CompletableFuture.completedFuture(load.json());
            case "slow" -> caller -> CompletableFuture.completedFuture(slowRequests(caller));
            case "transfer-at-leader" -> caller -> transferAtLeader(caller, exchange.parameters("target"));
            default -> null;
        };
        return report == null
                ? null
                : exchange.respond(REPORT_BYTES, () -> respond(name, report, callerOf(exchange), gateway));
    }

    private static Caller callerOf(Exchange exchange) {
        String token = exchange.header("authorization");
        return new Caller(
                false,
                token == null || token.isEmpty() ? null : token,
                null,
                exchange.channel().remoteAddress());
    }

    private CompletableFuture<Response> respond(String name, Report report, Caller caller, JsonGateway gateway) {
        return CompletableFuture.completedFuture(caller)
                .thenCompose(report::create)
                .thenApply(json -> Response.json(200, json.toString()))
                .exceptionally(failure -> {
                    Throwable cause = failure instanceof CompletionException && failure.getCause() != null
                            ? failure.getCause()
                            : failure;
                    return gateway.failure("console " + name, cause);
                });
    }

    /** Describes the user. A token that is not valid counts as none, so that the page asks for a login. */
    private JsonObject session(Caller caller) {
        JsonObject session = new JsonObject();
        boolean authentication = backend.access().state().isEnabled();
        User user = authentication ? userOf(caller) : null;
        session.addProperty("authentication", authentication);
        // As in /metrics, this needs no user. It explains why a login fails.
        session.addProperty("hasLeader", backend.watch().leaderKnown());
        if (user != null) {
            session.addProperty("user", user.name());
            session.add("roles", array(user.roles()));
        }
        if (dev != null) {
            session.add("nodes", array(dev.nodes()));
            if (backend.rebuild().mayAnswer() && (!authentication || (user != null && user.isRoot()))) {
                session.addProperty("control", dev.url());
                session.addProperty("secret", dev.secret());
            }
        }
        return session;
    }

    private AccessControl access() {
        if (!backend.rebuild().mayAnswer()) {
            throw new ServerException(ServerError.REBUILDING);
        }
        return backend.access();
    }

    private @Nullable User userOf(Caller caller) {
        try {
            return backend.access().userOf(caller);
        } catch (KvException | ServerException e) {
            return null;
        }
    }

    private static JsonArray array(List<String> texts) {
        JsonArray array = new JsonArray();
        texts.forEach(array::add);
        return array;
    }

    /** Checks that the caller may see the members, and returns the token that they demand. */
    private @Nullable String tokenForMembers(Caller caller) {
        // If this member does not know yet that a user is needed, the others refuse its questions.
        backend.access().requireUser(caller);
        return caller.token();
    }

    private JsonObject cluster(JsonObject states) {
        JsonObject cluster = new JsonObject();
        cluster.add("others", states);
        cluster.add("events", timeline.json());
        JsonObject index = new JsonObject();
        index.addProperty("bytes", backend.store().liveIndexBytes());
        index.addProperty("limitBytes", quota.limitBytes());
        cluster.add("index", index);
        return cluster;
    }

    /** Slow requests name the keys and addresses of all users. */
    private JsonObject slowRequests(Caller caller) {
        access().requireRoot(caller);
        JsonArray requests = new JsonArray();
        for (SlowRequest request : activity.slowRequests()) {
            JsonObject one = new JsonObject();
            one.addProperty("time", request.end().toEpochMilli());
            one.addProperty("call", request.call());
            one.addProperty("millis", request.tookMillis());
            one.addProperty("stage", request.stage().label());
            one.addProperty("stageMillis", request.stageMillis());
            one.addProperty("key", request.key());
            one.addProperty("rangeEnd", request.rangeEnd());
            one.addProperty("user", request.user());
            one.addProperty("address", request.address());
            one.addProperty("requestBytes", request.requestBytes());
            one.addProperty("responseBytes", request.responseBytes());
            one.addProperty("outcome", request.outcome());
            requests.add(one);
        }
        JsonObject slow = new JsonObject();
        slow.add("requests", requests);
        return slow;
    }

    private CompletableFuture<JsonObject> transferAtLeader(Caller caller, List<String> target) {
        long id;
        try {
            id = Long.parseUnsignedLong(String.join(",", target));
        } catch (NumberFormatException e) {
            throw Status.INVALID_ARGUMENT
                    .withDescription("the parameter target must be the decimal id of a member")
                    .asRuntimeException();
        }
        access().requireRoot(caller);
        return others.transfer(backend.node().status().raft().leader(), id, caller.token())
                .thenApply(done -> new JsonObject());
    }
}
