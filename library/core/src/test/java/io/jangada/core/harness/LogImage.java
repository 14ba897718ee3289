package io.jangada.core.harness;

import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.Promised;
import io.jangada.core.model.TermStart;
import io.jangada.core.step.WriteBatch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The term, vote and log of a node as its write batches leave them, with the damage that the disk has suffered. */
public final class LogImage {
    private final List<Entry> entries;
    private final LogDamage damage = new LogDamage();
    private HardState hardState;
    private long baseIndex;
    private long baseTerm;

    public LogImage(HardState hardState, List<Entry> entries) {
        this.hardState = hardState;
        this.entries = new ArrayList<>(entries);
    }

    /** Returns a log of commands with these terms, from index 1. */
    public static List<Entry> entriesOf(List<Long> terms) {
        List<Entry> entries = new ArrayList<>();
        for (long term : terms) {
            entries.add(Entry.command(entries.size() + 1, term, new byte[] {(byte) term}));
        }
        return entries;
    }

    public static List<MembershipAt> membershipsOf(List<Entry> entries) {
        List<MembershipAt> memberships = new ArrayList<>();
        for (Entry entry : entries) {
            if (entry.type() == EntryType.MEMBERSHIP) {
                memberships.add(new MembershipAt(entry.index(), MembershipCodec.decode(entry.payload())));
            }
        }
        return memberships;
    }

    static List<TermStart> termsOf(List<Entry> entries) {
        List<TermStart> terms = new ArrayList<>();
        for (Entry entry : entries) {
            if (terms.isEmpty() || terms.get(terms.size() - 1).term() != entry.term()) {
                terms.add(new TermStart(entry.index(), entry.term()));
            }
        }
        return terms;
    }

    /** Breaks a rule of the disk on purpose. */
    public void plant(PlantedFault fault) {
        damage.planted = fault;
    }

    public LogImage copy() {
        LogImage copy = new LogImage(hardState, List.of());
        copy.copyFrom(this);
        return copy;
    }

    /** Takes over the content and the damage of another log. A planted fault stays as it is. */
    public void copyFrom(LogImage other) {
        hardState = other.hardState;
        baseIndex = other.baseIndex;
        baseTerm = other.baseTerm;
        entries.clear();
        entries.addAll(other.entries);
        damage.copyFrom(other.damage);
    }

    public long baseIndex() {
        return baseIndex;
    }

    public long lastIndex() {
        return baseIndex + entries.size();
    }

    public LogPosition last() {
        return lastIndex() == 0 ? new LogPosition(0, 0) : new LogPosition(lastIndex(), termAt(lastIndex()));
    }

    public boolean has(long index) {
        return index > baseIndex && index <= lastIndex();
    }

    public Entry at(long index) {
        if (!has(index)) {
            throw new AssertionError("no entry " + index + " in a log of " + (baseIndex + 1) + ".." + lastIndex());
        }
        return entries.get((int) (index - baseIndex - 1));
    }

    public long termAt(long index) {
        return index == baseIndex ? baseTerm : at(index).term();
    }

    /** Returns an entry of the log, or an intact one after a gap; null if neither is there. */
    public @Nullable Entry find(long index) {
        return has(index) ? at(index) : damage.afterGap(index);
    }

    public List<Entry> entries() {
        return Collections.unmodifiableList(entries);
    }

    /** Returns the intact entries after gaps. */
    public List<Entry> entriesAfterGaps() {
        return damage.afterGaps();
    }

    public void apply(WriteBatch write) {
        HardState state = write.hardState();
        if (state != null) {
            hardState = state;
        }
        LogBase base = write.base();
        if (base != null) {
            moveTo(base);
        }
        if (write.truncates()) {
            damage.truncated();
            if (write.truncateAfter() < baseIndex || write.truncateAfter() > lastIndex()) {
                throw new AssertionError(write + " truncates a log of " + baseIndex + ".." + lastIndex());
            }
            truncateAfter(write.truncateAfter());
        }
        for (Entry entry : write.entries()) {
            if (entry.index() != lastIndex() + 1) {
                throw new AssertionError(entry + " does not follow " + lastIndex());
            }
            entries.add(entry);
        }
        damage.written(write, entries, lastIndex());
    }

    private void moveTo(LogBase base) {
        damage.compacted(base);
        if (base.reset() || (base.index() > lastIndex() && !damage.salvage().isEmpty())) {
            entries.clear();
        } else {
            if (base.index() <= baseIndex || base.index() > lastIndex() || termAt(base.index()) != base.term()) {
                throw new AssertionError(base + " is not in a log of " + baseIndex + ".." + lastIndex());
            }
            entries.subList(0, (int) (base.index() - baseIndex)).clear();
        }
        baseIndex = base.index();
        baseTerm = base.term();
    }

    /** Removes the entries after this index without a trace, as a disk does that lies about a sync. */
    public void truncateAfter(long index) {
        entries.subList((int) (index - baseIndex), entries.size()).clear();
    }

    /** Damages these entries; the intact ones after the first of them leave the log. */
    public void lose(Set<Long> lost) {
        damage.lose(entries, lost, true);
    }

    /** Damages entries before a checkpoint has proven them durable, so that they look like an unfinished write. */
    public void loseUnproven(Set<Long> lost) {
        damage.lose(entries, lost, false);
    }

    /** Leaves the trace of a write that was interrupted before its last entry. */
    void tear(Entry last) {
        damage.tear(new LogPosition(last.index(), last.term()));
    }

    public boolean isDamaged() {
        return !damage.isNone();
    }

    /** Returns how far the node has acknowledged entries, as far as the damaged disk can tell. */
    public Promised promised() {
        return damage.promised();
    }

    /** Returns what a node learns from this disk when it starts. */
    public LogState state() {
        return new LogState(
                hardState,
                baseIndex + 1,
                lastIndex(),
                baseTerm,
                termsOf(entries),
                membershipsOf(entries),
                damage.promised(),
                damage.salvage());
    }
}
