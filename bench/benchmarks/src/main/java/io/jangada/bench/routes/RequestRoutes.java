package io.jangada.bench.routes;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import io.jangada.bench.etcd.Answers;
import io.jangada.bench.etcd.EtcdClient;
import io.jangada.bench.etcd.EtcdCluster;
import io.jangada.bench.etcd.GrpcConnection;
import io.jangada.bench.measure.Load;
import io.jangada.etcd.lock.LockRequest;
import io.jangada.etcd.lock.LockResponse;
import io.jangada.etcd.lock.UnlockRequest;
import io.jangada.etcd.rpc.AuthEnableRequest;
import io.jangada.etcd.rpc.AuthRoleAddRequest;
import io.jangada.etcd.rpc.AuthUserAddRequest;
import io.jangada.etcd.rpc.AuthUserGrantRoleRequest;
import io.jangada.etcd.rpc.AuthenticateRequest;
import io.jangada.etcd.rpc.AuthenticateResponse;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.DeleteRangeResponse;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrantResponse;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import io.jangada.etcd.rpc.LeaseRevokeResponse;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.TxnRequest;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

/** Measures requests that Kubernetes does not send, on open connections to the leader. */
final class RequestRoutes {
    static final int KEYS = 1_000;
    static final int CLIENTS = 64;

    private static final int MEBIBYTE = 1 << 20;
    private static final int BATCH = 128;

    /** {@link HttpURLConnection} keeps at most five idle connections. */
    private static final int HTTP_CLIENTS = 4;

    private RequestRoutes() {}

