package io.jangada;

import io.jangada.api.spi.DiskFullException;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogState;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import io.jangada.core.model.Salvage;
import io.jangada.core.step.WriteBatch;
import io.jangada.core.step.WriteBatch.SalvageFate;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The log of a {@link GroupCatalog}. No other host has its entries, so it writes each one twice, and repairs damage
 * from the twin. A filler keeps the two in different blocks of the disk. {@code docs/internals/formats/shared-log.md}
 * describes the entries. Not thread-safe.
 */
final class CatalogLog implements Closeable {
    /** The size of a listing. An entry before release 0.4.0 has no more than that, and no twin. */
    static final int LISTING_BYTES = 2 * Long.BYTES + Integer.BYTES;

    private static final int ENTRY_BYTES = LISTING_BYTES + 2 * Integer.BYTES;
    private static final long TERM = 1;

    /** Release 0.3.0 reads this as the start of a list that is incomplete, and ignores it. */
    private static final byte[] FILLER = ByteBuffer.allocate(Disk.BLOCK_BYTES)
            .putLong(Long.BYTES, Integer.MAX_VALUE)
            .array();

    private final SegmentedLog log;
    private long baseIndex;
    private long lastIndex;
    private long sequence;
    /** The failure that has interrupted a change. Later entries would take the place of its twins. */
    private @Nullable IOException interruption;

    /**
     * The entries of a log.
     *
     * @param fromStart whether the log has never been compacted
     * @param paired whether each entry has its twin
     */
    record Content(List<byte[]> entries, boolean fromStart, boolean paired) {}

    CatalogLog(SegmentedLog log) {
        this.log = log;
    }

    /** Repairs and reads the log. Returns null if an entry is lost together with its twin. */
    @Nullable
    Content recover() throws IOException {
        LogState state = log.recovered();
        baseIndex = state.firstIndex() - 1;
        lastIndex = state.lastIndex();
        NavigableMap<Long, byte[]> entries = new TreeMap<>();
        read(state.firstIndex(), state.lastIndex(), entries);
        for (Salvage part : state.salvage()) {
            read(part.firstIndex(), part.lastIndex(), entries);
        }
        fillGaps(entries);
        if (state.promised().certain().index() > lastIndex) {
            return null;
        }
        if (!state.promised().isNothing() || !state.salvage().isEmpty()) {
            // The rest is from an unfinished write, whose call has never returned.
            write(null, List.of(), Promised.NOTHING, SalvageFate.DROP);
            log.sync();
            entries.tailMap(lastIndex, false).clear();
        }
        entries.values().removeIf(payload -> payload.length == FILLER.length);
        boolean paired = entries.entrySet().stream()
                .allMatch(entry -> hasTwin(entry.getValue()) && entry.getKey() + toTwin(entry.getValue()) <= lastIndex);
        return new Content(List.copyOf(entries.values()), baseIndex == 0, paired);
    }

    private void read(long from, long to, Map<Long, byte[]> into) throws IOException {
        for (long next = from; next <= to; ) {
            for (Entry entry : log.read(next, to, 1 << 20)) {
                into.put(next++, entry.payload());
            }
        }
    }

    private void fillGaps(Map<Long, byte[]> entries) throws IOException {
        Map<Long, byte[]> twins = new HashMap<>();
        // After a rollback, entries of release 0.3.0 can have taken the place of twins that were never written.
        long lastOld = entries.entrySet().stream()
                .filter(entry -> entry.getValue().length < ENTRY_BYTES)
                .mapToLong(Map.Entry::getKey)
                .max()
                .orElse(0);
        entries.forEach((index, payload) -> {
            if (hasTwin(payload) && (index > lastOld || index + toTwin(payload) < lastOld)) {
                int toFiller = ByteBuffer.wrap(payload).getInt(LISTING_BYTES + Integer.BYTES);
                twins.put(
                        index + toTwin(payload),
                        entry(payload, ENTRY_BYTES, -toTwin(payload), toFiller - toTwin(payload)));
                twins.put(index + toFiller, FILLER);
            }
        });
        twins.keySet().removeAll(entries.keySet());
        while (twins.containsKey(lastIndex + 1)) {
            List<byte[]> missing = new ArrayList<>();
            for (long index = lastIndex + 1; twins.containsKey(index); index++) {
                missing.add(twins.get(index));
                entries.put(index, twins.get(index));
            }
            boolean fills = entries.containsKey(lastIndex + missing.size() + 1);
            // One record for each entry, so that they stay independent.
            for (int i = 0; i < missing.size(); i++) {
                boolean ends = fills && i == missing.size() - 1;
                write(null, List.of(missing.get(i)), null, ends ? SalvageFate.ADOPT : SalvageFate.KEEP);
            }
            log.sync();
            while (entries.containsKey(lastIndex + 1)) {
                lastIndex++;
            }
        }
    }

