package io.jangada.verify.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.KeyValue;
import io.jangada.kv.model.WatchEvent;
import io.jangada.verify.history.LeaseCall.Kind;
import io.jangada.verify.history.WatchRecord.Filter;
import io.jangada.verify.history.Write.Change;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Checks hand-made histories of one cluster. Revision 2 puts {@code a}, revision 3 puts {@code a} again and {@code b}
 * with lease 7, revision 4 deletes {@code a}, and revision 5 is the end of the lease.
 */
class HistoryCheckerTest {
    private static final long SECOND = 1_000_000_000;
    private static final long LEASE = 7;

    private static final KeyValue A2 = version("a", 2, 2, 1, 0);
    private static final KeyValue A3 = version("a", 2, 3, 2, 0);
    private static final KeyValue B3 = version("b", 3, 3, 1, LEASE);
    private static final WatchEvent PUT_A2 = new WatchEvent(false, A2, null);
    private static final WatchEvent PUT_A3 = new WatchEvent(false, A3, A2);
    private static final WatchEvent PUT_B3 = new WatchEvent(false, B3, null);
    private static final WatchEvent DELETE_A4 = deletion("a", 4, A3);
    private static final WatchEvent DELETE_B5 = deletion("b", 5, B3);

    private final List<Write> writes = new ArrayList<>(List.of(
            new Write(1, 2, List.of(change(A2))),
            new Write(1, 3, List.of(change(A3), change(B3))),
            new Write(1, 4, List.of(Change.delete(A2.key())))));
    private final List<LeaseCall> leaseCalls = new ArrayList<>(List.of(new LeaseCall(Kind.GRANT, LEASE, 0, 1, 10, 1)));
    private final WatchRecord complete = watch("watcher 1", HistoryCheckerTest::everyKey, Filter.NONE, true, 2);
    private final WatchRecord other = watch("watcher 2", HistoryCheckerTest::everyKey, Filter.NONE, true, 2);
    private long endSeen = 11 * SECOND;
    private long compactRevision;

    private static boolean everyKey(Bytes key) {
        return key.length() > 0;
    }

    private static KeyValue version(String key, long created, long modified, long version, long lease) {
        return new KeyValue(Bytes.of(key), created, modified, version, Bytes.of("v" + modified), lease);
    }

    private static WatchEvent deletion(String key, long revision, @Nullable KeyValue previous) {
        return new WatchEvent(true, new KeyValue(Bytes.of(key), 0, revision, 0, Bytes.EMPTY, 0), previous);
    }

    private static Change change(KeyValue kv) {
        return Change.put(kv.key(), kv.value(), kv.lease());
    }

    private static WatchRecord watch(
            String name, Predicate<Bytes> range, Filter filter, boolean previous, long startRevision) {
        return new WatchRecord(new WatchRecord.Request(name, range, filter, previous, startRevision));
    }

    /** Checks the history after the first watcher has received everything as it should. */
    private List<String> violations(WatchRecord... watches) {
        complete.received(1, "n1", List.of(PUT_A2));
        complete.received(1, "n1", List.of(PUT_A3, PUT_B3, DELETE_A4));
        complete.progressed(1, "n1", 4);
        complete.received(endSeen, "n2", List.of(DELETE_B5));
        List<WatchRecord> all = new ArrayList<>(List.of(watches));
        all.add(complete);
        return HistoryChecker.violations(new History(writes, all, leaseCalls, compactRevision));
    }

    @Test
    void aCorrectHistoryHasNoViolation() {
        WatchRecord onlyA = watch("watcher of a", key -> key.equals(A2.key()), Filter.NONE, false, 3);
        onlyA.received(1, "n1", List.of(new WatchEvent(false, A3, null)));
        onlyA.received(1, "n3", List.of(deletion("a", 4, null)));
        onlyA.progressed(endSeen, "n3", 5);
        WatchRecord noPuts = watch("watcher without puts", HistoryCheckerTest::everyKey, Filter.NO_PUTS, true, 2);
        noPuts.received(endSeen, "n2", List.of(DELETE_A4, DELETE_B5));
        assertThat(violations(onlyA, noPuts)).isEmpty();
    }

    @Test
    void aRevisionThatArrivesTwiceIsFoundAlsoAfterAResume() {
        other.received(1, "n1", List.of(PUT_A2));
        other.received(1, "n2", List.of(PUT_A2));
        assertThat(violations(other)).containsExactly("watcher 2 received revision 2 twice (from n2)");
    }

    @Test
    void aRevisionOutOfOrderIsFound() {
        other.received(1, "n1", List.of(PUT_A3, PUT_B3, PUT_A2));
        assertThat(violations(other)).containsExactly("watcher 2 received revision 2 after revision 3 (from n1)");
    }

