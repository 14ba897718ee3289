package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.linecorp.armeria.client.ClientFactory;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.jangada.api.DiskStatus;
import io.jangada.api.StorageSpace;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OverloadedException;
import io.jangada.core.model.DiskStall;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SpaceLevel;
import io.jangada.etcd.rpc.AlarmMember;
import io.jangada.etcd.rpc.AlarmRequest;
import io.jangada.etcd.rpc.AlarmType;
import io.jangada.etcd.rpc.ClusterGrpc;
import io.jangada.etcd.rpc.DefragmentRequest;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.Member;
import io.jangada.etcd.rpc.MemberListRequest;
import io.jangada.etcd.rpc.MemberListResponse;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.SnapshotRequest;
import io.jangada.etcd.rpc.SnapshotResponse;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.etcd.rpc.StatusResponse;
import io.jangada.server.data.BackupInfo;
import io.jangada.server.data.SampleBackup;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Iterator;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the other services, the metadata of requests, and the errors while there is no leader. */
class ServicesTest {
    private static final RangeRequest READ =
            RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();
    private static final PutRequest WRITE =
            PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("a")).build();

    private final TestPort port = new TestPort();
    private final KVGrpc.KVBlockingStub kv = port.client().build(KVGrpc.KVBlockingStub.class);

    @AfterEach
    void close() {
        port.close();
    }

    /**
     * etcd's clients check this frame: the length is a multiple of the page size, and a digest of all bytes before it
     * follows.
     */
    @Test
    void aBackupEndsAsEtcdsClientsExpect() throws IOException, NoSuchAlgorithmException {
        for (int i = 0; i < 5_000; i++) {
            SampleBackup.put(port.store(), 10 + i, "key-" + i, "a value that is not short, number " + i);
        }
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        Iterator<SnapshotResponse> parts = port.client()
                .build(MaintenanceGrpc.MaintenanceBlockingStub.class)
                .snapshot(SnapshotRequest.getDefaultInstance());
        int messages = 0;
        while (parts.hasNext()) {
            parts.next().getBlob().writeTo(received);
            messages++;
        }
        byte[] file = received.toByteArray();
        assertThat(messages).isGreaterThan(1);
        assertThat(file.length % 512).isEqualTo(32);
        MessageDigest digest = MessageDigest.getInstance("SHA-256");
        digest.update(file, 0, file.length - 32);
        assertThat(digest.digest()).isEqualTo(Arrays.copyOfRange(file, file.length - 32, file.length));
        BackupInfo info = BackupInfo.read(new ByteArrayInputStream(file), "received");
        assertThat(info.state().keys()).isEqualTo(5_000);
        assertThat(info.header().cluster().value()).isEqualTo(0xcafe);
    }

    /**
     * A client that stops reading delays no other client. When it disconnects, the state is released and another backup
     * can start.
     */
    @Test
    void canceledBackupsAllowNewOnes() throws InterruptedException {
        for (int i = 0; i < 200; i++) {
            SampleBackup.put(port.store(), 10 + i, "key-" + i, "v".repeat(100_000));
        }
        try (BackupCall first = startBackup();
                BackupCall second = startBackup()) {
            assertThat(first.firstByte()).isEqualTo((byte) 'J');
            assertThat(second.firstByte()).isEqualTo((byte) 'J');
            assertThat(backupIsAccepted()).isFalse();
        }
        ManyResponsesTest.await("a new backup", this::backupIsAccepted);
    }

    private boolean backupIsAccepted() {
        try (BackupCall call = startBackup()) {
            return call.firstByte() == 'J';
        } catch (StatusRuntimeException e) {
            assertThat(e).hasMessageContaining("this member already sends 2 backups");
            return false;
        }
    }

    /** Each call has its own connection, because the client stops all calls of a connection if one is not read. */
    private BackupCall startBackup() {
        ClientFactory connection = ClientFactory.builder().build();
        return new BackupCall(
                connection,
                port.client()
                        .factory(connection)
                        .build(MaintenanceGrpc.MaintenanceBlockingStub.class)
                        .snapshot(SnapshotRequest.getDefaultInstance()));
    }

    private record BackupCall(ClientFactory connection, Iterator<SnapshotResponse> messages) implements AutoCloseable {
        byte firstByte() {
            return messages.next().getBlob().byteAt(0);
        }

        @Override
        public void close() {
            connection.close();
        }
    }

    @Test
    void theMemberListContainsAllMembersWithTheirUrls() {
        MemberListResponse answer = port.client()
                .build(ClusterGrpc.ClusterBlockingStub.class)
                .memberList(MemberListRequest.newBuilder().setLinearizable(true).build());
        assertThat(answer.getHeader().getClusterId()).isEqualTo(0xcafe);
        assertThat(answer.getHeader().getRevision()).isZero();
        assertThat(answer.getMembersList())
                .containsExactly(
                        Member.newBuilder()
                                .setID(0x11)
                                .setName("n1")
                                .addPeerURLs("http://10.0.0.1:2380")
                                .addClientURLs("http://10.0.0.1:2379")
                                .build(),
                        Member.newBuilder()
                                .setID(0x22)
                                .setName("n2")
                                .addPeerURLs("http://10.0.0.2:2380")
                                .addClientURLs("http://10.0.0.2:2379")
                                .addClientURLs("http://b:1")
                                .build());
    }

    @Test
    void statusReturnsTheStateOfThisMember() {
        kv.put(WRITE);
        StatusResponse status = status();
        assertThat(status.getVersion()).isEqualTo("3.6.9");
        assertThat(status.getLeader()).isEqualTo(0x11);
        assertThat(status.getRaftTerm()).isEqualTo(3);
        assertThat(status.getRaftIndex()).isEqualTo(2);
        assertThat(status.getRaftAppliedIndex()).isEqualTo(2);
        assertThat(status.getHeader().getRevision()).isEqualTo(2);
        assertThat(status.getErrorsList()).isEmpty();
        assertThat(status.getIsLearner()).isFalse();
        assertThat(status.getStorageVersion()).isEqualTo("3.6.0");
        assertThat(status.hasDowngradeInfo()).isTrue();
    }

    @Test
    void statusListsProblems() {
        port.node().lead(NodeId.NONE, 4);
        assertThat(status().getErrorsList()).containsExactly("etcdserver: no leader");
        port.node().lead(new NodeId(0x11), 5);
        port.node()
                .standOn(new DiskStatus(
                        new StorageSpace("/data", 100, 200, SpaceLevel.SCARCE), new DiskStall(3_000_000_000L, 4)));
        assertThat(status().getErrorsList())
                .hasSize(2)
                .anyMatch(error -> error.startsWith("memberID:17 alarm:NOSPACE ") && error.contains("100 bytes"))
                .anyMatch(error -> error.equals("the disk has not responded for 3000 ms; 4 writes are waiting"));
        port.node().fail(new IOException("disk full"));
        assertThat(status().getErrorsList()).anyMatch(error -> error.contains("disk full"));
    }

    /** These are the steps in etcd's documentation for a full disk, in addition to deletions and compactions. */
    @Test
    void etcdsStepsForAFullDiskWork() {
        MaintenanceGrpc.MaintenanceBlockingStub maintenance =
                port.client().build(MaintenanceGrpc.MaintenanceBlockingStub.class);
        AlarmRequest list = AlarmRequest.getDefaultInstance();
        assertThat(maintenance.alarm(list).getAlarmsList()).isEmpty();
        port.node().standOn(new DiskStatus(new StorageSpace("/data", 100, 200, SpaceLevel.SCARCE), DiskStall.NONE));
        assertThat(maintenance.alarm(list).getAlarmsList())
                .containsExactly(AlarmMember.newBuilder()
                        .setMemberID(0x11)
                        .setAlarm(AlarmType.NOSPACE)
                        .build());
        AlarmRequest disarm = AlarmRequest.newBuilder()
                .setAction(AlarmRequest.AlarmAction.DEACTIVATE)
                .build();
        assertThat(maintenance.alarm(disarm).getAlarmsList()).isEmpty();
        assertThat(maintenance
                        .defragment(DefragmentRequest.getDefaultInstance())
                        .hasHeader())
                .isTrue();
    }

    @Test
    void aFullDiskHasExactlyTheTextOfEtcd() {
        DeleteRangeRequest deletion =
                DeleteRangeRequest.newBuilder().setKey(WRITE.getKey()).build();
        port.node().failNext(new OverloadedException(OverloadedException.Limit.SPACE, "no room"));
        assertError(() -> kv.deleteRange(deletion), "RESOURCE_EXHAUSTED etcdserver: mvcc: database space exceeded");
        port.node().failNext(new OverloadedException(OverloadedException.Limit.SPACE, "no room"));
        assertError(() -> kv.put(WRITE), "RESOURCE_EXHAUSTED etcdserver: mvcc: database space exceeded");
    }

    @Test
    void aCallThatRequiresALeaderFailsAtOnceWithoutOne() {
        KVGrpc.KVBlockingStub insisting =
                port.client().setHeader("hasleader", "true").build(KVGrpc.KVBlockingStub.class);
        assertThat(insisting.range(READ).getCount()).isZero();
        port.node().lead(NodeId.NONE, 4);
        assertError(() -> insisting.range(READ), "UNAVAILABLE etcdserver: no leader");
        assertError(
                () -> insisting.range(READ.toBuilder().setSerializable(true).build()),
                "UNAVAILABLE etcdserver: no leader");
    }

    @Test
    void aWriteWaitsForALeaderUntilTheClientsDeadline() {
        port.node().lead(NodeId.NONE, 4);
        port.node().failNext(new NotLeaderException(NodeId.NONE));
        KVGrpc.KVBlockingStub hasty =
                port.clientWithDeadline(Duration.ofMillis(500)).build(KVGrpc.KVBlockingStub.class);
        assertError(() -> hasty.put(WRITE), "UNAVAILABLE etcdserver: no leader");
    }

    private StatusResponse status() {
        return port.client()
                .build(MaintenanceGrpc.MaintenanceBlockingStub.class)
                .status(StatusRequest.getDefaultInstance());
    }

    private static void assertError(ThrowingCallable call, String expected) {
        assertThatThrownBy(call).isInstanceOfSatisfying(StatusRuntimeException.class, failure -> {
            Status status = failure.getStatus();
            assertThat(status.getCode() + " " + status.getDescription()).isEqualTo(expected);
        });
    }
}
