package io.jangada.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.engine.MemoryEngine;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KvError;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.LeaseRenewRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RecoveryRequest;
import io.jangada.kv.model.TxnRequest;
import io.jangada.kv.watch.Watch;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the revisions, watches and leases of a store that starts an epoch. */
class EpochTest {
    private static final long START = 1_800_000_000_000_000L;
    private static final Bytes KEY = Bytes.of("key");

    private long nanos;
    private final KeyValueStore store = KeyValueStore.open(new MemoryEngine(), () -> nanos);

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void theRevisionRisesEvenIfItIsAheadOfTheTime() {
        startEpoch(START);
        assertThat(store.revision()).isEqualTo(START).isEqualTo(store.compactRevision());
        startEpoch(START - 1);
        assertThat(store.revision()).isEqualTo(START + 1_000_000_000);
    }

    @Test
    void revisionsKeepFourteenDigitsUntil2057() {
        long inYear2057 = Instant.parse("2057-01-01T00:00:00Z").toEpochMilli() * 1_000;
        startEpoch(store.numberOfEpoch(inYear2057 - 1_000_000));
        long secondBefore = store.revision();
        startEpoch(store.numberOfEpoch(inYear2057));
        assertThat(store.revision()).isEqualTo(secondBefore + 100_000).isLessThan(100_000_000_000_000L);
    }

    @Test
    void aStoreWithSixteenDigitsKeepsCountingInMicroseconds() {
        startEpoch(START);
        startEpoch(store.numberOfEpoch(START + 5_000));
        assertThat(store.revision()).isEqualTo(START + 5_000);
    }

    /** Release 0.8.0 has never lowered the record. */
    @Test
    void theRecordOfALongLeaseThatHasEndedCausesOnlyTheWaitOfShortOnes() {
        apply(new RecoveryRequest.Prepare(86_400, ""));
        startEpoch(START);
        assertThat(store.leases().remainingWaitSeconds()).isEqualTo(301);
    }

    @Test
    void anEarlierLeaseCountsForNoFurtherRestoreAfterTheWait() {
        apply(new LeaseGrantRequest(7, 86_400));
        apply(new PutRequest(Bytes.of("job/7"), Bytes.EMPTY, 7, false, false, false));
        startEpoch(START);
        assertThat(store.leases().remainingWaitSeconds()).isEqualTo(86_400);
        apply(new RecoveryRequest.EndWait(store.restoreState().epochIndex()));
        apply(new RecoveryRequest.SetLongestLease(store.leases().longestHeldSeconds()));
        startEpoch(START + 1);
        assertThat(store.leases().remainingWaitSeconds()).isZero();
    }

    @Test
    void anIdleWatchEndsBecauseItsClientCanHaveSeenLostChanges() {
        apply(put(0));
        try (Watch watch = store.watches().open(KEY, Bytes.EMPTY, 10, false, () -> {})) {
            startEpoch(START);
            store.watches().skipToNextEvents();
            assertThat(watch.poll(1).compactRevision()).isEqualTo(START);
        }
    }

    @Test
    void anEarlierLeaseKeepsItsKeysButGetsNoRenewalAndNoKey() {
        apply(new LeaseGrantRequest(7, 3_600));
        apply(put(7));
        startEpoch(START);

        assertThat(store.keysOfLease(7)).containsExactly(KEY);
        assertThat(apply(new LeaseRenewRequest(List.of(7L)))).isEqualTo(new KvResponse.LeaseRenew(START, List.of(0L)));
        assertThat(apply(put(7))).isEqualTo(new KvResponse.Refused(START, KvError.LEASE_NOT_FOUND));
        // A long lease that was never renewed causes no wait.
        assertThat(apply(new LeaseGrantRequest(8, 10))).isInstanceOf(KvResponse.LeaseGrant.class);
        assertThat(apply(put(8))).isInstanceOf(KvResponse.Put.class);
    }

    @Test
    void aClientCannotTakeALockByFindingTheKeyOfItsEarlierLease() {
        apply(new LeaseGrantRequest(7, 60));
        apply(put(7));
        // The mutex of etcd's Go client puts its key only if that is absent, and otherwise uses the existing one.
        TxnRequest lock = new TxnRequest(List.of(), List.of(), List.of(put(7)));
        assertThat(apply(lock)).isInstanceOf(KvResponse.Txn.class);
        startEpoch(START);

        assertThat(apply(lock)).isEqualTo(new KvResponse.Refused(START, KvError.LEASE_NOT_FOUND));
        // As in etcd, an unknown lease matters only in the branch that runs.
        assertThat(apply(new TxnRequest(List.of(), List.of(), List.of(put(8))))).isInstanceOf(KvResponse.Txn.class);
    }

    @Test
    void theWaitLastsAsLongAsTheShortLeasesOfAnOldBackup() {
        apply(new LeaseGrantRequest(7, 2));
        startEpoch(START);
        nanos += 1_000_000_000;
        store.leases().tick();
        assertThat(store.leases().remainingWaitSeconds()).isOne();

        long epoch = store.restoreState().epochIndex();
        apply(new RecoveryRequest.EndWait(epoch - 1));
        assertThat(apply(new LeaseGrantRequest(8, 2))).isEqualTo(new KvResponse.Refused(START, KvError.LEASES_WAIT));
        apply(new RecoveryRequest.EndWait(epoch));
        assertThat(apply(new LeaseGrantRequest(8, 2))).isInstanceOf(KvResponse.LeaseGrant.class);
    }

    @Test
    void aLongLeaseCausesAWaitIfItHoldsALock() {
        apply(new LeaseGrantRequest(0x7a, 900));
        apply(new PutRequest(Bytes.of("job/7a"), Bytes.EMPTY, 0x7a, false, false, false));
        startEpoch(START);
        assertThat(store.leases().remainingWaitSeconds()).isEqualTo(900);
    }

    @Test
    void aBackupHasTheMembersAndTheLongestRenewedLease() throws IOException {
        apply(new LeaseGrantRequest(7, 900));
        assertThat(store.leases().longestHeldSeconds()).isZero();
        apply(new LeaseRenewRequest(List.of(7L)));
        apply(new AuthRequest.AddUser("root", ""));
        apply(new AuthRequest.GrantRole("root", "root"));
        apply(new AuthRequest.Enable(Bytes.of("secret")));
        apply(new RecoveryRequest.Prepare(store.leases().longestHeldSeconds(), "n1=http://a:1"));
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        try (BackupState state = store.backup()) {
            state.writeTo(backup);
        }
        StateSummary summary = StateSummary.read(new ByteArrayInputStream(backup.toByteArray()));
        assertThat(summary.members()).isEqualTo("n1=http://a:1");

        store.restore(store.lastApplied(), 1, new ByteArrayInputStream(backup.toByteArray()));
        startEpoch(START);
        assertThat(store.leases().remainingWaitSeconds()).isEqualTo(900);
    }

    private static PutRequest put(long lease) {
        return new PutRequest(KEY, Bytes.EMPTY, lease, false, false, false);
    }

    private void startEpoch(long start) {
        long index = store.lastApplied() + 1;
        store.epochStarted(index, 1, start);
        store.batchApplied(index, 1);
    }

    private KvResponse apply(KvRequest request) {
        long index = store.lastApplied() + 1;
        KvResponse response = store.apply(index, 1, KvCommands.encode(request));
        store.batchApplied(index, 1);
        return response;
    }
}
