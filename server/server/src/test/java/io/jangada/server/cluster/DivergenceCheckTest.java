package io.jangada.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.NodeId;
import io.jangada.kv.StateMark;
import io.jangada.kv.model.Alarm;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.StateReportRequest;
import io.jangada.server.TestMember;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which reports of the other members make a member consider its own data corrupt. */
class DivergenceCheckTest {
    private static final NodeId SELF = NodeId.of(1);

    private final TestMember member = new TestMember(0, SELF, NodeId.of(2), NodeId.of(3));
    private final DivergenceCheck check = new DivergenceCheck(member.backend(), member.timer(), Runnable::run);

    @BeforeEach
    void put() {
        put("a");
    }

    private void put(String key) {
        member.propose(new PutRequest(Bytes.of(key), Bytes.of("1"), 0, false, false, false));
    }

    @AfterEach
    void close() {
        member.close();
    }

    @Test
    void aMemberThatDiffersFromTheMajorityIsCorrupt() {
        StateMark mark = awaitMark();
        long hash = hashOf(mark);
        report(mark, 2, hash + 1);
        check.check();
        assertThat(member.store().alarms()).isEmpty();
        report(mark, 3, hash + 1);
        check.check();
        assertThat(member.store().alarms()).singleElement().satisfies(alarm -> {
            assertThat(alarm.member()).isEqualTo(SELF.value());
            assertThat(alarm.type()).isEqualTo(Alarm.Type.CORRUPT);
            assertThat(alarm.detail()).contains("at revision 2", "jangada member replace");
        });
    }

    @Test
    void theFirstComparisonEndsWhenAMajorityAgrees() throws Exception {
        // The periodic checks run on the same thread, so none comes between these steps.
        member.timer()
                .submit(() -> {
                    CompletableFuture<Void> first = check.begin();
                    check.check();
                    StateMark mark = Objects.requireNonNull(member.store().newestMark());
                    report(mark, 2, hashOf(mark) + 1);
                    check.check();
                    assertThat(first).isNotDone();

                    report(mark, 3, hashOf(mark));
                    check.check();
                    assertThat(first).isDone();
                })
                .get();
    }

    @Test
    void aMemberOfTheMajorityIsNot() {
        StateMark mark = awaitMark();
        report(mark, 2, hashOf(mark));
        report(mark, 3, hashOf(mark) + 1);
        check.check();
        assertThat(member.store().alarms()).isEmpty();
    }

    @Test
    void withoutAMajorityThereIsNoAlarm() {
        StateMark mark = awaitMark();
        report(mark, 2, hashOf(mark) + 1);
        report(mark, 3, hashOf(mark) + 2);
        check.check();
        assertThat(member.store().alarms()).isEmpty();
    }

    @Test
    void reportsAboutEarlierMarksDoNotCount() {
        StateMark first = awaitMark();
        StateMark second = awaitMark();
        assertThat(second.index()).isGreaterThan(first.index());
        report(first, 2, 5);
        report(first, 3, 5);
        check.check();
        assertThat(member.store().alarms()).isEmpty();
    }

    /** The member has no hash for such a mark, and the next mark repeats the same keys. */
    @Test
    void aRevisionThatIsCompactedMeanwhileIsNotCompared() {
        awaitMark();
        StateMark next = null;
        while (next == null) {
            StateMark before = member.store().newestMark();
            check.check();
            StateMark now = member.store().newestMark();
            next = Objects.equals(before, now) ? null : now;
        }
        put("b");
        member.propose(new CompactRequest(member.store().revision(), false));
        check.check();
        report(next, 2, 5);
        report(next, 3, 5);
        check.check();
        assertThat(Objects.requireNonNull(member.store().newestMark()).hashes()).containsOnlyKeys(2L, 3L);
        assertThat(member.store().alarms()).isEmpty();
        assertThat(hashOf(awaitMark())).isNotZero();
    }

    /** Checks until there is a new mark with the hash of this member. */
    private StateMark awaitMark() {
        StateMark before = member.store().newestMark();
        for (int i = 0; i < 100; i++) {
            check.check();
            StateMark mark = member.store().newestMark();
            if (mark != null && !mark.hashes().isEmpty() && (before == null || mark.index() != before.index())) {
                return mark;
            }
        }
        throw new AssertionError("there is no new mark");
    }

    private static long hashOf(StateMark mark) {
        return Objects.requireNonNull(mark.hashes().get(SELF.value()));
    }

    private void report(StateMark mark, long from, long hash) {
        member.propose(new StateReportRequest(mark.index(), from, hash));
    }
}
