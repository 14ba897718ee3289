package io.jangada.verify.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Metadata;
import io.grpc.stub.BlockingClientCall;
import io.grpc.stub.MetadataUtils;
import io.jangada.etcd.auth.Permission;
import io.jangada.etcd.rpc.AuthEnableRequest;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.AuthRoleAddRequest;
import io.jangada.etcd.rpc.AuthRoleDeleteRequest;
import io.jangada.etcd.rpc.AuthRoleGrantPermissionRequest;
import io.jangada.etcd.rpc.AuthUserAddRequest;
import io.jangada.etcd.rpc.AuthUserGrantRoleRequest;
import io.jangada.etcd.rpc.AuthenticateRequest;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.ports.FreePorts;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.HealthProbe;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.StartScript;
import io.jangada.verify.process.Waiting;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends large roles and permissions to a server with 128 MiB of heap. */
@Tag("process")
final class RolesMemoryTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);
    private static final String OPTIONS = "-Xmx128m -XX:TieredStopAtLevel=1 -Djangada.password.rounds=1000";
    private static final String LARGE = "x".repeat(1_400_000);

    /** This many large texts exceed the heap. */
    private static final int COUNT = 100;

    private final List<Integer> ports = FreePorts.take(2);
    private final String endpoint = "127.0.0.1:" + ports.get(0);
    private final MemberChannels channels = new MemberChannels(List.of(endpoint));
    private final ChildProcess server;

    RolesMemoryTest(@TempDir Path folder) {
        List<String> command = StartScript.command(
                "server",
                "--data-dir=" + folder.resolve("data"),
                "--listen-client-urls=http://" + endpoint,
                "--listen-peer-urls=http://127.0.0.1:" + ports.get(1),
                "--request-timeout=60000");
        server = ChildProcess.start(command, folder, Map.of("JANGADA_JAVA_OPTS", OPTIONS), folder.resolve("log"));
    }

    @BeforeEach
    void awaitHealth() {
        Waiting.until("the server serves", LIMIT, () -> HealthProbe.isHealthy(endpoint), server::log);
    }

    @AfterEach
    void close() {
        channels.close();
        server.close();
        assertThat(server.log()).doesNotContain("MemoryError", " ERROR ");
    }

    @Test
    void largeRolesAreRejectedUntilOthersAreDeleted() {
        assertRejected(i -> addRole(i + LARGE));
        deleteRole(0 + LARGE);
        deleteRole(1 + LARGE);
        addRole("r");
        assertRejected(i -> grant("r", i + LARGE));
        deleteRole("r");
        awaitHealth();
    }

    @Test
    void idleWatchesKeepNoDeletedRoles() throws Exception {
        for (int i = 0; i < COUNT; i++) {
            addRole(LARGE);
            watch(channels.channel(0));
            deleteRole(LARGE);
        }
    }

    @Test
    void manyUsersCanShareARoleWithLargePermissions() throws Exception {
        addRole("r");
        grant("r", "k");
        grant("r", LARGE);
        addUser("root", "root");
        IntStream.range(0, COUNT).forEach(i -> addUser("u" + i, "r"));
        auth().authEnable(AuthEnableRequest.getDefaultInstance());
        for (int i = 0; i < COUNT; i++) {
            AuthenticateRequest login = AuthenticateRequest.newBuilder()
                    .setName("u" + i)
                    .setPassword("p")
                    .build();
            Metadata headers = new Metadata();
            headers.put(
                    Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
                    auth().authenticate(login).getToken());
            watch(ClientInterceptors.intercept(
                    channels.channel(0), MetadataUtils.newAttachHeadersInterceptor(headers)));
        }
    }

    private static void assertRejected(IntConsumer addition) {
        assertThatThrownBy(() -> IntStream.range(0, COUNT).forEach(addition))
                .hasMessage("RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded");
    }

    private static void watch(Channel channel) throws Exception {
        BlockingClientCall<WatchRequest, WatchResponse> watch =
                WatchGrpc.newBlockingV2Stub(channel).watch();
        watch.write(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")))
                .build());
        assertThat(watch.read(LIMIT.toSeconds(), TimeUnit.SECONDS).getCancelReason())
                .isEmpty();
    }

    private AuthGrpc.AuthBlockingStub auth() {
        return AuthGrpc.newBlockingStub(channels.channel(0)).withDeadlineAfter(LIMIT);
    }

    private void addRole(String name) {
        auth().roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
    }

    private void deleteRole(String name) {
        auth().roleDelete(AuthRoleDeleteRequest.newBuilder().setRole(name).build());
    }

    private void grant(String role, String key) {
        auth().roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName(role)
                .setPerm(Permission.newBuilder()
                        .setPermType(Permission.Type.READWRITE)
                        .setKey(ByteString.copyFromUtf8(key)))
                .build());
    }

    private void addUser(String name, String role) {
        auth().userAdd(AuthUserAddRequest.newBuilder()
                .setName(name)
                .setPassword("p")
                .build());
        auth().userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                .setUser(name)
                .setRole(role)
                .build());
    }
}
