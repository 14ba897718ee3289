package io.jangada.testkit.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.Entry;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Promised;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.SegmentedLog;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/**
 * Tests the loss of a truncation together with the entries before and after it. The end mark of the latest write shows
 * whether later entries had been durable.
 */
class LostTruncationTest {
    private static final int RECORDS_FROM = 8 << 10;
    private static final int RECORDS_TO = 12 << 10;

    private final SimDisk disk = new SimDisk("sim");

    @Test
    void entriesAfterADurableTruncationAreCertainlyMissing() throws IOException {
        try (SegmentedLog log = ScriptRun.open(disk)) {
            write(log, WriteBatch.KEEP_ALL, 1, entries(1, 10, 1));
            write(log, 5, 2, entries(6, 7, 2));
            write(log, WriteBatch.KEEP_ALL, 3, entries(8, 8, 2));
        }
        LogState found = withoutRecords();
        assertThat(new LogPosition(7, 2).isAfter(found.promised().certain()))
                .as("missing " + found.promised())
                .isFalse();
        assertThat(found.promised().possible()).isEqualTo(new LogPosition(8, 2));
    }

    @Test
    void entriesThatALostTruncationInTheLatestWriteHasKeptAreCertainlyMissing() throws IOException {
        try (SegmentedLog log = ScriptRun.open(disk)) {
            write(log, WriteBatch.KEEP_ALL, 1, entries(1, 10, 1));
            write(log, 5, 2, entries(6, 7, 2));
        }
        LogState found = withoutRecords();
        assertThat(found.promised().certain()).isEqualTo(new LogPosition(7, 2));
        assertThat(found.promised().possible()).isEqualTo(new LogPosition(7, 2));
    }

    /** A reset log lacks none of the entries before the reset, but all acknowledged entries after it. */
    @Test
    void entriesAfterADurableResetAreCertainlyMissing() throws IOException {
        try (SegmentedLog log = ScriptRun.open(disk)) {
            log.write(new WriteBatch(1, null, new LogBase(91, 8, true), WriteBatch.KEEP_ALL, List.of()));
            log.sync();
            write(log, WriteBatch.KEEP_ALL, 2, entries(92, 95, 8));
            write(log, WriteBatch.KEEP_ALL, 3, entries(96, 96, 8));
        }
        LogState found = withoutRecords();
        assertThat(new LogPosition(95, 8).isAfter(found.promised().certain()))
                .as("missing " + found.promised())
                .isFalse();
        assertThat(found.promised().possible()).isEqualTo(new LogPosition(96, 8));
    }

    /** Only the lost record shows the term of the entry at which the latest write has truncated the log. */
    @Test
    void durableEntriesBeforeATruncationInTheLatestWriteAreCertainlyMissing() throws IOException {
        try (SegmentedLog log = ScriptRun.open(disk)) {
            write(log, WriteBatch.KEEP_ALL, 1, entries(1, 5, 1));
            write(log, WriteBatch.KEEP_ALL, 2, List.of(Entry.command(6, 1, new byte[2_000])));
            write(log, WriteBatch.KEEP_ALL, 3, entries(7, 7, 1));
            write(log, WriteBatch.KEEP_ALL, 4, entries(8, 10, 2));
            write(log, 7, 5, entries(8, 9, 3));
        }
        // The payload of entry 6 consists of zeros, so the first damaged record is that of entry 7.
        for (Sector sector : disk.sectors("0000000000000001.log")) {
            if (sector.offset() >= RECORDS_FROM + 1_024 && sector.offset() < RECORDS_FROM + 3_072) {
                disk.decay().zero(sector);
            }
        }
        try (SegmentedLog log = ScriptRun.open(disk)) {
            LogState found = log.recovered();
            assertThat(found.lastIndex()).isEqualTo(6);
            assertThat(new LogPosition(7, 1).isAfter(found.promised().certain()))
                    .as("missing " + found.promised() + " " + found.salvage())
                    .isFalse();
        }
    }