    static void large(Installation system, RouteRows rows) throws IOException, InterruptedException {
        try (EtcdCluster cluster = system.startCluster()) {
            EtcdClient client = cluster.client();
            CheckedCalls calls = new CheckedCalls(client.leader());
            addLargeGet(rows, "get of 1 MiB", calls);
            rows.rate("transaction of 128 puts", 1, (_, _) -> putBatch(client, calls));
            DeleteRangeRequest batch = DeleteRangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("bench/"))
                    .setRangeEnd(ByteString.copyFromUtf8("bench0"))
                    .build();
            rows.rate(
                    "128 puts and their deletion",
                    1,
                    (_, _) -> putBatch(client, calls)
                            .thenCompose(_ -> client.leader()
                                    .call("/etcdserverpb.KV/DeleteRange", batch, DeleteRangeResponse.parser()))
                            .thenAccept(done ->
                                    Answers.requireEqual("the number of deleted keys", done.getDeleted(), BATCH)));
            rows.measure();
            // These come last, because they leave the most background work.
            rows.rate("puts of 1 MiB", 4, (i, _) -> {
                client.countWrite(MEBIBYTE);
                return calls.put(EtcdClient.key(i), MEBIBYTE);
            });
            rows.measure();
        }
    }

    private static CompletableFuture<?> putBatch(EtcdClient client, CheckedCalls calls) {
        TxnRequest.Builder puts = TxnRequest.newBuilder();
        for (int i = 0; i < BATCH; i++) {
            client.countWrite(Load.SMALL);
            puts.addSuccess(RequestOp.newBuilder().setRequestPut(CheckedCalls.putOf(EtcdClient.key(i), Load.SMALL)));
        }
        return calls.txn(puts);
    }

    static void addLargeGet(RouteRows rows, String row, CheckedCalls calls) {
        ByteString key = ByteString.copyFromUtf8("large");
        calls.put(key, MEBIBYTE).join();
        rows.rate(row, 4, (_, _) -> calls.get(key, MEBIBYTE));
    }

    static void addGets(RouteRows rows, String row, CheckedCalls calls) {
        rows.rate(row, CLIENTS, (_, _) -> calls.get(randomKey(), Load.SMALL));
    }

    static void small(Installation system, RouteRows rows) throws IOException, InterruptedException {
        try (EtcdCluster cluster = system.startCluster()) {
            EtcdClient client = cluster.client();
            client.createKeys(KEYS, Load.SMALL);
            addJson(rows, cluster.clientUrl(client.leaderIndex()));
            addLock(rows, client.leader());
            rows.rate("grant, put and revoke", CLIENTS, (i, _) -> useLease(client.leader(), EtcdClient.key(KEYS + i)));
            rows.measure();

            String token = enableAuthentication(client.leader());
            int port = cluster.clientPort(client.leaderIndex());
            CheckedCalls calls = new CheckedCalls(client.connect(port, null, token));
            addGets(rows, "gets with a token", calls);
            rows.rate("puts with a token", CLIENTS, (_, _) -> calls.put(randomKey(), Load.SMALL));
            rows.measure();
        }
    }

    private static void addJson(RouteRows rows, String url) {
        String key = base64(EtcdClient.key(0));
        String value = base64(EtcdClient.randomValue(Load.SMALL));
        String put = "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(key, value);
        String get = "{\"key\":\"%s\"}".formatted(key);
        rows.rate("puts with JSON", HTTP_CLIENTS, (_, _) -> post(url + "/v3/kv/put", put, "\"revision\""));
        rows.rate("gets with JSON", HTTP_CLIENTS, (_, _) -> post(url + "/v3/kv/range", get, value));
    }

    private static void addLock(RouteRows rows, GrpcConnection server) {
        List<Long> leases = Stream.generate(() -> grant(server).join()).limit(8).toList();
        rows.rate("lock and unlock, 8 contenders", leases.size(), (i, _) -> useLock(server, leases.get(i)));
    }

    private static CompletableFuture<?> useLock(GrpcConnection server, long lease) {
        ByteString name = ByteString.copyFromUtf8("lock");
        LockRequest lock =
                LockRequest.newBuilder().setName(name).setLease(lease).build();
        return server.call("/v3lockpb.Lock/Lock", lock, LockResponse.parser()).thenCompose(held -> {
            Answers.require(held.getKey().startsWith(name), "the lock has another name");
            UnlockRequest unlock =
                    UnlockRequest.newBuilder().setKey(held.getKey()).build();
            return server.call("/v3lockpb.Lock/Unlock", unlock);
        });
    }

    private static CompletableFuture<Long> grant(GrpcConnection server) {
        LeaseGrantRequest request =
                LeaseGrantRequest.newBuilder().setTTL(86_400).build();
        return server.call("/etcdserverpb.Lease/LeaseGrant", request, LeaseGrantResponse.parser())
                .thenApply(LeaseGrantResponse::getID);
    }

    private static CompletableFuture<?> useLease(GrpcConnection server, ByteString key) {
        return grant(server)
                .thenCompose(lease -> new CheckedCalls(server)
                        .put(CheckedCalls.putOf(key, Load.SMALL).setLease(lease))
                        .thenCompose(revision -> revoke(server, lease, revision)));
    }

    private static CompletableFuture<?> revoke(GrpcConnection server, long lease, long putRevision) {
        LeaseRevokeRequest request =
                LeaseRevokeRequest.newBuilder().setID(lease).build();
        return server.call("/etcdserverpb.Lease/LeaseRevoke", request, LeaseRevokeResponse.parser())
                .thenAccept(done -> Answers.require(done.getHeader().getRevision() > putRevision, "no key is deleted"));
    }

    /** Returns the token of root. */
    private static String enableAuthentication(GrpcConnection server) {
        String root = "root";
        String password = UUID.randomUUID().toString();
        auth(server, "UserAdd", AuthUserAddRequest.newBuilder().setName(root).setPassword(password));
        auth(server, "RoleAdd", AuthRoleAddRequest.newBuilder().setName(root));
        auth(
                server,
                "UserGrantRole",
                AuthUserGrantRoleRequest.newBuilder().setUser(root).setRole(root));
        auth(server, "AuthEnable", AuthEnableRequest.newBuilder());
        MessageLite.Builder login =
                AuthenticateRequest.newBuilder().setName(root).setPassword(password);
        return Answers.decode(AuthenticateResponse.parser(), auth(server, "Authenticate", login))
                .getToken();
    }

    private static byte[] auth(GrpcConnection server, String method, MessageLite.Builder request) {
        return server.call("/etcdserverpb.Auth/" + method, request.build()).join();
    }

    /** Sends the two requests with which the console shows the first page of a folder. */
    static void console(Installation system, RouteRows rows) throws IOException, InterruptedException {
        try (EtcdCluster cluster = system.startCluster()) {
            cluster.client().createKeys(EtcdClient.KEYS, Load.SMALL);
            cluster.client().settle();
            String url = cluster.clientUrl(0) + "/console/api/range";
            String folder = "{\"serializable\":true,\"key\":\"%s\",\"range_end\":\"%s\","
                    .formatted(base64(ByteString.copyFromUtf8("bench/")), base64(ByteString.copyFromUtf8("bench0")));
            rows.times(laps -> {
                laps.start();
                post(url, folder + "\"keys_only\":true,\"limit\":50}", base64(EtcdClient.key(0)))
                        .join();
                post(url, folder + "\"count_only\":true}", "\"" + EtcdClient.KEYS + "\"")
                        .join();
                laps.stop("page of the console, 100,000 keys");
            });
            rows.measure();
        }
    }

    /** Uses a blocking connection, which needs less CPU time than {@code HttpClient}. */
    private static CompletableFuture<?> post(String url, String json, String expected) {
        Runnable call = () -> {
            try {
                HttpURLConnection http =
                        (HttpURLConnection) URI.create(url).toURL().openConnection(Proxy.NO_PROXY);
                http.setDoOutput(true);
                http.setReadTimeout(60_000);
                http.setRequestProperty("Content-Type", "application/json");
                http.getOutputStream().write(json.getBytes(StandardCharsets.UTF_8));
                try (InputStream in = http.getInputStream()) {
                    String answer = new String(in.readAllBytes(), StandardCharsets.UTF_8);
                    Answers.require(answer.contains(expected), answer);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        };
        return CompletableFuture.runAsync(call, Thread::startVirtualThread);
    }

    private static ByteString randomKey() {
        return EtcdClient.key(ThreadLocalRandom.current().nextInt(KEYS));
    }

    private static String base64(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
}
