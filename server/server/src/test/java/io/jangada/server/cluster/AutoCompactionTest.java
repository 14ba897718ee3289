package io.jangada.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.spi.Clock;
import io.jangada.core.model.NodeId;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.KvResponse;
import io.jangada.kv.model.PutRequest;
import io.jangada.server.TestMember;
import io.jangada.server.config.HistoryLimit;
import io.jangada.server.net.Limit;
import io.jangada.server.net.ServerException;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests automatic compaction. The test calls the checks, and lets one pause pass before each. */
class AutoCompactionTest {
    private static final NodeId SELF = NodeId.of(1);
    private static final NodeId OTHER = NodeId.of(2);

    private final KeyValueStore store = KeyValueStore.inMemory();
    private final FakeNode<KvResponse> node = new FakeNode<>(SELF, store);
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private HistoryLimit limit = HistoryLimit.NONE;
    private long nowNanos;

    @AfterEach
    void close() {
        timer.shutdownNow();
        store.close();
    }

    @Test
    void theHistoryOfTheRetentionTimeIsKept() {
        AutoCompaction compaction = compaction(new HistoryLimit(Duration.ofMinutes(10), 0));
        assertThat(AutoCompaction.pause(new HistoryLimit(Duration.ofMinutes(10), 0)))
                .isEqualTo(Duration.ofMinutes(1));
        for (int minute = 0; minute < 30; minute++) {
            put();
            check(compaction, 1);
            // The revision of ten minutes ago stays readable. Revision 1 is the empty store.
            assertThat(store.compactRevision()).isEqualTo(minute < 10 ? -1 : minute - 10 + 2);
        }
    }

    @Test
    void thePauseIsLimited() {
        assertThat(AutoCompaction.pause(new HistoryLimit(Duration.ofHours(72), 0)))
                .isEqualTo(Duration.ofHours(1));
        assertThat(AutoCompaction.pause(new HistoryLimit(Duration.ofMillis(1), 0)))
                .isEqualTo(Duration.ofMillis(100));
        assertThat(AutoCompaction.pause(new HistoryLimit(Duration.ZERO, 5))).isEqualTo(Duration.ofMinutes(5));
    }

    /** A pause of one hour does not divide this time, so one pause more must pass. */
    @Test
    void aTimeBetweenTwoPausesIsRoundedUp() {
        AutoCompaction compaction = compaction(new HistoryLimit(Duration.ofMinutes(11 * 60 + 30), 0));
        put();
        for (int hour = 0; hour < 12; hour++) {
            check(compaction, 1);
            put();
        }
        assertThat(store.compactRevision()).isEqualTo(-1);
        check(compaction, 1);
        assertThat(store.compactRevision()).isEqualTo(2);
    }

    @Test
    void aNewLeaderKnowsTheAgeOfRevisions() {
        AutoCompaction compaction = compaction(new HistoryLimit(Duration.ofMinutes(10), 0));
        for (int minute = 0; minute < 15; minute++) {
            put();
            if (minute == 5) {
                node.lead(OTHER, 4);
            }
            check(compaction, 1);
        }
        assertThat(store.compactRevision()).as("a follower does not compact").isEqualTo(-1);
        node.lead(SELF, 5);
        check(compaction, 1);
        assertThat(store.compactRevision()).isEqualTo(7);
    }

    @Test
    void anIdleStoreGetsNoCommands() {
        AutoCompaction compaction = compaction(new HistoryLimit(Duration.ofMinutes(10), 0));
        check(compaction, 30);
        assertThat(node.calls()).as("an empty store").isZero();
        put();
        check(compaction, 30);
        assertThat(store.compactRevision()).isEqualTo(2);
        assertThat(node.calls()).as("the put and one compaction").isEqualTo(2);
    }

    @Test
    void theLatestRevisionsAreKept() {
        AutoCompaction compaction = compaction(new HistoryLimit(Duration.ZERO, 5));
        for (int i = 0; i < 5; i++) {
            put();
        }
        check(compaction, 1);
        assertThat(store.compactRevision()).isEqualTo(-1);
        for (int i = 0; i < 4; i++) {
            put();
        }
        check(compaction, 1);
        assertThat(store.revision()).isEqualTo(10);
        assertThat(store.compactRevision()).isEqualTo(5);
        int calls = node.calls();
        check(compaction, 3);
        assertThat(node.calls()).as("nothing has changed").isEqualTo(calls);
    }

    @Test
    void aFailedCompactionIsRepeated() {
        AutoCompaction compaction = compaction(new HistoryLimit(Duration.ZERO, 1));
        put();
        put();
        node.failNext(new ServerException(Limit.PENDING_REQUESTS));
        check(compaction, 1);
        assertThat(store.compactRevision()).isEqualTo(-1);
        check(compaction, 1);
        assertThat(store.compactRevision()).isEqualTo(2);
    }

    @Test
    void aLaterCompactionByAClientIsRespected() {
        AutoCompaction compaction = compaction(new HistoryLimit(Duration.ZERO, 2));
        for (int i = 0; i < 5; i++) {
            put();
        }
        node.propose(KvCommands.encode(new CompactRequest(6, false))).join();
        int calls = node.calls();
        check(compaction, 1);
        assertThat(node.calls()).isEqualTo(calls);
    }

    @Test
    void theLimitCanChangeWhileTheMemberRuns() {
        AutoCompaction compaction = compaction(HistoryLimit.NONE);
        put();
        check(compaction, 30);
        assertThat(store.compactRevision()).isEqualTo(-1);
        limit = new HistoryLimit(Duration.ofMinutes(10), 0);
        check(compaction, 11);
        assertThat(store.compactRevision()).isEqualTo(2);

        limit = new HistoryLimit(Duration.ofMinutes(10), 2);
        for (int i = 0; i < 5; i++) {
            put();
        }
        check(compaction, 10);
        assertThat(store.compactRevision()).as("the time keeps more").isEqualTo(2);
        check(compaction, 10);
        assertThat(store.compactRevision()).as("the revisions keep more").isEqualTo(5);
        limit = HistoryLimit.NONE;
        put();
        check(compaction, 30);
        assertThat(store.compactRevision()).isEqualTo(5);
    }

    private AutoCompaction compaction(HistoryLimit first) {
        limit = first;
        Clock clock = () -> nowNanos;
        return new AutoCompaction(node, store, TestMember.writesOf(node, store, clock), timer, () -> limit);
    }

    private void check(AutoCompaction compaction, int times) {
        for (int i = 0; i < times; i++) {
            nowNanos += AutoCompaction.pause(limit).toNanos();
            compaction.check();
        }
    }

    private void put() {
        Bytes key = Bytes.of("k");
        node.propose(KvCommands.encode(new PutRequest(key, key, 0, false, false, false)))
                .join();
    }
}
