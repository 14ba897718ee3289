package io.jangada.server.api;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.admin.AdminProto;
import io.jangada.etcd.election.ElectionProto;
import io.jangada.etcd.lock.LockProto;
import io.jangada.etcd.rpc.RpcProto;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.kv.auth.AuthState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A server with the state that {@code request-fields.txt} describes. It reports all effects of one request as text. */
final class ObservedServer implements AutoCloseable {
    /** Starts the status in an outcome if the request has failed. */
    static final String ERROR = "request failed: ";

    /** All methods by names such as {@code KV/Put}. */
    static final Map<String, MethodDescriptor> METHODS = Stream.of(
                    RpcProto.getDescriptor(),
                    LockProto.getDescriptor(),
                    ElectionProto.getDescriptor(),
                    AdminProto.getDescriptor())
            .flatMap(file -> file.getServices().stream())
            .flatMap(service -> service.getMethods().stream())
            .collect(Collectors.toMap(
                    method -> method.getService().getName() + "/" + method.getName(), method -> method));

    private static final String STATE = """
            Lease/LeaseGrant ID:7 TTL:700
            Lease/LeaseGrant ID:8 TTL:800
            KV/Put key:'a' value:'first'
            KV/Put key:'b' value:'b' lease:7
            KV/Put key:'c' value:'c'
            KV/Put key:'a' value:'second'
            KV/Put key:'e/7' value:'e' lease:7
            KV/Put key:'f/8' value:'f' lease:8
            Maintenance/Alarm action:ACTIVATE memberID:34 alarm:CORRUPT
            Maintenance/Alarm action:ACTIVATE memberID:51 alarm:CORRUPT
            Auth/RoleAdd name:'r'
            Auth/RoleAdd name:'s'
            Auth/RoleGrantPermission name:'r' perm{key:'a' range_end:'b'}
            Auth/UserAdd name:'u' password:'pw'
            Auth/UserGrantRole user:'u' role:'r'
            """;

    private final TestPort port = new TestPort();
    private final ManagedChannel channel =
            NettyChannelBuilder.forTarget(port.authority()).usePlaintext().build();
    private final Metadata credentials = new Metadata();
    private final List<String> outcome = new ArrayList<>();

    private ObservedServer() {}

    /** Sends a request to a new server. Equal effects give equal texts. */
    static String outcomeOf(MethodDescriptor method, Message request) throws Exception {
        try (ObservedServer server = new ObservedServer()) {
            server.prepare(method.getService().getName().equals("Auth"));
            server.observe(method, request);
            // New members and tokens are random.
            return server.outcome.stream()
                    .map(line -> line.replaceAll("token: \"[^\"]*\"|-?\\b[0-9a-f]{10,}", "*"))
                    .flatMap(line -> line.contains("members {") ? line.lines().sorted() : Stream.of(line))
                    .collect(Collectors.joining("\n"));
        }
    }

    static Message request(MethodDescriptor method, String text) throws TextFormat.ParseException {
        Message.Builder request = DynamicMessage.newBuilder(method.getInputType());
        TextFormat.merge(text, request);
        return request.build();
    }

