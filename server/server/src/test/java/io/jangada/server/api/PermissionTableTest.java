package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.ServiceDescriptor;
import io.grpc.health.v1.HealthGrpc;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import io.jangada.etcd.admin.AdminGrpc;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.ClusterGrpc;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.AuthorizedRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.Permission;
import io.jangada.kv.model.PutRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks each cell of the table of permissions, and that the table contains all requests. */
class PermissionTableTest {
    private static final TestPort PORT = new TestPort();
    private static final TestUsers USERS = new TestUsers(PORT);

    private static final List<ServiceDescriptor> SERVICES = List.of(
            KVGrpc.getServiceDescriptor(),
            WatchGrpc.getServiceDescriptor(),
            LeaseGrpc.getServiceDescriptor(),
            ClusterGrpc.getServiceDescriptor(),
            MaintenanceGrpc.getServiceDescriptor(),
            AuthGrpc.getServiceDescriptor(),
            io.jangada.etcd.lock.LockGrpc.getServiceDescriptor(),
            io.jangada.etcd.election.ElectionGrpc.getServiceDescriptor(),
            AdminGrpc.getServiceDescriptor(),
            HealthGrpc.getServiceDescriptor(),
            ServerReflectionGrpc.getServiceDescriptor());

    private static final Map<String, MethodDescriptor<?, ?>> METHODS = SERVICES.stream()
            .flatMap(service -> service.getMethods().stream())
            .collect(Collectors.toMap(PermissionTableTest::nameOf, method -> method));

    /** Requests that need more than their default values. Texts with a slash are keys, which JSON encodes in Base64. */
    private static final Map<String, String> REQUESTS = new HashMap<>();

    private static final Pattern KEY = Pattern.compile("'(a/[^']*)'");

    static {
        for (String method : List.of("KV/Range", "KV/RangeStream", "KV/Put", "KV/DeleteRange", "Lock/Unlock")) {
            REQUESTS.put(method, "{'key':'a/b'}");
        }
        REQUESTS.put(
                "KV/Txn",
                "{'compare':[{'key':'a/b','target':'VERSION'}],'success':[{'request_put':{'key':'a/b'}}],"
                        + "'failure':[{'request_range':{'key':'a/b'}}]}");
        REQUESTS.put("Admin/Usage", "{'prefix':'a/'}");
        REQUESTS.put("Watch/Watch", "{'create_request':{'key':'a/b'}}");
        for (String method : List.of("Lease/LeaseRevoke", "Lease/LeaseKeepAlive", "Lease/LeaseTimeToLive")) {
            REQUESTS.put(method, "{'ID':7}");
        }
        REQUESTS.put("Lease/LeaseTimeToLive", "{'ID':7,'keys':true}");
        REQUESTS.put("Lease/LeaseGrant", "{'ID':7,'TTL':100}");
        for (String method : List.of("Lock/Lock", "Election/Campaign")) {
            REQUESTS.put(method, "{'name':'a/line','lease':7}");
        }
        for (String method : List.of("Election/Leader", "Election/Observe")) {
            REQUESTS.put(method, "{'name':'a/line'}");
        }
        for (String method : List.of("Election/Proclaim", "Election/Resign")) {
            REQUESTS.put(method, "{'leader':{'name':'a/line','key':'a/line/9','rev':1}}");
        }
        REQUESTS.put("Auth/UserGet", "{'name':'USER'}");
        REQUESTS.put("Auth/RoleGet", "{'role':'USER'}");
        REQUESTS.put("Auth/UserAdd", "{'name':'root','options':{'no_password':true}}");
        REQUESTS.put("Auth/RoleAdd", "{'name':'root'}");
        REQUESTS.put("Auth/Authenticate", "{'name':'root'}");
        REQUESTS.put("ServerReflection/ServerReflectionInfo", "{'list_services':''}");
    }

    private static String nameOf(MethodDescriptor<?, ?> method) {
        String service = String.valueOf(method.getServiceName());
        return service.substring(service.lastIndexOf('.') + 1) + "/" + method.getBareMethodName();
    }

