package io.jangada.backup.write;

import static io.jangada.backup.format.ArchivePoint.TOLERANCE_MILLIS;

import io.jangada.backup.format.ArchivePoint;
import io.jangada.backup.format.ArchivedChange;
import io.jangada.kv.model.Bytes;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The times at which this member knows the state of its cluster. It does not know them while it catches up, or across a
 * jump of the time. Regular read barriers show that it is current. Each time is 0 until the member has learned that of
 * the majority. Thread-safe.
 */
final class ChangeTimes {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeTimes.class);

    /** Limits the memory at the start. The changes before these count as late. */
    private static final int MAX_EARLIER = 100_000;

    private final MajorityClock clock;

    /** The records of the previous process for the entries that the node applies again, without their commands. */
    private final Deque<ArchivedChange> earlier = new ArrayDeque<>();

    private @Nullable ArchivingMember member;
    private long sinceMillis;
    private @Nullable Long offsetMillis;
    private long jumps;
    private boolean confirming;

    /** The term that this member has led at the last successful barrier, or 0; -1 before the first one. */
    private long confirmedTerm = -1;

    /** The start of that barrier. Later changes were committed after it. */
    private long confirmedNanos;

    /** A time in which the state did not change. It is empty if the member does not know one. */
    record Period(long sinceMillis, long untilMillis) {
        /** Returns the start of a segment that continues a point. Without agreement of the times, it leaves a gap. */
        ArchivePoint startAt(ArchivePoint point) {
            boolean agrees = sinceMillis != untilMillis
                    && point.timeMillis() >= sinceMillis - TOLERANCE_MILLIS
                    && point.timeMillis() <= untilMillis + TOLERANCE_MILLIS;
            return agrees || sinceMillis == 0 ? point : point.at(sinceMillis);
        }
    }

    ChangeTimes(MajorityClock clock) {
        this.clock = clock;
    }

    /** Takes a record that the buffer has at the start. */
    synchronized void recall(ArchivedChange change) {
        if (!change.isFiller()) {
            earlier.add(new ArchivedChange(change.index(), 0, change.timeMillis(), Bytes.EMPTY, change.checksum()));
            if (earlier.size() > MAX_EARLIER) {
                earlier.remove();
            }
        }
    }

    /** Records that the state has changed at an unknown time, up to this index. */
    synchronized void skipTo(long index) {
        passEarlier(index + 1);
        sinceMillis = now();
    }

    /** Returns the period that this change ends. */
    synchronized Period endWith(ArchivedChange change, long term) {
        long time = now();
        passEarlier(change.index());
        ArchivedChange known = earlier.peek();
        if (known != null && known.index() == change.index() && known.checksum() == change.checksum()) {
            time = earlier.remove().timeMillis();
        } else if (!isCurrent(term)) {
            sinceMillis = time;
        }
        Period period = new Period(sinceMillis == 0 || time == 0 ? time : sinceMillis, time);
        sinceMillis = time;
        return period;
    }

    private void passEarlier(long index) {
        while (!earlier.isEmpty() && earlier.element().index() < index) {
            sinceMillis = earlier.remove().timeMillis();
        }
    }

    private boolean isCurrent(long term) {
        if (confirmedTerm >= 0 && clock.nanoTime() - confirmedNanos <= TOLERANCE_MILLIS * 1_000_000) {
            return true;
        }
        // A new leader commits its own entries before its first barrier ends.
        ArchivingMember.Facts facts = member == null ? null : member.facts();
        return facts != null && facts.leads() && facts.term() == term && (facts.isAlone() || term != confirmedTerm);
    }

    /** Returns the period of the current state. */
    synchronized Period current() {
        long until = now() - (clock.nanoTime() - confirmedNanos) / 1_000_000 - 1;
        return new Period(sinceMillis, confirmedTerm < 0 ? sinceMillis : Math.max(sinceMillis, until));
    }

    /** Starts a barrier unless one runs. Call this several times in a second. */
    void confirm(ArchivingMember self) {
        clock.update(self);
        synchronized (this) {
            member = self;
            now();
            if (confirming) {
                return;
            }
            confirming = true;
        }
        long startNanos = clock.nanoTime();
        ArchivingMember.Facts facts = self.facts();
        self.readBarrier()
                .whenComplete(
                        (index, failure) -> confirmed(startNanos, facts.leads() ? facts.term() : 0, failure == null));
    }

    private synchronized void confirmed(long startNanos, long ledTerm, boolean success) {
        confirming = false;
        if (success) {
            passEarlier(Long.MAX_VALUE);
            // The clock of the previous process can have been ahead. An idle cluster would keep that time.
            long millis = now();
            sinceMillis = millis != 0 && sinceMillis > millis + TOLERANCE_MILLIS ? millis : sinceMillis;
            confirmedNanos = startNanos;
            confirmedTerm = ledTerm;
        }
    }

    synchronized long jumps() {
        return jumps;
    }

    private long now() {
        if (!clock.isKnown()) {
            return 0;
        }
        long before = clock.nanoTime() / 1_000_000;
        long millis = clock.epochMillis();
        // A pause between the readings is not a jump.
        if (clock.nanoTime() / 1_000_000 - before < TOLERANCE_MILLIS / 4) {
            long jump = offsetMillis == null ? 0 : millis - before - offsetMillis;
            offsetMillis = millis - before;
            if (Math.abs(jump) > TOLERANCE_MILLIS) {
                LOG.warn(
                        "the time of the cluster has jumped by {} s. Use --revision to restore a moment near this time",
                        jump / 1000);
                jumps++;
                earlier.clear();
                sinceMillis = millis;
            }
        }
        sinceMillis = sinceMillis == 0 ? millis : sinceMillis;
        return millis;
    }
}
