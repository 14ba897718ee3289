package io.jangada.server.console;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.admin.AdminGrpc;
import io.jangada.etcd.admin.StateRequest;
import io.jangada.etcd.admin.StateResponse;
import io.jangada.etcd.admin.TransferRequest;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.etcd.rpc.StatusResponse;
import io.jangada.server.client.EndpointConnection;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.client.ServerTrust;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.SecuritySettings;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Asks another member for its state, at its client URLs. However many pages are open, at most one request is in
 * progress, and at most four begin in a second. Thread-safe.
 */
final class MemberProbe implements AutoCloseable {
    private static final long MIN_INTERVAL_NANOS = 250_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(10);
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

    private final NodeId member;
    private final SecuritySettings security;
    private final Executor threads;
    private volatile @Nullable Answer latest;
    private CompletableFuture<Void> request = CompletableFuture.completedFuture(null);
    private long requestNanos = System.nanoTime() - MIN_INTERVAL_NANOS;

    /** A connection at which the member has identified itself. */
    private @Nullable EndpointConnection connection;

    private int failures;
    private boolean closed;

    private record Answer(JsonObject fields, long nanos) {}

    MemberProbe(NodeId member, SecuritySettings security, Executor threads) {
        this.member = member;
        this.security = security;
        this.threads = threads;
    }

    /**
     * Returns the fields {@code state} and {@code status}, or {@code error}, and their age in {@code ageMillis}. There
     * are no fields before the first answer.
     */
    JsonObject latest() {
        Answer answer = latest;
        if (answer == null) {
            return new JsonObject();
        }
        JsonObject fields = answer.fields().deepCopy();
        fields.addProperty("ageMillis", TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - answer.nanos()));
        return fields;
    }

    /** Asks the member, unless that has just happened. The future completes when {@link #latest} has the answer. */
    synchronized CompletableFuture<Void> refresh(@Nullable String token, List<HttpUrl> urls) {
        if (request.isDone() && System.nanoTime() - requestNanos >= MIN_INTERVAL_NANOS) {
            requestNanos = System.nanoTime();
            request =
                    CompletableFuture.runAsync(() -> latest = new Answer(ask(token, urls), System.nanoTime()), threads);
        }
        return request;
    }

    private JsonObject ask(@Nullable String token, List<HttpUrl> urls) {
        JsonObject answer = new JsonObject();
        if (urls.isEmpty()) {
            answer.addProperty("error", "It has announced no client URL with a port. Perhaps it has never started.");
            return answer;
        }
        HttpUrl url = urls.get(Math.floorMod(failures(), urls.size()));
        EndpointConnection used = connection();
        try {
            used = used == null ? connect(url) : used;
            StateResponse state = AdminGrpc.newBlockingStub(withToken(used, token))
                    .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .state(StateRequest.getDefaultInstance());
            if (state.getHeader().getMemberId() != member.value()) {
                throw new IOException("another server answers there. Correct --advertise-client-urls");
            }
            StatusResponse status = MaintenanceGrpc.newBlockingStub(withToken(used, token))
                    .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .status(StatusRequest.getDefaultInstance());
            answer.add("state", json(state));
            answer.add("status", json(status));
            keep(used);
        } catch (IOException | RuntimeException e) {
            // A connection that has failed would wait longer and longer between its attempts.
            discard(used);
            answer.addProperty("error", "No answer from " + url + ": " + reason(e) + ".");
        }
        return answer;
    }

    private EndpointConnection connect(HttpUrl url) throws IOException {
        ServerTrust trust = url.secure() ? ServerTrust.ofMember(security) : null;
        return ServerEndpoint.parse(url.toString(), trust, TIMEOUT).connect();
    }

    private static String reason(Exception failure) {
        if (failure instanceof StatusRuntimeException call) {
            if (call.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
                return "timed out after " + TIMEOUT.toSeconds() + " s";
            }
            Throwable cause = call.getCause();
            String text = cause == null ? call.getStatus().getDescription() : cause.getMessage();
            return String.valueOf(text).replaceFirst("^(Connection refused).*", "$1");
        }
        return String.valueOf(failure.getMessage());
    }

    private static JsonElement json(Message message) throws InvalidProtocolBufferException {
        return JsonParser.parseString(
                JsonFormat.printer().preservingProtoFieldNames().print(message));
    }

    /** Lets this member transfer its leadership. It checks the token itself. */
    CompletableFuture<Void> transfer(long target, @Nullable String token) {
        EndpointConnection known = connection();
        if (known == null) {
            return CompletableFuture.failedFuture(Status.UNAVAILABLE
                    .withDescription("This member cannot reach the client URL of the leader. Open the leader's console")
                    .asRuntimeException());
        }
        return CompletableFuture.runAsync(
                () -> {
                    var _ = AdminGrpc.newBlockingStub(withToken(known, token))
                            .withDeadlineAfter(TRANSFER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                            .transfer(TransferRequest.newBuilder()
                                    .setTarget(target)
                                    .build());
                },
                threads);
    }

    private static Channel withToken(EndpointConnection connection, @Nullable String token) {
        Metadata headers = new Metadata();
        if (token != null) {
            headers.put(TOKEN, token);
        }
        return ClientInterceptors.intercept(connection.channel(), MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    private synchronized int failures() {
        return failures;
    }

    private synchronized @Nullable EndpointConnection connection() {
        return connection;
    }

    private synchronized void keep(EndpointConnection used) {
        connection = used;
        if (closed) {
            close();
        }
    }

    private synchronized void discard(@Nullable EndpointConnection used) {
        failures++;
        connection = null;
        if (used != null) {
            used.close();
        }
    }

    /** Returns whether no page has asked for this long. */
    synchronized boolean isIdle(Duration time) {
        return System.nanoTime() - requestNanos > time.toNanos();
    }

    @Override
    public synchronized void close() {
        closed = true;
        discard(connection);
    }
}
