package io.jangada.testkit.sim.store;

import io.jangada.storage.disk.DiskFile;
import io.jangada.testkit.disk.Sector;
import io.jangada.testkit.disk.SimDisk;
import io.jangada.testkit.sim.SimRandom;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32C;

/** Finds the intact tables on the disk of a shared log ({@code docs/internals/formats/shared-log.md}). */
public final class SharedLogTables {
    static final int BLOCK_BYTES = 4 << 10;
    private static final int SEGMENT_ID_AT = 40;
    private static final int RECORD_MAGIC = 0x4a524543;
    static final int HEADER_BYTES = 144;
    static final int TABLE_FLAG = 8192;
    static final int SEQUENCE_AT = 16;
    static final int FLAGS_AT = 52;
    private static final int DURABLE_AT = 24;
    private static final int PROMISED_FLAG = 64;
    private static final long COMPLETE = 1;

    /** A table with each group that has changed since the record {@code from}, in the blocks between two offsets. */
    record Table(String file, int start, int end, long sequence, long from) {
        boolean contains(Sector sector) {
            return sector.file().equals(file) && sector.offset() >= start && sector.offset() < end;
        }
    }

    private SharedLogTables() {}

    /**
     * Draws tables that continue each other, from the latest one back to a complete one. If they survive, recovery
     * knows all groups. The result is empty if all tables are complete, so that the latest one is enough.
     */
    public static List<Table> continuedByLatest(SimDisk disk, SimRandom chance) throws IOException {
        List<Table> tables = new ArrayList<>();
        for (String file : disk.list()) {
            if (file.endsWith(".log")) {
                addTables(disk, file, tables);
            }
        }
        List<Table> chain = new ArrayList<>();
        long from = tables.stream().mapToLong(Table::from).max().orElse(COMPLETE);
        while (from > COMPLETE) {
            long needed = from;
            List<Table> earlier = tables.stream()
                    .filter(table -> table.from() < needed && table.sequence() + 1 >= needed)
                    .toList();
            if (earlier.isEmpty()) {
                return tables; // Earlier damage has hit a table of each chain, so spare all others.
            }
            chain.add(chance.pick(earlier));
            from = chain.get(chain.size() - 1).from();
        }
        return chain;
    }

    /** Erases the last segment between its first table and its latest one. Returns false if it has no two tables. */
    public static boolean eraseBeforeLatest(SimDisk disk) throws IOException {
        String last = lastSegment(disk);
        List<Table> tables = new ArrayList<>();
        addTables(disk, last, tables);
        if (tables.size() < 2) {
            return false;
        }
        byte[] bytes = disk.contents(last);
        Arrays.fill(bytes, tables.get(0).end(), tables.get(tables.size() - 1).start(), (byte) 0);
        disk.replace(last, bytes);
        return true;
    }

    /**
     * Returns a replica that has unsynced records in a table, although an earlier table has synced them; 0 if there is
     * none. Recovery would take the loss of such records for an interrupted write.
     */
    public static long replicaWithStaleRow(SimDisk disk) {
        SimDisk copy = disk.copy();
        String last = lastSegment(copy);
        List<Table> tables = new ArrayList<>();
        ByteBuffer bytes;
        try {
            addTables(copy, last, tables);
            bytes = ByteBuffer.wrap(copy.contents(last));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        Map<Long, Long> synced = new HashMap<>();
        long previous = 0;
        for (Table table : tables) {
            if (bytes.getLong(table.start() + DURABLE_AT) != previous) {
                synced.clear(); // A restart or damage is between the tables.
            }
            previous = table.sequence();
            ByteBuffer rows = bytes.slice(table.start() + HEADER_BYTES, bytes.getInt(table.start() + 8));
            while (rows.hasRemaining()) {
                boolean promised = (number(rows) & PROMISED_FLAG) != 0;
                long replica = number(rows);
                Long sequence = number(rows);
                boolean unsynced = number(rows) > 0;
                if (sequence.equals(synced.put(replica, sequence)) && unsynced) {
                    return replica;
                }
                for (int left = promised ? 19 : 15; left > 0; left--) {
                    number(rows);
                }
            }
        }
        return 0;
    }

    private static String lastSegment(SimDisk disk) {
        return disk.list().stream()
                .filter(file -> file.endsWith(".log"))
                .max(Comparator.naturalOrder())
                .orElseThrow();
    }

    private static long number(ByteBuffer row) {
        byte next = row.get();
        return next >= 0 ? next : (next & 0x7f) | (number(row) << 7);
    }

    private static void addTables(SimDisk disk, String file, List<Table> tables) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(disk.contents(file));
        for (int at = 2 * BLOCK_BYTES; at + HEADER_BYTES <= bytes.limit(); at += BLOCK_BYTES) {
            if ((bytes.getInt(at + FLAGS_AT) & TABLE_FLAG) != 0 && isIntact(bytes, at)) {
                int end = (at + HEADER_BYTES + bytes.getInt(at + 8) + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES;
                if (isReadable(disk, file, at, end)) {
                    tables.add(new Table(file, at, end, bytes.getLong(at + SEQUENCE_AT), bytes.getLong(at + 32)));
                }
            }
        }
    }

    /** Returns whether an intact record, mark or end starts at this offset of a segment. */
    static boolean isIntact(ByteBuffer bytes, int at) {
        if (at + HEADER_BYTES > bytes.limit() || bytes.getInt(at) != RECORD_MAGIC) {
            return false;
        }
        // One of the two headers of the segment may be damaged.
        if (!hasIntactHeader(bytes, at, bytes.getLong(SEGMENT_ID_AT))
                && !hasIntactHeader(bytes, at, bytes.getLong(BLOCK_BYTES + SEGMENT_ID_AT))) {
            return false;
        }
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.slice(at + HEADER_BYTES, bytes.getInt(at + 8)));
        return (int) checksum.getValue() == bytes.getInt(at + 12);
    }

    private static boolean hasIntactHeader(ByteBuffer bytes, int at, long segmentId) {
        CRC32C checksum = new CRC32C();
        checksum.update(ByteBuffer.allocate(Long.BYTES).putLong(0, segmentId + at));
        checksum.update(bytes.slice(at + Long.BYTES, HEADER_BYTES - Long.BYTES));
        return (int) checksum.getValue() == bytes.getInt(at + 4);
    }

    private static boolean isReadable(SimDisk disk, String file, int start, int end) {
        try (DiskFile opened = disk.open(file)) {
            opened.read(ByteBuffer.allocate(end - start), start);
            return true;
        } catch (IOException e) {
            return false;
        }
    }
}
