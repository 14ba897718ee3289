package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.etcd.election.CampaignRequest;
import io.jangada.etcd.election.ElectionGrpc;
import io.jangada.etcd.lock.LockGrpc;
import io.jangada.etcd.lock.LockRequest;
import io.jangada.etcd.rpc.AlarmMember;
import io.jangada.etcd.rpc.AlarmRequest;
import io.jangada.etcd.rpc.AlarmRequest.AlarmAction;
import io.jangada.etcd.rpc.AlarmType;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.DowngradeRequest;
import io.jangada.etcd.rpc.DowngradeRequest.DowngradeAction;
import io.jangada.etcd.rpc.DowngradeResponse;
import io.jangada.etcd.rpc.HashKVRequest;
import io.jangada.etcd.rpc.HashKVResponse;
import io.jangada.etcd.rpc.HashRequest;
import io.jangada.etcd.rpc.HashResponse;
import io.jangada.etcd.rpc.KVGrpc;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseLeasesRequest;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.SnapshotRequest;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.etcd.rpc.StatusResponse;
import io.jangada.etcd.rpc.TxnRequest;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the hashes, alarms and downgrades of the Maintenance service. */
class MaintenanceServiceTest {
    private static final PutRequest PUT = PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("a"))
            .setValue(ByteString.copyFromUtf8("1"))
            .build();

    private static final RangeRequest GET =
            RangeRequest.newBuilder().setKey(PUT.getKey()).build();

    private final TestPort port = new TestPort();
    private final KVGrpc.KVBlockingStub kv = port.client().build(KVGrpc.KVBlockingStub.class);
    private final MaintenanceGrpc.MaintenanceBlockingStub maintenance =
            port.client().build(MaintenanceGrpc.MaintenanceBlockingStub.class);

    private final LeaseGrpc.LeaseBlockingStub leases = port.client().build(LeaseGrpc.LeaseBlockingStub.class);

    @AfterEach
    void close() {
        port.close();
    }

    @Test
    void keysAreHashedAtTheRequestedRevision() {
        kv.put(PUT);
        HashKVResponse first = hashAt(0);
        assertThat(first.getHashRevision()).isEqualTo(2);
        assertThat(first.getCompactRevision()).isEqualTo(-1);
        kv.put(PUT);
        kv.put(PUT);
        kv.compact(CompactionRequest.newBuilder().setRevision(2).build());
        HashKVResponse same = hashAt(2);
        assertThat(same.getHash()).isEqualTo(first.getHash());
        assertThat(same.getHashRevision()).isEqualTo(2);
        assertThat(same.getCompactRevision()).isEqualTo(2);
        assertThat(same.getHeader().getRevision()).isEqualTo(4);
        assertThat(hashAt(4).getHash()).isNotEqualTo(first.getHash());
        assertThatThrownBy(() -> hashAt(1))
                .hasMessage("OUT_OF_RANGE: etcdserver: mvcc: required revision has been compacted");
        assertThatThrownBy(() -> hashAt(5))
                .hasMessage("OUT_OF_RANGE: etcdserver: mvcc: required revision is a future revision");
    }

    private HashKVResponse hashAt(long revision) {
        return maintenance.hashKV(
                HashKVRequest.newBuilder().setRevision(revision).build());
    }

    @Test
    void theWholeStoreHasAHash() {
        HashResponse empty = maintenance.hash(HashRequest.getDefaultInstance());
        assertThat(maintenance.hash(HashRequest.getDefaultInstance()).getHash()).isEqualTo(empty.getHash());
        kv.put(PUT);
        HashResponse changed = maintenance.hash(HashRequest.getDefaultInstance());
        assertThat(changed.getHash()).isNotEqualTo(empty.getHash());
        assertThat(changed.getHeader().getRevision()).isEqualTo(2);
    }

    /** Requests that need no space still work, as in etcd. The member need not exist. */
    @Test
    void noSpaceRejectsPutsUntilItIsDisarmed() {
        assertThat(kv.put(PUT).getHeader().getRevision()).isEqualTo(2);
        AlarmMember alarm = AlarmMember.newBuilder()
                .setMemberID(123)
                .setAlarm(AlarmType.NOSPACE)
                .build();
        assertThat(change(AlarmAction.ACTIVATE, alarm)).containsExactly(alarm);
        assertThat(change(AlarmAction.ACTIVATE, alarm)).containsExactly(alarm);
        assertThat(change(AlarmAction.GET, AlarmMember.getDefaultInstance())).containsExactly(alarm);

        String noSpace = "RESOURCE_EXHAUSTED: etcdserver: mvcc: database space exceeded";
        TxnRequest deletes = txn(RequestOp.newBuilder()
                .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(PUT.getKey()))
                .build());
        TxnRequest puts = txn(RequestOp.newBuilder().setRequestPut(PUT).build());
        assertThatThrownBy(() -> kv.put(PUT)).hasMessage(noSpace);
        assertThatThrownBy(() -> kv.txn(puts)).hasMessage(noSpace);
        assertThatThrownBy(() ->
                        kv.txn(txn(RequestOp.newBuilder().setRequestTxn(puts).build())))
                .hasMessage(noSpace);
        assertThatThrownBy(() -> leases.leaseGrant(LeaseGrantRequest.getDefaultInstance()))
                .hasMessage(noSpace);
        assertThatThrownBy(() -> LockGrpc.newBlockingStub(kv.getChannel())
                        .lock(LockRequest.newBuilder().setName(PUT.getKey()).build()))
                .hasMessage(noSpace);
        assertThatThrownBy(() -> ElectionGrpc.newBlockingStub(kv.getChannel())
                        .campaign(CampaignRequest.newBuilder()
                                .setName(PUT.getKey())
                                .setLease(1)
                                .build()))
                .hasMessage(noSpace);
        assertThat(kv.range(GET).getCount()).isEqualTo(1);
        assertThat(kv.txn(deletes).getHeader().getRevision()).isEqualTo(3);
        assertThat(kv.compact(CompactionRequest.newBuilder().setRevision(3).build())
                        .hasHeader())
                .isTrue();

        assertThat(status().getErrorsList()).containsExactly("memberID:123 alarm:NOSPACE ");
        assertThat(change(AlarmAction.DEACTIVATE, alarm)).containsExactly(alarm);
        assertThat(change(AlarmAction.DEACTIVATE, alarm)).isEmpty();
        assertThat(kv.put(PUT).getHeader().getRevision()).isEqualTo(4);
    }

    @Test
    void aCorruptMemberServesNoKeys() {
        AlarmMember other = corrupt(TestPort.OTHER.value());
        assertThat(change(AlarmAction.ACTIVATE, other)).containsExactly(other);
        assertThat(kv.put(PUT).hasHeader()).isTrue();

        AlarmMember self = corrupt(TestPort.SELF.value());
        assertThat(change(AlarmAction.ACTIVATE, self)).containsExactly(self);
        String message = "DATA_LOSS: etcdserver: corrupt cluster";
        assertThatThrownBy(() -> kv.put(PUT)).hasMessage(message);
        assertThatThrownBy(() -> kv.range(GET)).hasMessage(message);
        assertThatThrownBy(() -> leases.leaseLeases(LeaseLeasesRequest.getDefaultInstance()))
                .hasMessage(message);
        assertThatThrownBy(() -> maintenance
                        .snapshot(SnapshotRequest.getDefaultInstance())
                        .next())
                .hasMessage(message);
        assertThat(hashAt(0).getHashRevision()).isEqualTo(2);
        assertThat(status().getErrorsCount()).isEqualTo(2);

        // Without member and type, all alarms are disarmed.
        assertThat(change(AlarmAction.DEACTIVATE, AlarmMember.getDefaultInstance()))
                .containsExactly(self, other);
        assertThat(kv.range(GET).getCount()).isEqualTo(1);
    }

    @Test
    void aChangeWithoutEffectReturnsNoAlarms() {
        assertThat(change(AlarmAction.DEACTIVATE, corrupt(1))).isEmpty();
        assertThat(change(AlarmAction.ACTIVATE, AlarmMember.getDefaultInstance()))
                .isEmpty();
    }

    /** These are the errors of etcd 3.6. */
    @Test
    void noDowngradeIsPossible() {
        for (DowngradeAction action : List.of(DowngradeAction.VALIDATE, DowngradeAction.ENABLE)) {
            for (String version : List.of("3.4", "3.4.0", "3.6.0-rc.1")) {
                assertThatThrownBy(() -> downgrade(action, version))
                        .hasMessage("INVALID_ARGUMENT: etcdserver: invalid downgrade target version");
            }
            for (String version : List.of("", "3", "new")) {
                assertThatThrownBy(() -> downgrade(action, version))
                        .hasMessage("INVALID_ARGUMENT: etcdserver: wrong downgrade target version format");
            }
        }
        assertThatThrownBy(() -> downgrade(DowngradeAction.CANCEL, ""))
                .hasMessage("FAILED_PRECONDITION: etcdserver: no inflight downgrade job");
        assertThat(status().getDowngradeInfo().getEnabled()).isFalse();
    }

    private DowngradeResponse downgrade(DowngradeAction action, String version) {
        return maintenance.downgrade(DowngradeRequest.newBuilder()
                .setAction(action)
                .setVersion(version)
                .build());
    }

    private List<AlarmMember> change(AlarmAction action, AlarmMember alarm) {
        return maintenance
                .alarm(AlarmRequest.newBuilder()
                        .setAction(action)
                        .setMemberID(alarm.getMemberID())
                        .setAlarm(alarm.getAlarm())
                        .build())
                .getAlarmsList();
    }

    private static AlarmMember corrupt(long member) {
        return AlarmMember.newBuilder()
                .setMemberID(member)
                .setAlarm(AlarmType.CORRUPT)
                .build();
    }

    private static TxnRequest txn(RequestOp step) {
        return TxnRequest.newBuilder().addSuccess(step).build();
    }

    private StatusResponse status() {
        return maintenance.status(StatusRequest.getDefaultInstance());
    }
}