    static List<PermissionTable.Cell> cells() {
        return PermissionTable.cells();
    }

    @BeforeAll
    static void addUsers() {
        USERS.add("any user");
        for (Permission.Type type : Permission.Type.values()) {
            USERS.add(type.name(), type, "a/");
        }
    }

    @AfterAll
    static void close() {
        PORT.close();
    }

    @Test
    void theTableContainsEachRequestOnce() {
        List<String> requests = PermissionTable.cells().stream()
                .filter(cell -> cell.user().equals("root"))
                .map(PermissionTable.Cell::request)
                .toList();
        assertThat(requests).doesNotHaveDuplicates();
        assertThat(requests.stream().filter(request -> !request.startsWith("GET ")))
                .containsExactlyInAnyOrderElementsOf(new TreeSet<>(METHODS.keySet()));
    }

    @ParameterizedTest
    @MethodSource("cells")
    void eachCellIsTrue(PermissionTable.Cell cell) throws Exception {
        prepare();
        String token = cell.user().equals("without user") ? "" : PORT.tokenOf(cell.user());
        String error = cell.request().startsWith("GET ")
                ? get(cell.request().substring(4), token)
                : call(Objects.requireNonNull(METHODS.get(cell.request())), cell.user(), token);
        boolean denied = error.contains("permission denied") || error.contains("user name is empty");
        assertThat(!denied).as("%s: %s", cell, error).isEqualTo(cell.permitted());
        if (denied) {
            assertThat(error).contains(token.isEmpty() ? "user name is empty" : "permission denied");
        }
    }

    /** Enables authentication, which some calls disable, and creates a lease with a key. */
    private static void prepare() {
        if (!PORT.store().auth().isEnabled()) {
            USERS.enable();
        }
        // This is rejected if the lease exists.
        PORT.node().propose(KvCommands.encode(AuthorizedRequest.ofServer(new LeaseGrantRequest(7, 100))));
        USERS.apply(new PutRequest(Bytes.of("a/line/7"), Bytes.EMPTY, 7, false, false, false));
    }

    /** Returns the status of a request to a plain HTTP endpoint. */
    private static String get(String path, String token) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + PORT.authority() + path))
                .header("Authorization", token)
                .build();
        int status = HttpClient.newHttpClient()
                .send(request, BodyHandlers.discarding())
                .statusCode();
        return status == 200 ? "" : "permission denied: " + status;
    }

    /** Returns the error of a call; empty if the first response is not an error. */
    private static <Q, A> String call(MethodDescriptor<Q, A> method, String user, String token) throws Exception {
        Channel channel = PORT.client()
                .setHeader("token", token)
                .build(KVGrpc.KVBlockingStub.class)
                .getChannel();
        Received<A> received = new Received<>();
        Q request = request(method, user);
        var call = channel.newCall(method, CallOptions.DEFAULT);
        switch (method.getType()) {
            case UNARY -> ClientCalls.asyncUnaryCall(call, request, received);
            case SERVER_STREAMING -> ClientCalls.asyncServerStreamingCall(call, request, received);
            default -> {
                StreamObserver<Q> requests = ClientCalls.asyncBidiStreamingCall(call, received);
                requests.onNext(request);
            }
        }
        String error = received.errorOrFirst();
        call.cancel("the test has the first response", null);
        return error;
    }

    private static <Q> Q request(MethodDescriptor<Q, ?> method, String user) throws IOException {
        String json = REQUESTS.getOrDefault(nameOf(method), "{}").replace("USER", user);
        String encoded = KEY.matcher(json)
                .replaceAll(key ->
                        "'" + Base64.getEncoder().encodeToString(key.group(1).getBytes(StandardCharsets.UTF_8)) + "'");
        Message.Builder request;
        try (InputStream empty = InputStream.nullInputStream()) {
            request = ((Message) method.parseRequest(empty)).newBuilderForType();
        }
        JsonFormat.parser().merge(encoded.replace('\'', '"'), request);
        try (InputStream bytes = request.build().toByteString().newInput()) {
            return method.parseRequest(bytes);
        }
    }
}
