package io.jangada.core.harness;

import io.jangada.core.model.Entry;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Promised;
import io.jangada.core.model.Salvage;
import io.jangada.core.step.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The damage of a log: its intact entries after gaps, and how far the node has acknowledged entries.
 *
 * <p>As on a real disk, damaged records show what was acknowledged only until they are overwritten. After that, only
 * what the core has stored on purpose is left.
 */
final class LogDamage {
    private static final LogPosition NOWHERE = new LogPosition(0, 0);

    private final TreeMap<Long, Entry> afterGaps = new TreeMap<>();
    private Promised shownByRecords = Promised.NOTHING;
    private Promised stored = Promised.NOTHING;
    PlantedFault planted = PlantedFault.NONE;

    void copyFrom(LogDamage other) {
        afterGaps.clear();
        afterGaps.putAll(other.afterGaps);
        shownByRecords = other.shownByRecords;
        stored = other.stored;
    }

    void lose(List<Entry> log, Set<Long> lost, boolean proven) {
        LogPosition end = remove(log, lost);
        show(new Promised(proven ? end : NOWHERE, end));
    }

    /** Returns the last position that the disk held. */
    private LogPosition remove(List<Entry> log, Set<Long> lost) {
        LogPosition last = log.isEmpty() ? NOWHERE : positionOf(log.get(log.size() - 1));
        List<Entry> beforeGap = new ArrayList<>();
        boolean intact = true;
        for (Entry entry : log) {
            intact &= !lost.contains(entry.index());
            if (intact) {
                beforeGap.add(entry);
            } else {
                afterGaps.put(entry.index(), entry);
            }
        }
        if (!afterGaps.isEmpty()) {
            last = later(last, positionOf(afterGaps.lastEntry().getValue()));
        }
        lost.forEach(afterGaps::remove);
        log.clear();
        log.addAll(beforeGap);
        return last;
    }

    void tear(LogPosition end) {
        show(new Promised(NOWHERE, end));
    }

    private void show(Promised more) {
        shownByRecords = later(shownByRecords, more);
    }

    private static Promised later(Promised a, Promised b) {
        return new Promised(later(a.certain(), b.certain()), later(a.possible(), b.possible()));
    }

    private static LogPosition later(LogPosition a, LogPosition b) {
        return a.isAfter(b) ? a : b;
    }

    private static LogPosition positionOf(Entry entry) {
        return new LogPosition(entry.index(), entry.term());
    }

    void compacted(LogBase base) {
        if (base.reset()) {
            shownByRecords = Promised.NOTHING;
        } else {
            afterGaps.headMap(base.index(), true).clear();
        }
    }

    void truncated() {
        shownByRecords = Promised.NOTHING;
    }

    /** Ends a batch. Its entries are in the log already. */
    void written(WriteBatch write, List<Entry> log, long lastIndex) {
        Promised promised = write.promised();
        if (promised != null && planted != PlantedFault.STORES_NO_ACKNOWLEDGED) {
            stored = promised;
            shownByRecords = promised.isNothing() ? promised : shownByRecords;
        }
        switch (write.salvage()) {
            case KEEP -> {
                if (!afterGaps.isEmpty() && afterGaps.firstKey() <= lastIndex + 1) {
                    throw new AssertionError(write + " fills a gap and does not adopt the entries after it");
                }
            }
            case DROP -> {
                afterGaps.clear();
                shownByRecords = Promised.NOTHING;
            }
            case ADOPT -> adopt(write, log, lastIndex);
        }
    }

    private void adopt(WriteBatch write, List<Entry> log, long lastIndex) {
        long next = lastIndex + 1;
        if (afterGaps.isEmpty() || afterGaps.firstKey() != next) {
            throw new AssertionError(write + " adopts entries, but none follows " + lastIndex);
        }
        for (Entry entry = afterGaps.remove(next); entry != null; entry = afterGaps.remove(++next)) {
            log.add(entry);
        }
    }

    boolean isNone() {
        return afterGaps.isEmpty() && promised().isNothing();
    }

    Promised promised() {
        Promised promised = later(shownByRecords, stored);
        return switch (planted) {
            case FORGETS_ACKNOWLEDGED -> Promised.NOTHING;
            case DAMAGE_LOOKS_UNFINISHED -> new Promised(NOWHERE, promised.possible());
            default -> promised;
        };
    }

    List<Entry> afterGaps() {
        return List.copyOf(afterGaps.values());
    }

    @Nullable
    Entry afterGap(long index) {
        return afterGaps.get(index);
    }

    /** Returns the uninterrupted parts of the log after gaps. */
    List<Salvage> salvage() {
        if (planted == PlantedFault.FORGETS_ACKNOWLEDGED || planted == PlantedFault.DAMAGE_LOOKS_UNFINISHED) {
            afterGaps.clear();
        }
        List<Salvage> parts = new ArrayList<>();
        List<Entry> part = new ArrayList<>();
        for (Entry entry : afterGaps.values()) {
            if (!part.isEmpty() && part.get(part.size() - 1).index() + 1 != entry.index()) {
                parts.add(partOf(part));
                part.clear();
            }
            part.add(entry);
        }
        if (!part.isEmpty()) {
            parts.add(partOf(part));
        }
        return parts;
    }

    private static Salvage partOf(List<Entry> entries) {
        return new Salvage(
                entries.get(0).index(),
                entries.get(entries.size() - 1).index(),
                LogImage.termsOf(entries),
                LogImage.membershipsOf(entries));
    }
}
