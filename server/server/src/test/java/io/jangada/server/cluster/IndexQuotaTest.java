package io.jangada.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.kv.BackupState;
import io.jangada.kv.DeferredResponses;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.model.Alarm;
import io.jangada.kv.model.AlarmChangeRequest;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.LeaseRevokeRequest;
import io.jangada.kv.model.Permission;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.TxnRequest;
import io.jangada.kv.mvcc.IndexMemory;
import io.jangada.kv.watch.Watch;
import io.jangada.server.TestMember;
import io.jangada.server.net.ServerError;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests which commands a member proposes while another member has little memory for its index. */
class IndexQuotaTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final NodeId OTHER = NodeId.of(2);
    private static final Duration PATIENT = Duration.ofMinutes(1);
    private static final Duration HASTY = Duration.ofMillis(50);
    private static final int LIMIT = 8 << 20;
    private static final int SMALL = 64 << 10;

    /** The length of a key that takes more than the share of the commands in progress. */
    private static final int LONG = LIMIT / 10;

    private final TestMember member = new TestMember(0, SELF, OTHER);
    private final IndexQuota quota = member.backend().writes().quota();

    @BeforeEach
    void announce() {
        announceLimit(LIMIT);
    }

    /** Announces a third of the smallest heap that has at least this limit. */
    private void announceLimit(long bytes) {
        announce("max-index-bytes=" + (((bytes + 8) / 9 * 20 + (16 << 20)) / 3 + 1));
    }

    private void announce(String field) {
        member.node()
                .become(Membership.ofVoters(Map.of(
                        SELF, MemberInfo.at("peers=http://a:1 max-index-bytes=1"),
                        OTHER, MemberInfo.at("peers=http://b:1 " + field))));
    }

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void theLimitIsTheSmallestOfTheOwnHeapAndTheAnnouncementsOfOthers() {
        assertThat(quota.limitBytes()).isBetween((long) LIMIT, LIMIT + 20L);
        announce("level=3");
        assertThat(quota.limitBytes()).isEqualTo(IndexMemory.ofThisProcess().limitBytes());
        announceLimit(2 * IndexMemory.ofThisProcess().limitBytes());
        assertThat(quota.limitBytes()).isEqualTo(IndexMemory.ofThisProcess().limitBytes());
    }

    @Test
    void aSmallLearnerOrOneSmallVoterOfThreeSetsNoLimit() {
        NodeId third = NodeId.of(3);
        SortedMap<NodeId, MemberInfo> info = new TreeMap<>(Map.of(
                OTHER, MemberInfo.at("peers=http://b:1 max-index-bytes=" + (8 << 20)),
                third, MemberInfo.at("peers=http://c:1 max-index-bytes=" + (1L << 40))));
        member.node().become(new Membership(List.of(SELF), List.of(OTHER, third), List.of(), new TreeMap<>(), info, 9));
        assertThat(quota.limitBytes()).isEqualTo(IndexMemory.ofThisProcess().limitBytes());
        member.node()
                .become(new Membership(List.of(SELF, OTHER, third), List.of(), List.of(), new TreeMap<>(), info, 9));
        assertThat(quota.limitBytes()).isEqualTo(IndexMemory.ofThisProcess().limitBytes());
    }

    @Test
    void theAlarmLastsAsLongAsTheLimitOfAnotherMemberRejectsPuts() {
        propose(put(1, SMALL), PATIENT).join();
        announceLimit(SMALL);
        assertThat(member.backend().alarms().all()).extracting(Alarm::type).containsExactly(Alarm.Type.NOSPACE);
        announceLimit(LIMIT);
        assertThat(member.backend().alarms().all()).isEmpty();
    }

    @Test
    void aPutThatOtherDisksRejectRaisesTheAlarmUntilTheNextOneSucceeds() {
        member.node().failNext(new OverloadedException(OverloadedException.Limit.SPACE, "no quorum has space"));
        assertThat(propose(put(1, 1), PATIENT)).isCompletedExceptionally();
        assertThat(member.backend().alarms().all()).extracting(Alarm::type).containsExactly(Alarm.Type.NOSPACE);
        propose(put(1, 1), PATIENT).join();
        assertThat(member.backend().alarms().all()).isEmpty();
    }

    @Test
    void aFullIndexRejectsOnlyRequestsThatAddToIt() {
        for (int key = 0; member.store().indexBytes() < LIMIT; key++) {
            propose(put(key, LONG), PATIENT).join();
        }
        KvRequest nested = txn(List.of(txn(List.of(put(-1, 1)))));
        for (KvRequest adding : List.of(put(-1, 1), nested, new LeaseGrantRequest(1, 60))) {
            assertThatThrownBy(propose(adding, PATIENT)::join).hasRootCauseMessage(ServerError.INDEX_FULL.text());
        }

        propose(txn(List.of(new DeleteRangeRequest(Bytes.of("0"), Bytes.of("a"), false))), PATIENT)
                .join();
        long revision = member.store().revision();

        // The deleted keys stay in memory until a compaction after the next put.
        for (int key = 0; member.store().liveIndexBytes() < LIMIT; key++) {
            assertThat(propose(put(key, LONG), PATIENT).join()).isInstanceOf(KvResponse.Put.class);
        }
        assertThat(member.store().compactRevision()).isEqualTo(revision + 1);
        assertThat(member.store().keptDeletionBytes()).isZero();
    }

    @Test
    void overwritesKeepTheNewerHistoryWithinTheLimit() {
        announceLimit(SMALL);
        for (int round = 0; round < 5_000; round++) {
            assertThat(propose(put(round % 10, 1), PATIENT).join()).isInstanceOf(KvResponse.Put.class);
            assertThat(member.store().indexBytes()).isLessThan(SMALL);
            assertThat(member.store().indexBytes()).isGreaterThanOrEqualTo(Math.min(68L * round, SMALL / 3));
        }
    }

    @Test
    void aWriteWaitsUntilASlowWatchAndItsOwnResponseHaveReleasedTheHistory() {
        announceLimit(SMALL);
        KeyValueStore store = member.store();
        try (Watch slow = store.watches().open(Bytes.of("0"), Bytes.of("a"), 2, false, () -> {});
                BackupState backup = store.backup();
                DeferredResponses.Hold response = store.responses().hold()) {
            for (int round = 0; round < 1_500; round++) {
                assertThat(propose(put(0, 1), PATIENT).join()).isInstanceOf(KvResponse.Put.class);
            }
            assertThat(store.indexBytes()).isLessThan(SMALL + 68);
            assertThat(slow.poll(1).events()).isEmpty();
            assertThat(backup.revision()).isOne();
            KvResponse outline = new KvResponse.Put(store.revision(), null);
            PutRequest withPrevious = new PutRequest(Bytes.of("0x"), Bytes.EMPTY, 0, true, false, false);
            assertThat(response.complete(withPrevious, outline, bytes -> {})).isNotEqualTo(outline);
        }
    }

    @Test
    void aWriteWaitsForDiskSpaceOnlyWhileHistoryCanFreeSome() {
        OverloadedException full = new OverloadedException(OverloadedException.Limit.SPACE, "the disk is nearly full");
        member.node().failNext(full);
        assertThatThrownBy(propose(put(1, 1), PATIENT)::join).hasRootCauseMessage(ServerError.NO_SPACE.text());

        overwriteMebibytes(6);
        member.node().failNext(full);
        assertThat(propose(put(1, 1), PATIENT).join()).isInstanceOf(KvResponse.Put.class);
    }

    @Test
    void aFullDiskHalvesTheHistoryByItsBytesUntilLittleIsLeft() {
        HistoryRelief relief = member.backend().writes().relief();
        for (int small = 0; small < 100; small++) {
            member.propose(put(1, 1));
        }
        overwriteMebibytes(13);
        assertThat(relief.checkDisk(() -> 5 << 20, member.timer())).isFalse();
        assertThat(member.store().compactRevision()).isNegative();

        for (long left : new long[] {6, 3, 3}) {
            assertThat(relief.checkDisk(() -> 1 << 20, member.timer())).isTrue();
            assertThat(member.store().history().diskBytes() >> 20).isEqualTo(left);
        }
    }

    private void overwriteMebibytes(int count) {
        for (int version = 0; version < count; version++) {
            member.propose(new PutRequest(Bytes.of("large"), Bytes.wrap(new byte[1 << 20]), 0, false, false, false));
        }
    }

    /** Each request that adds to the heap, with the request that removes the addition. */
    static Stream<Arguments> additions() {
        Bytes key = Bytes.of("k");
        Alarm alarm = new Alarm(77, Alarm.Type.CORRUPT, "");
        return Stream.of(
                Arguments.of(new AuthRequest.AddUser("new", ""), new AuthRequest.DeleteUser("new")),
                Arguments.of(new AuthRequest.AddRole("new"), new AuthRequest.DeleteRole("new")),
                Arguments.of(new AuthRequest.GrantRole("u", "r"), new AuthRequest.RevokeRole("u", "r")),
                Arguments.of(
                        new AuthRequest.GrantPermission("r", new Permission(Permission.Type.READ, key, Bytes.EMPTY)),
                        new AuthRequest.RevokePermission("r", key, Bytes.EMPTY)),
                Arguments.of(new LeaseGrantRequest(1, 60), new LeaseRevokeRequest(1, LeaseRevokeRequest.ANY)),
                Arguments.of(new AlarmChangeRequest(true, alarm), new AlarmChangeRequest(false, alarm)));
    }

    @ParameterizedTest
    @MethodSource("additions")
    void otherStateInTheHeapCountsLikeKeys(KvRequest addition, KvRequest removal) {
        propose(new AuthRequest.AddUser("u", ""), PATIENT).join();
        propose(new AuthRequest.AddRole("r"), PATIENT).join();
        long before = member.store().indexBytes();
        announceLimit(before + 1);

        assertThat(propose(addition, PATIENT).join()).isNotInstanceOf(KvResponse.Refused.class);
        assertThatThrownBy(propose(addition, PATIENT)::join).hasRootCauseMessage(ServerError.INDEX_FULL.text());

        assertThat(propose(removal, PATIENT).join()).isNotInstanceOf(KvResponse.Refused.class);
        assertThat(member.store().indexBytes()).isEqualTo(before);
    }

    @Test
    void putsWaitWhileThoseInProgressCanAddMuch() {
        member.node().hangNext();
        assertThat(propose(put(1, LONG), PATIENT)).isNotDone();

        assertThatThrownBy(propose(put(2, 1), HASTY)::join).hasRootCauseMessage(ServerError.TOO_MANY_REQUESTS.text());
        assertThat(member.node().calls()).isOne();
        assertThat(propose(new DeleteRangeRequest(Bytes.of("a"), Bytes.EMPTY, false), PATIENT))
                .isCompleted();
    }

    @Test
    void putsThatKeepTheirValuesCountAsLarge() {
        List<KvRequest> rewrites = Stream.of("a", "b", "c")
                .<KvRequest>map(key -> new PutRequest(Bytes.of(key), Bytes.EMPTY, 0, false, true, false))
                .toList();
        member.node().hangNext();
        assertThat(propose(txn(rewrites), PATIENT)).isNotDone();

        assertThatThrownBy(propose(txn(rewrites), HASTY)::join)
                .hasRootCauseMessage(ServerError.TOO_MANY_REQUESTS.text());
    }

    @Test
    void aPutWithAnUnknownOutcomeCountsUntilThisMemberIsUpToDate() {
        member.node().failNext(new OutcomeUnknownException("the leader has changed"));
        assertThat(propose(put(1, LONG), PATIENT)).isCompletedExceptionally();

        member.node().failNext(new IllegalStateException("the first read barrier fails"));
        assertThat(propose(put(2, 1), PATIENT).join()).isInstanceOf(KvResponse.Put.class);

        assertThat(member.node().calls()).as("two puts and two barriers").isEqualTo(4);
    }

    private CompletableFuture<KvResponse> propose(KvRequest request, Duration timeout) {
        return member.backend()
                .writes()
                .submit(request, Writes.Kind.OF_CLIENT, System.nanoTime() + timeout.toNanos(), member.timer());
    }

    private static KvRequest put(int number, int length) {
        return new PutRequest(Bytes.of(number + "x".repeat(length)), Bytes.EMPTY, 0, false, false, false);
    }

    private static KvRequest txn(List<KvRequest> success) {
        return new TxnRequest(List.of(), success, List.of());
    }
}