    private static boolean hasTwin(byte[] payload) {
        return payload.length >= ENTRY_BYTES && payload.length != FILLER.length;
    }

    /** Returns the bytes that were appended after the listing of an entry. */
    static byte[] attachmentOf(byte[] payload) {
        return Arrays.copyOfRange(payload, Math.min(ENTRY_BYTES, payload.length), payload.length);
    }

    private static int toTwin(byte[] payload) {
        return ByteBuffer.wrap(payload).getInt(LISTING_BYTES);
    }

    private static byte[] entry(byte[] listing, int attachmentAt, int toTwin, int toFiller) {
        return ByteBuffer.allocate(ENTRY_BYTES + listing.length - attachmentAt)
                .put(listing, 0, LISTING_BYTES)
                .putInt(toTwin)
                .putInt(toFiller)
                .put(listing, attachmentAt, listing.length - attachmentAt)
                .array();
    }

    long incarnation() {
        return log.incarnation();
    }

    /** Returns the number of entries, including twins and fillers. */
    long size() {
        return lastIndex - baseIndex;
    }

    /**
     * Appends listings durably, each with an optional attachment. Their twins also prove that they were durable, if
     * damage hits them.
     */
    void append(List<byte[]> listings) throws IOException {
        // A full disk must reject the change before its first write.
        log.allocate(2L * FILLER.length
                + listings.stream().mapToLong(each -> 2L * (each.length + 64)).sum());
        int distance = listings.size() + 1;
        List<byte[]> first = new ArrayList<>();
        List<byte[]> twins = new ArrayList<>();
        for (byte[] listing : listings) {
            int toFiller = listings.size() - first.size();
            first.add(entry(listing, LISTING_BYTES, distance, toFiller));
            twins.add(entry(listing, LISTING_BYTES, -distance, toFiller - distance));
        }
        // Each write has its own records, so that damage to the filler affects no other entry.
        write(null, first, null, SalvageFate.KEEP);
        write(null, List.of(FILLER), null, SalvageFate.KEEP);
        log.sync();
        write(null, twins, null, SalvageFate.KEEP);
        log.sync();
    }

    /** Appends listings, and then removes all earlier entries. */
    void replaceBy(List<byte[]> listings) throws IOException {
        long outdatedIndex = lastIndex;
        append(listings);
        write(new LogBase(outdatedIndex, TERM, false), List.of(), null, SalvageFate.KEEP);
        log.sync();
        baseIndex = outdatedIndex;
    }

    private void write(@Nullable LogBase base, List<byte[]> payloads, @Nullable Promised promised, SalvageFate fate)
            throws IOException {
        List<Entry> entries = new ArrayList<>();
        payloads.forEach(payload -> entries.add(Entry.command(lastIndex + entries.size() + 1, TERM, payload)));
        HardState term = new HardState(TERM, NodeId.NONE);
        if (interruption != null) {
            throw new IOException("Cannot change the list of groups. Restart the host", interruption);
        }
        try {
            log.write(new WriteBatch(++sequence, term, base, WriteBatch.KEEP_ALL, entries, promised, fate));
        } catch (DiskFullException e) {
            interruption = e;
            throw e;
        }
        lastIndex += entries.size();
    }

    @Override
    public void close() throws IOException {
        log.close();
    }
}
