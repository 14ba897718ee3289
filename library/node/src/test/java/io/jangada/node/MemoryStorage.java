package io.jangada.node;

import io.jangada.api.StorageSpace;
import io.jangada.api.spi.Storage;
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
import io.jangada.core.model.TermStart;
import io.jangada.core.step.WriteBatch;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;

/** A log in memory. It can simulate failures and damage. */
public final class MemoryStorage implements Storage {
    private final List<Entry> entries = new ArrayList<>();
    /** The intact entries after a gap. */
    private final List<Entry> afterGap = new ArrayList<>();

    private Promised promised = Promised.NOTHING;
    private HardState hardState = HardState.INITIAL;
    private long baseIndex;
    private long baseTerm;
    public boolean failSync;
    public boolean failReads;
    public StorageSpace space = StorageSpace.UNLIMITED;
    public int spaceAsked;
    public boolean sharesSync;
    public Runnable onSync = () -> {};
    int syncs;

    @Override
    public synchronized LogState recovered() {
        List<TermStart> terms = new ArrayList<>();
        for (Entry entry : entries) {
            if (terms.isEmpty() || terms.get(terms.size() - 1).term() != entry.term()) {
                terms.add(new TermStart(entry.index(), entry.term()));
            }
        }
        return new LogState(
                hardState,
                baseIndex + 1,
                baseIndex + entries.size(),
                baseTerm,
                terms,
                membershipsIn(entries),
                promised,
                salvage());
    }

    private static List<MembershipAt> membershipsIn(List<Entry> entries) {
        return entries.stream()
                .filter(entry -> entry.type() == EntryType.MEMBERSHIP)
                .map(entry -> new MembershipAt(entry.index(), MembershipCodec.decode(entry.payload())))
                .toList();
    }

    private List<Salvage> salvage() {
        if (afterGap.isEmpty()) {
            return List.of();
        }
        Entry first = afterGap.get(0);
        Entry last = afterGap.get(afterGap.size() - 1);
        // The tests damage only logs with one term.
        return List.of(new Salvage(
                first.index(),
                last.index(),
                List.of(new TermStart(first.index(), first.term())),
                membershipsIn(afterGap)));
    }

    /** Damages an entry: the log ends before it, and the entries after it are kept separately. */
    synchronized void damage(long index) {
        List<Entry> from = entries.subList((int) (index - baseIndex - 1), entries.size());
        Entry last = from.get(from.size() - 1);
        LogPosition end = new LogPosition(last.index(), last.term());
        promised = new Promised(end, end);
        afterGap.addAll(from.subList(1, from.size()));
        from.clear();
    }

    @Override
    public synchronized void write(WriteBatch batch) {
        HardState state = batch.hardState();
        if (state != null) {
            hardState = state;
        }
        LogBase base = batch.base();
        if (base != null) {
            begin(base);
        }
        if (batch.truncates()) {
            entries.subList((int) (batch.truncateAfter() - baseIndex), entries.size())
                    .clear();
        }
        // A real log stores no origins.
        batch.entries()
                .forEach(entry -> entries.add(new Entry(entry.index(), entry.term(), entry.type(), entry.payload())));
        Promised remembered = batch.promised();
        promised = remembered == null ? promised : remembered;
        if (batch.salvage() == WriteBatch.SalvageFate.ADOPT) {
            entries.addAll(afterGap);
        }
        if (batch.salvage() != WriteBatch.SalvageFate.KEEP) {
            afterGap.clear();
        }
    }

    private void begin(LogBase base) {
        if (base.reset()) {
            entries.clear();
        } else {
            entries.removeIf(entry -> entry.index() <= base.index());
        }
        baseIndex = base.index();
        baseTerm = base.term();
    }

    @Override
    public synchronized void sync() throws IOException {
        if (failSync) {
            throw new IOException("the disk is gone");
        }
        syncs++;
        onSync.run();
    }

    @Override
    public boolean sharesSync() {
        return sharesSync;
    }

    @Override
    public synchronized List<Entry> read(long fromIndex, long toIndex, int maxBytes) {
        if (failReads) {
            throw new UncheckedIOException(new IOException("the sector is unreadable"));
        }
        if (!afterGap.isEmpty() && fromIndex >= afterGap.get(0).index()) {
            int at = (int) (fromIndex - afterGap.get(0).index());
            int end = (int) Math.min(afterGap.size(), at + toIndex - fromIndex + 1);
            return List.copyOf(afterGap.subList(at, end));
        }
        int from = (int) (fromIndex - baseIndex - 1);
        return from < 0 || from >= entries.size()
                ? List.of()
                : List.copyOf(entries.subList(from, (int) Math.min(toIndex - baseIndex, entries.size())));
    }

    @Override
    public synchronized StorageSpace space() {
        spaceAsked++;
        return space;
    }

    @Override
    public void close() {}
}
