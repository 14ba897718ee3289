package io.jangada.storage.recovery;

import io.jangada.api.internal.EntryCodec;
import io.jangada.api.internal.EntryFormatException;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.Promised;
import io.jangada.core.model.Salvage;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.format.Checkpoint;
import io.jangada.storage.format.LogSummary;
import io.jangada.storage.format.RecordBody;
import io.jangada.storage.format.RecordHeader;
import io.jangada.storage.format.SegmentHeader;
import io.jangada.storage.format.TruncationSummary;
import io.jangada.storage.index.LogIndex;
import io.jangada.storage.index.RecordPlace;
import io.jangada.storage.segment.ScannedRecord;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Rebuilds the state of the log from its records, in order.
 *
 * <p>If records are missing, the next intact header shows the state of the log ({@link #jump}). The {@link LogIndex}
 * then contains the entries before the first gap and the intact entries after each gap.
 */
final class Replay {
    private static final int TYPE_AT = 4;
    private static final LogPosition NOWHERE = new LogPosition(0, 0);

    private final LogIndex index;
    private final TreeMap<Long, MembershipAt> memberships = new TreeMap<>();
    private HardState hardState = HardState.INITIAL;
    private long nextSequence = 1;
    private TruncationSummary truncation = TruncationSummary.NONE;
    /** The end of the log, even if that entry is missing. The term is 0 if it is unknown. */
    private LogPosition last = NOWHERE;

    private Promised promised = Promised.NOTHING;
    /**
     * True if the latest header says that intact entries after a gap exist. Their segments may have been removed since,
     * because a later base made them unnecessary.
     */
    private boolean hadEntriesAfterGap;

    /**
     * The certain position that the log lacked before records of the current segment were lost. Later headers omit it
     * if the lost records had reached it, even if those were never synced.
     */
    private LogPosition certainBeforeLoss = NOWHERE;

    private LogPosition committed = NOWHERE;
    /** The sequence number of the last checkpoint that was the first record of its write. */
    private long provingSequence;

    Replay(boolean shared) {
        this.index = new LogIndex(shared);
    }

    /** Returns the membership entries by index. */
    NavigableMap<Long, MembershipAt> memberships() {
        return memberships;
    }

    LogIndex index() {
        return index;
    }

    /** Returns the sequence number of the next record. */
    long nextSequence() {
        return nextSequence;
    }

    /**
     * Returns the state of the checkpoints. A committed entry counts only if the log still has it with the same term:
     * after damage, a repair may have put other entries there.
     */
    Checkpoint checkpoint() {
        long entry = committed.index();
        boolean inLog =
                entry > index.baseIndex() && entry <= index.lastIndex() && index.termOf(entry) == committed.term();
        return new Checkpoint(inLog ? entry : 0, provingSequence == nextSequence - 1);
    }

    /** Takes the committed entry from an intact record, if that is a checkpoint. */
    void applyCheckpoint(ScannedRecord record) {
        RecordHeader header = record.header();
        if (header.isCheckpoint()) {
            committed = new LogPosition(header.firstIndex(), header.term());
            provingSequence = header.durable() == record.position() ? header.sequence() : provingSequence;
        }
    }

    /** Returns the end of the log, or the last position beyond it that the node certainly acknowledged. */
    LogPosition acknowledgedEnd() {
        return later(last, promised.certain());
    }

    /** Returns the last entry before the first gap. */
    private LogPosition lastBeforeGap() {
        return new LogPosition(index.lastIndex(), index.lastTerm());
    }

    /**
     * Returns the last entry that the latest truncation has kept. If that entry is lost, its term is unknown, and the
     * result is the end of the log: an earlier position would omit durable entries.
     */
    LogPosition endOfTruncatedLog() {
        long term = index.termAnywhere(truncation.index());
        if (term != 0) {
            return new LogPosition(truncation.index(), term);
        }
        return truncation.index() > index.lastIndex() ? last : lastBeforeGap();
    }

    /** Returns whether all entries from the base to the end of the log are present. */
    boolean isComplete() {
        return index.lastIndex() == last.index();
    }

    /** Returns the summary of the log before the first gap. */
    LogSummary summary() {
        return index.summary(hardState, truncation);
    }

    boolean isUndamaged() {
        return isComplete() && !index.hasEntriesAfterGap() && !hadEntriesAfterGap;
    }

    /** Returns the state of the log, which was certainly durable up to the position {@code proven} at some time. */
    LogState state(LogPosition proven) {
        return index.state(hardState, memberships, promised(proven, index.salvage(memberships)));
    }

    private Promised promised(LogPosition proven, List<Salvage> salvage) {
        LogPosition present = lastBeforeGap();
        LogPosition certain = promised.certain();
        if (!isComplete()) {
            certain = later(later(certain, certainBeforeLoss), proven.isAfter(last) ? last : proven);
        }
        if (certain.isAfter(present)) {
            certain = withIntactSuccessors(certain, salvage);
        }
        LogPosition possible = later(later(promised.possible(), last), certain);
        if (!possible.isAfter(present)) {
            return Promised.NOTHING;
        }
        return new Promised(certain.isAfter(present) ? certain : NOWHERE, possible);
    }

    /**
     * Extends a durable position over the intact entries that follow it without a gap. The node may have acknowledged
     * them just before a crash, and without the older damage they would be in its log.
     */
    private static LogPosition withIntactSuccessors(LogPosition durable, List<Salvage> parts) {
        LogPosition end = durable;
        for (Salvage part : parts) {
            if (part.firstIndex() <= durable.index() + 1) {
                end = later(end, part.last());
            }
        }
        return end;
    }

    private static LogPosition later(LogPosition one, LogPosition other) {
        return other.isAfter(one) ? other : one;
    }

    /** Continues with the next segment. Returns how its header contradicts the log so far, or an empty string. */
    String startSegment(SegmentHeader header) {
        LogSummary before = header.before();
        if (header.firstSequence() < nextSequence) {
            return "the segment starts with record " + header.firstSequence() + " instead of " + nextSequence;
        }
        boolean inOrder = header.firstSequence() == nextSequence && !header.isRecovered();
        if (inOrder && isUndamaged() && nextSequence > 1) {
            if (!summary().equals(before)) {
                return "the segment continues " + before + ", but the log before it is " + summary();
            }
        } else {
            jump(before, header.firstSequence() - 1, header.hasSalvage());
        }
        promised = header.promised();
        certainBeforeLoss = NOWHERE;
        return "";
    }

    /**
     * Skips the missing or damaged records up to this header, which shows the log after them.
     *
     * <p>If the skipped records did not truncate the log, all known entries remain valid. If they did, the entries up
     * to the truncation remain. If the header does not say how far the log was truncated, the known terms must match
     * its fingerprint: logs with the same term at an index are equal up to there (§5.3). Otherwise no known entry is
     * valid.
     */
    void jump(RecordHeader header) {
        if (header.after().baseIndex() < index.baseIndex()) {
            // A reset to an earlier base removes acknowledged entries. Its lost body has said so; the header does not.
            promised = new Promised(acknowledgedEnd(), later(promised.possible(), acknowledgedEnd()));
        }
        certainBeforeLoss = later(certainBeforeLoss, promised.certain());
        jump(header.after(), header.lastSequence(), header.has(RecordHeader.SALVAGE));
    }

    private void jump(LogSummary to, long lastSequence, boolean salvage) {
        boolean truncated = to.truncation().sequence() >= nextSequence;
        moveBase(to, truncated);
        if (truncated) {
            truncate(to);
        }
        index.interrupt();
        settle(to, salvage);
        nextSequence = lastSequence + 1;
    }

    private void moveBase(LogSummary to, boolean truncated) {
        if (to.baseIndex() == index.baseIndex()) {
            return;
        }
        if (to.baseIndex() < index.baseIndex()) {
            // The log was reset to an earlier base, because the snapshot for the later one was lost.
            index.reset(to.baseIndex(), to.baseTerm());
            memberships.clear();
            return;
        }
        boolean entriesRemain = !truncated
                || (describesAllTruncations(to)
                        ? to.baseIndex() <= to.truncation().index()
                        : index.termAnywhere(to.baseIndex()) == to.baseTerm());
        if (entriesRemain) {
            index.compact(to.baseIndex(), to.baseTerm());
            memberships.headMap(to.baseIndex(), true).clear();
        } else {
            index.reset(to.baseIndex(), to.baseTerm());
            memberships.clear();
        }
    }

    private void truncate(LogSummary to) {
        long keep = to.baseIndex();
        if (describesAllTruncations(to)) {
            keep = Math.max(keep, to.truncation().index());
        } else if (to.lastIndex() > to.baseIndex()) {
            keep = index.matches(to) ? index.lastCommonIndex(to) : keep;
        }
        index.truncate(keep);
        memberships.tailMap(keep, false).clear();
    }

    /** Returns whether the summary describes all truncations since the last known record. */
    private boolean describesAllTruncations(LogSummary to) {
        return to.truncation().before() < nextSequence;
    }

    private void settle(LogSummary to, boolean salvage) {
        last = to.last();
        hardState = to.hardState();
        truncation = to.truncation();
        hadEntriesAfterGap = salvage;
        while (index.firstAfterGap() == index.lastIndex() + 1 && index.firstAfterGap() <= last.index()) {
            index.adopt();
        }
        index.endAt(last.index());
        index.joinRangesUpTo(last.index());
        if (!salvage && index.hasEntriesAfterGap()) {
            index.truncateAfterGaps(last.index());
            memberships.tailMap(last.index(), false).clear();
        }
    }

    /** Applies the next record. Returns how it contradicts the log so far, or an empty string. */
    String apply(long segment, ScannedRecord record) {
        RecordHeader header = record.header();
        if (header.sequence() != nextSequence) {
            return "found record " + header.sequence() + " instead of " + nextSequence;
        }
        boolean undamaged = isUndamaged();
        try {
            LogBase base = RecordBody.baseIn(record.body(), header.flags());
            long truncateAfter = RecordBody.truncateAfterIn(record.body(), header.flags());
            boolean closesGap = base != null && !base.reset() && base.index() > last.index();
            applyBase(base);
            if (closesGap) {
                endAdoptedRangeAt(truncateAfter != WriteBatch.KEEP_ALL ? truncateAfter : header.firstIndex() - 1);
            }
            applyTruncation(truncateAfter);
            if (header.has(RecordHeader.DROP)) {
                index.truncateAfterGaps(last.index());
                memberships.tailMap(last.index(), false).clear();
            }
            if (header.count() > 0) {
                requireNext(header);
                addEntries(segment, record);
            }
            promised = RecordBody.promisedIn(record.body(), header.flags());
        } catch (EntryFormatException | IllegalArgumentException e) {
            return String.valueOf(e.getMessage());
        }
        HardState state = RecordBody.hardStateIn(record.body(), header.flags());
        hardState = state != null ? state : hardState;
        nextSequence++;
        truncation = header.after().truncation();
        if (undamaged && isUndamaged() && !summary().equals(header.after())) {
            return "the log after " + header + " is " + summary();
        }
        settle(header.after(), header.has(RecordHeader.SALVAGE));
        return "";
    }

    /**
     * Applies the first intact record after missing ones. Its header shows the log after it. Returns how the record
     * contradicts itself, or an empty string.
     */
    String applyAfterLoss(long segment, ScannedRecord record) {
        RecordHeader header = record.header();
        jump(header);
        try {
            if (header.count() > 0) {
                addEntries(segment, record);
            }
            promised = RecordBody.promisedIn(record.body(), header.flags());
        } catch (EntryFormatException | IllegalArgumentException e) {
            return String.valueOf(e.getMessage());
        }
        settle(header.after(), header.has(RecordHeader.SALVAGE));
        return "";
    }

    /** Takes the acknowledged positions from a mark. */
    void applyMark(Promised inMark) {
        promised = inMark;
    }

    /** Takes a committed entry from a table of groups. */
    void setCommitted(LogPosition entry) {
        committed = entry;
    }

    /** Declares that all records so far are durable, so that the current acknowledged positions are complete. */
    void setDurable() {
        certainBeforeLoss = NOWHERE;
    }

    private void applyBase(@Nullable LogBase base) {
        if (base == null) {
            return;
        }
        if (base.index() < index.baseIndex() && !base.reset()) {
            throw new IllegalArgumentException(base + " is before the base " + index.baseIndex() + " of the log");
        }
        if (base.reset()) {
            index.reset(base.index(), base.term());
            memberships.clear();
            last = new LogPosition(base.index(), base.term());
            return;
        }
        long term = index.termAnywhere(base.index());
        boolean beyondEnd = base.index() > last.index() && !index.hasEntriesAfterGap() && !hadEntriesAfterGap;
        if (beyondEnd || (term != 0 && term != base.term())) {
            throw new IllegalArgumentException(base + " contradicts the log, which ends with entry " + last.index()
                    + " and has term " + term + " at the base");
        }
        index.compact(base.index(), base.term());
        memberships.headMap(base.index(), true).clear();
        if (index.lastIndex() > last.index()) {
            last = new LogPosition(index.lastIndex(), index.lastTerm());
        }
    }

    /**
     * Sets the end of the log after a base has closed a gap. The intact entries after the gap may be more or fewer now
     * than when the record was written. The truncation or the entries of the record show where they ended.
     */
    private void endAdoptedRangeAt(long end) {
        if (end >= index.baseIndex()) {
            last = new LogPosition(end, index.termAnywhere(end));
        }
    }

    private void applyTruncation(long after) {
        if (after == WriteBatch.KEEP_ALL) {
            return;
        }
        if (after < index.baseIndex() || after > last.index()) {
            throw new IllegalArgumentException("the record truncates the log after entry " + after
                    + ", but the log has entries " + (index.baseIndex() + 1) + ".." + last.index());
        }
        last = after == last.index() ? last : new LogPosition(after, index.termAnywhere(after));
        index.truncate(after);
        memberships.tailMap(after, false).clear();
    }

    private void requireNext(RecordHeader header) {
        boolean follows = header.firstIndex() == last.index() + 1 && header.term() >= Math.max(1, last.term());
        if (header.has(RecordHeader.MOVED) ? header.firstIndex() <= index.baseIndex() : !follows) {
            throw new IllegalArgumentException("entry " + header.firstIndex() + "@" + header.term()
                    + " does not follow " + last.index() + "@" + last.term());
        }
    }

    /**
     * Adds the entries of a record. They must match the header: the checksums are valid, so a difference is a bug in
     * the writer.
     */
    private void addEntries(long segment, ScannedRecord record) throws EntryFormatException {
        RecordHeader header = record.header();
        ByteBuffer body = record.body();
        long end = header.firstIndex() + header.count() - 1;
        if (!memberships.isEmpty() && memberships.lastKey() >= header.firstIndex()) {
            memberships.subMap(header.firstIndex(), true, end, true).clear();
        }
        int at = RecordBody.prefixLength(header.flags());
        for (int i = 0; i < header.count(); i++) {
            int size = EntryCodec.sizeAt(body, at);
            if (EntryCodec.indexAt(body, at) != header.firstIndex() + i
                    || EntryCodec.termAt(body, at) != header.term()) {
                throw new IllegalArgumentException(
                        "entry " + EntryCodec.indexAt(body, at) + "@" + EntryCodec.termAt(body, at) + " in " + header);
            }
            if (body.get(at + TYPE_AT) == EntryType.MEMBERSHIP.code()) {
                memberships.put(header.firstIndex() + i, membershipIn(body, at));
            }
            at += size;
        }
        if (at != body.limit()) {
            throw new IllegalArgumentException("unexpected bytes after the last entry of " + header);
        }
        if (header.firstIndex() <= index.lastIndex()) {
            // The log has just been extended with intact entries after a gap, and with more of them than were known
            // when this record was written. Or the record is a copy, and the original still exists.
            index.endAt(header.firstIndex() - 1);
        }
        RecordPlace place = new RecordPlace(segment, record.position(), header.size());
        if (index.lastIndex() == header.firstIndex() - 1) {
            index.append(place, header.term(), header.count());
        } else {
            index.appendAfterGap(place, header.firstIndex(), header.term(), header.count());
        }
        if (header.has(RecordHeader.MOVED)) {
            index.joinRangesUpTo(end + 1);
        }
        last = new LogPosition(end, header.term());
    }

    private static MembershipAt membershipIn(ByteBuffer body, int at) throws EntryFormatException {
        Entry entry = EntryCodec.decode(body.duplicate().position(at));
        return new MembershipAt(entry.index(), MembershipCodec.decode(entry.payload()));
    }
}