    @Test
    void aRevisionInTwoResponsesIsFound() {
        other.received(1, "n1", List.of(PUT_A2, PUT_A3));
        other.received(1, "n1", List.of(PUT_B3));
        assertThat(violations(other))
                .containsExactly("watcher 2 received revision 3 in more than one response (from n1)");
    }

    @Test
    void aRevisionThatNeverArrivesIsFound() {
        other.received(1, "n1", List.of(PUT_A2));
        other.received(1, "n2", List.of(DELETE_A4));
        assertThat(violations(other))
                .containsExactly("watcher 2 never received the change of [a, b] in revision 3, although it has received"
                        + " everything until revision 4");
    }

    @Test
    void aPartOfARevisionThatNeverArrivesIsFound() {
        other.received(1, "n1", List.of(PUT_A2, PUT_A3));
        assertThat(violations(other)).singleElement().asString().contains("never received the change of [b]");
    }

    @Test
    void theLastRevisionsMustArriveIfTheWatcherHadEnoughTime() {
        other.received(1, "n1", List.of(PUT_A2, PUT_A3, PUT_B3, DELETE_A4));
        other.mustBeCompleteUntil(5);
        assertThat(violations(other)).singleElement().asString().contains("never received the change of [b]");
    }

    @Test
    void aRevisionThatNoClientKnowsIsFound() {
        writes.add(new Write(endSeen, 7, List.of(change(version("c", 7, 7, 1, 0)))));
        assertThat(violations())
                .containsExactly("no client has received the changes of revision 6, but those of revision 7");
    }

    @Test
    void anAcknowledgedWriteThatNoWatcherReceivesIsFound() {
        writes.add(new Write(endSeen, 6, List.of(change(version("c", 6, 6, 1, 0)))));
        complete.mustBeCompleteUntil(6);
        assertThat(violations()).singleElement().asString().contains("never received the change of [c] in revision 6");
    }

    @Test
    void anotherValueThanTheWrittenOneIsFound() {
        KeyValue wrong = new KeyValue(A2.key(), 2, 2, 1, Bytes.of("other"), 0);
        other.received(1, "n1", List.of(new WatchEvent(false, wrong, null)));
        assertThat(violations(other))
                .anyMatch(text -> text.startsWith("watcher 2 received \"put a=other\" in revision 2, but other"));
    }

    @Test
    void aWrongVersionNumberIsFound() {
        KeyValue wrong = new KeyValue(A3.key(), 2, 3, 3, A3.value(), 0);
        other.received(1, "n1", List.of(PUT_A2, new WatchEvent(false, wrong, A2), PUT_B3));
        assertThat(violations(other)).singleElement().asString().contains("watcher 2 received revision 3 as KeyValue");
    }

    @Test
    void aWrongOrMissingPreviousVersionIsFound() {
        other.received(1, "n1", List.of(PUT_A2, new WatchEvent(false, A3, null), PUT_B3, deletion("a", 4, A2)));
        List<String> violations = violations(other);
        assertThat(violations).hasSize(2);
        assertThat(violations.get(0)).startsWith("watcher 2 received revision 3 with the previous version null");
        assertThat(violations.get(1)).startsWith("watcher 2 received revision 4 with the previous version KeyValue");
    }

    @Test
    void aPreviousVersionMayBeMissingOnlyIfItWasCompacted() {
        compactRevision = 3;
        other.received(1, "n1", List.of(PUT_A2, new WatchEvent(false, A3, null), PUT_B3, deletion("a", 4, null)));
        assertThat(violations(other))
                .singleElement()
                .asString()
                .startsWith("watcher 2 received revision 4 with the previous version null");
    }

    @Test
    void aPreviousVersionThatWasNotRequestedIsFound() {
        WatchRecord plain = watch("watcher 3", HistoryCheckerTest::everyKey, Filter.NONE, false, 4);
        plain.received(1, "n1", List.of(DELETE_A4));
        assertThat(violations(plain)).singleElement().asString().endsWith("instead of none (from n1)");
    }

    @Test
    void anEventThatTheFilterOrTheRangeExcludesIsFound() {
        WatchRecord noDeletions = watch("watcher 3", HistoryCheckerTest::everyKey, Filter.NO_DELETIONS, true, 4);
        noDeletions.received(1, "n1", List.of(DELETE_A4));
        WatchRecord onlyB = watch("watcher 4", key -> key.equals(B3.key()), Filter.NONE, true, 4);
        onlyB.received(1, "n1", List.of(DELETE_A4));
        assertThat(violations(noDeletions, onlyB))
                .containsExactly(
                        "watcher 3 received revision 4 of key a, which its range or filter excludes (from n1)",
                        "watcher 4 received revision 4 of key a, which its range or filter excludes (from n1)");
    }

