package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.kv.model.AuthRequest;
import io.jangada.server.rpc.IncomingCall;
import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a port without client certificates and without the waiver. The addresses of the callers are made up. */
class GateTest {
    private static final String SERVER = "192.0.2.1";
    private static final String OTHER = "192.0.2.2";

    private final TestPort port = new TestPort();
    private final Gate gate = new Gate(port.backend());

    @AfterEach
    void close() {
        port.close();
    }

    @Test
    void anotherMachinePassesOnlyWhileUsersProtectTheData() {
        assertThat(putFrom("127.0.0.1")).isNull();
        assertThat(putFrom(SERVER)).isNull();
        assertThat(putFrom(OTHER)).asString().contains("PERMISSION_DENIED", "jangada auth enable");
        TestUsers users = new TestUsers(port);
        assertThat(putFrom(OTHER)).isNull();
        users.apply(new AuthRequest.Disable());
        assertThat(putFrom(OTHER)).isNotNull();
    }

    private @Nullable Status putFrom(String address) {
        Channel channel = new EmbeddedChannel() {
            @Override
            protected SocketAddress localAddress0() {
                return new InetSocketAddress(SERVER, 2379);
            }

            @Override
            protected SocketAddress remoteAddress0() {
                return new InetSocketAddress(address, 50_000);
            }
        };
        IncomingCall call = (IncomingCall) Proxy.newProxyInstance(
                IncomingCall.class.getClassLoader(),
                new Class<?>[] {IncomingCall.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "channel" -> channel;
                    case "requiresLeader", "isForwarded" -> false;
                    default -> null;
                });
        return gate.errorFor(call, KVGrpc.getPutMethod(), PutRequest.getDefaultInstance());
    }
}