    private void prepare(boolean withUsers) throws Exception {
        NodeId learner = NodeId.of(51);
        Membership voters = TestPort.members(0x9);
        TreeMap<NodeId, MemberInfo> info = new TreeMap<>(voters.info());
        info.put(learner, MemberInfo.at("name=n3 peers=http://127.0.0.3:2380 clients=http://127.0.0.3:2379"));
        port.node().become(new Membership(voters.voters(), List.of(learner), List.of(), new TreeMap<>(), info, 0x9));
        for (String line : STATE.lines()
                .filter(line -> withUsers || !line.startsWith("Auth"))
                .toList()) {
            send(line).next();
        }
        if (withUsers) {
            new TestUsers(port);
            credentials.put(Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER), port.tokenOf("root"));
        }
    }

    private void observe(MethodDescriptor method, Message request) throws Exception {
        int calls = port.node().calls();
        if (method.getName().equals("Watch")) {
            watch(method, request);
        } else {
            String first = first(send(method, request));
            // The remaining time of a lease and the window of a usage depend on the clock.
            outcome.add(
                    method.getName().equals("LeaseTimeToLive")
                            ? first.replaceAll("\\bTTL: \\d+", "")
                            : first.replaceAll("window_millis: \\d+", ""));
        }
        outcome.add("commands and read barriers: " + (port.node().calls() - calls));
        outcome.add(port.node().changes() + " " + port.node().status().raft().leader());
        outcome.add(send("KV/Range key:'\\0' range_end:'\\0'").next().toString());
        outcome.add(port.store().compactRevision() + " " + port.store().alarms());
        port.store().leases().ids().stream()
                .sorted()
                .forEach(id -> outcome.add(id + " "
                        + requireNonNull(port.store().leases().find(id)).ttlSeconds()));
        AuthState auth = port.store().auth();
        outcome.add(auth.roles().toString());
        for (var user : auth.users().values()) {
            Received<Message> login = send("Auth/Authenticate password:'pw' name:'" + user.name() + "'");
            outcome.add(user + " " + user.passwordHash().isEmpty() + " " + login.errorOrFirst());
        }
    }

    private static String first(Received<Message> received) throws InterruptedException {
        return received.firstOr(Message::toString, status -> ERROR + status);
    }

    /** Adds the events of a put and a deletion. Their order across watches, and their batches, are not defined. */
    private void watch(MethodDescriptor method, Message request) throws Exception {
        Received<Message> received = new Received<>();
        StreamObserver<Message> requests = open(method, received);
        requests.onNext(request(method, "create_request{key:'a' watch_id:5}"));
        requests.onNext(request);
        List<String> seen = new ArrayList<>();
        requests.onNext(request(method, "create_request{key:'none' watch_id:99}"));
        collect(received, 99, seen);
        send("KV/Put key:'a'").next();
        send("KV/DeleteRange key:'a' range_end:'c'").next();
        requests.onNext(request(method, "progress_request{}"));
        collect(received, -1, seen);
        seen.stream().sorted().forEach(outcome::add);
    }

    private static void collect(Received<Message> received, long lastId, List<String> seen) throws Exception {
        WatchResponse response;
        do {
            response = WatchResponse.parseFrom(received.next().toByteString());
            long id = response.getWatchId();
            response.getEventsList().forEach(event -> seen.add(id + " " + event));
            if (response.getEventsCount() == 0) {
                seen.add(response.toBuilder().clearHeader().toString());
            }
        } while (response.getWatchId() != lastId);
    }

    private Received<Message> send(String line) throws TextFormat.ParseException {
        String[] parts = line.split(" ", 2);
        MethodDescriptor method = requireNonNull(METHODS.get(parts[0]));
        return send(method, request(method, parts[1]));
    }

    private Received<Message> send(MethodDescriptor method, Message request) {
        Received<Message> received = new Received<>();
        StreamObserver<Message> requests = open(method, received);
        requests.onNext(request);
        requests.onCompleted();
        return received;
    }

    private StreamObserver<Message> open(MethodDescriptor method, Received<Message> received) {
        io.grpc.MethodDescriptor<Message, Message> call = io.grpc.MethodDescriptor.newBuilder(
                        ProtoUtils.<Message>marshaller(DynamicMessage.getDefaultInstance(method.getInputType())),
                        ProtoUtils.<Message>marshaller(DynamicMessage.getDefaultInstance(method.getOutputType())))
                .setType(MethodType.BIDI_STREAMING)
                .setFullMethodName(method.getService().getFullName() + "/" + method.getName())
                .build();
        return ClientCalls.asyncBidiStreamingCall(
                ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(credentials))
                        .newCall(call, CallOptions.DEFAULT),
                received);
    }

    @Override
    public void close() {
        channel.shutdownNow();
        port.close();
    }
}