    @Test
    void anEventThatTheFilterMustKeepIsMissed() {
        WatchRecord noDeletions = watch("watcher 3", HistoryCheckerTest::everyKey, Filter.NO_DELETIONS, true, 2);
        noDeletions.received(1, "n1", List.of(PUT_A2));
        noDeletions.progressed(1, "n1", 4);
        assertThat(violations(noDeletions)).singleElement().asString().contains("[a, b] in revision 3");
    }

    @Test
    void aProgressNotificationThatOvertakesAnEventIsFound() {
        other.received(1, "n1", List.of(PUT_A2));
        other.progressed(1, "n1", 3);
        other.received(1, "n1", List.of(PUT_A3, PUT_B3));
        assertThat(violations(other))
                .contains("watcher 2 received revision 3 after a progress notification of revision 3 (from n1)");
    }

    @Test
    void aLeaseThatExpiresBeforeItsTimeIsFound() {
        endSeen = 9 * SECOND;
        assertThat(violations())
                .containsExactly("lease 7 expired early: a client saw the deletion of its keys 9.000 s after the client"
                        + " had sent a grant that gave it 10 s");
    }

    @Test
    void aRenewalStartsTheTimeAgainWhenItIsSent() {
        leaseCalls.add(new LeaseCall(Kind.RENEWAL, LEASE, 2 * SECOND, 3 * SECOND, 10, 4));
        assertThat(violations()).singleElement().asString().contains("9.000 s after the client had sent a renewal");
    }

    @Test
    void aRenewalWithoutAResponseProlongsNothing() {
        leaseCalls.add(LeaseCall.unanswered(Kind.RENEWAL, LEASE, 2 * SECOND));
        assertThat(violations()).isEmpty();
    }

    @Test
    void aLeaseMayEndEarlyIfAClientRevokesIt() {
        endSeen = 9 * SECOND;
        leaseCalls.add(LeaseCall.unanswered(Kind.REVOCATION, LEASE, 8 * SECOND));
        assertThat(violations()).isEmpty();
    }

    @Test
    void aResponseThatALeaseHasEndedEarlyIsFound() {
        leaseCalls.add(new LeaseCall(Kind.RENEWAL, LEASE, 11 * SECOND, 12 * SECOND, 0, 5));
        assertThat(violations()).isEmpty();
        leaseCalls.add(new LeaseCall(Kind.RENEWAL, 8, 0, 1, 10, 2));
        leaseCalls.add(new LeaseCall(Kind.RENEWAL, 8, 2 * SECOND, 3 * SECOND, 0, 2));
        assertThat(HistoryChecker.violations(new History(writes, List.of(complete), leaseCalls, 0)))
                .singleElement()
                .asString()
                .startsWith("lease 8 expired early: a client learned that it had ended 3.000 s");
    }

    @Test
    void keysOfALeaseThatDisappearInTwoRevisionsAreFound() {
        KeyValue second = version("c", 5, 5, 1, LEASE);
        WatchRecord all = watch("watcher 1", HistoryCheckerTest::everyKey, Filter.NONE, true, 2);
        all.received(1, "n1", List.of(PUT_A2, PUT_A3, PUT_B3, DELETE_A4, new WatchEvent(false, second, null)));
        all.received(endSeen, "n1", List.of(deletion("b", 6, B3), deletion("c", 7, second)));
        writes.add(new Write(1, 5, List.of(change(second))));
        assertThat(HistoryChecker.violations(new History(writes, List.of(all), leaseCalls, 0)))
                .containsExactly("lease 7 had ended by revision 6, but its keys [c] still existed then");
    }

    @Test
    void aKeyThatOutlivesTheRevocationOfItsLeaseIsFound() {
        leaseCalls.add(new LeaseCall(Kind.REVOCATION, LEASE, 1, 2, 0, 4));
        assertThat(violations())
                .containsExactly("lease 7 had ended by revision 4, but its keys [b] still existed then");
    }

    @Test
    void aKeyThatIsAttachedToAnEndedLeaseIsFound() {
        writes.add(new Write(endSeen, 6, List.of(change(version("c", 6, 6, 1, LEASE)))));
        assertThat(violations()).containsExactly("revision 6 attached c to lease 7, which had ended by revision 5");
    }

    @Test
    void aDeletionThatNoClientRequestedIsFound() {
        writes.remove(2);
        assertThat(violations())
                .singleElement()
                .asString()
                .startsWith("revision 4 deleted keys without a lease, but no client asked for that");
        writes.add(Write.unknown(List.of(Change.delete(A2.key()))));
        assertThat(HistoryChecker.violations(new History(writes, List.of(complete), leaseCalls, 0)))
                .isEmpty();
    }
}
