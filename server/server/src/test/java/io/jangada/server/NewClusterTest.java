package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.etcd.rpc.AlarmRequest;
import io.jangada.etcd.rpc.AlarmType;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.AuthRoleAddRequest;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.config.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends requests to a real server before the first election of its cluster. */
class NewClusterTest {
    /** The members have announced no features yet, so they look like members of an old version. */
    @Test
    void aRequestThatNeedsAFeatureWaitsForALeader(@TempDir Path folder) throws IOException {
        Map<Setting, String> settings =
                Map.of(Setting.MAX_REQUEST_BYTES, Integer.toString(4 << 20), Setting.REQUEST_TIMEOUT, "300");
        try (TestServers servers = new TestServers(folder, 2, settings)) {
            servers.start(0);
            ServerEndpoint member = servers.endpoint(0);
            PutRequest large = PutRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("key"))
                    .setValue(ByteString.copyFrom(new byte[3 << 20]))
                    .build();
            AlarmRequest alarm = AlarmRequest.newBuilder()
                    .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                    .setAlarm(AlarmType.NOSPACE)
                    .setMemberID(1)
                    .build();
            List<ThrowingCallable> requests = List.of(
                    () -> member.kv().put(large),
                    () -> LeaseGrpc.newBlockingStub(member.channel())
                            .leaseGrant(
                                    LeaseGrantRequest.newBuilder().setTTL(60).build()),
                    () -> LeaseGrpc.newBlockingStub(member.channel())
                            .leaseRevoke(
                                    LeaseRevokeRequest.newBuilder().setID(1).build()),
                    () -> member.maintenance().alarm(alarm),
                    () -> AuthGrpc.newBlockingStub(member.channel())
                            .roleAdd(
                                    AuthRoleAddRequest.newBuilder().setName("r").build()));
            for (ThrowingCallable request : requests) {
                assertThatThrownBy(request)
                        .hasMessageMatching("UNAVAILABLE: etcdserver: (no leader|request timed out)");
            }
        }
    }
}