    /** A node without its snapshot resets its log. Only the body of that record and the mark have the previous end. */
    @Test
    void aTornResetToAnEarlierBaseKeepsThePreviousEndCertain() throws IOException {
        String segment = "0000000000000001.log";
        LogPosition end = new LogPosition(10, 1);
        byte[] before;
        try (SegmentedLog log = ScriptRun.open(disk)) {
            write(log, WriteBatch.KEEP_ALL, 1, entries(1, 10, 1));
            log.write(new WriteBatch(2, null, new LogBase(8, 1, false), WriteBatch.KEEP_ALL, List.of()));
            log.sync();
            before = disk.contents(segment);
            log.write(new WriteBatch(
                    3,
                    null,
                    new LogBase(0, 0, true),
                    WriteBatch.KEEP_ALL,
                    List.of(Entry.command(1, 1, "x".repeat(2_000).getBytes(UTF_8))),
                    new Promised(end, end),
                    WriteBatch.SalvageFate.DROP));
            log.sync();
        }
        byte[] after = disk.contents(segment);
        for (int written = RECORDS_FROM; written <= RECORDS_TO; written += SimDisk.SECTOR_BYTES) {
            byte[] torn = before.clone();
            System.arraycopy(after, 0, torn, 0, written);
            SimDisk crashed = disk.copy();
            crashed.replace(segment, torn);
            for (int start = 1; start <= 2; start++) {
                try (SegmentedLog log = ScriptRun.open(crashed)) {
                    LogState found = log.recovered();
                    assertThat(Math.max(
                                    found.lastIndex(),
                                    found.promised().certain().index()))
                            .as("start " + start + " with the sectors before " + written + ": " + found)
                            .isEqualTo(10);
                }
            }
        }
    }

    /** The reset and the entries that reach the previous end are one record, so no record names that end. */
    @Test
    void aLostResetToAnEarlierBaseKeepsThePreviousEndCertain() throws IOException {
        LogPosition end = new LogPosition(10, 1);
        try (SegmentedLog log = ScriptRun.open(disk)) {
            write(log, WriteBatch.KEEP_ALL, 1, entries(1, 10, 1));
            log.write(new WriteBatch(2, null, new LogBase(8, 1, false), WriteBatch.KEEP_ALL, List.of()));
            log.sync();
            log.write(new WriteBatch(
                    3,
                    null,
                    new LogBase(0, 0, true),
                    WriteBatch.KEEP_ALL,
                    entries(1, 10, 1),
                    new Promised(end, end),
                    WriteBatch.SalvageFate.DROP));
            log.sync();
        }
        for (Sector sector : disk.sectors("0000000000000001.log")) {
            if (sector.offset() == RECORDS_FROM + 1_024) {
                disk.decay().zero(sector);
            }
        }
        try (SegmentedLog log = ScriptRun.open(disk)) {
            assertThat(log.recovered().promised().certain()).isEqualTo(end);
        }
    }

    private static void write(SegmentedLog log, long truncateAfter, long sequence, List<Entry> entries)
            throws IOException {
        log.write(new WriteBatch(sequence, null, truncateAfter, entries));
        log.sync();
    }

    private static List<Entry> entries(long from, long to, long term) {
        return LongStream.rangeClosed(from, to)
                .mapToObj(index -> Entry.command(index, term, new byte[10]))
                .toList();
    }

    /** Recovers the log after the block with all of its records is lost. */
    private LogState withoutRecords() throws IOException {
        for (Sector sector : disk.sectors("0000000000000001.log")) {
            if (sector.offset() >= RECORDS_FROM && sector.offset() < RECORDS_TO) {
                disk.decay().zero(sector);
            }
        }
        try (SegmentedLog log = ScriptRun.open(disk)) {
            LogState found = log.recovered();
            assertThat(found.lastIndex()).isEqualTo(found.firstIndex() - 1);
            return found;
        }
    }
}
