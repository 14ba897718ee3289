package io.jangada.verify.fuzz;

import static io.jangada.verify.fuzz.Samples.LOG_OPTIONS;
import static io.jangada.verify.fuzz.Samples.ONE;
import static io.jangada.verify.fuzz.Samples.OWNER;
import static io.jangada.verify.fuzz.Samples.TWO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.BundleParsers;
import io.jangada.api.GroupId;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.LogPosition;
import io.jangada.core.step.WriteBatch;
import io.jangada.kv.KeyValueStore;
import io.jangada.server.data.BackupInfo;
import io.jangada.storage.CorruptLogException;
import io.jangada.storage.LogInspection;
import io.jangada.storage.PortableSnapshot;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.device.MemoryDisk;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.format.LogSummary;
import io.jangada.storage.format.RecordHeader;
import io.jangada.transport.PeerFrames;
import io.jangada.verify.fuzz.Pieces.Piece;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Frames and files whose checksums are valid, but whose content no node writes. Each one gets a clear error. */
final class FileFindingsTest {
    @ParameterizedTest
    @CsvSource({
        "MEMBERSHIP,''",
        "MEMBERSHIP,010001",
        "RESTORE,''",
        "RESTORE,01",
        "RESTORE,010261",
        "RESTORE,0200",
        "RESTORE,03"
    })
    void aFrameWithAnUnreadableEntryIsRejected(EntryType type, String payload) {
        List<Entry> entries = List.of(new Entry(1, 1, type, HexFormat.of().parseHex(payload)));
        LogPosition start = new LogPosition(0, 0);
        for (Message message : List.of(
                new AppendRequest(ONE, TWO, 1, 0, 0, entries, 0),
                new RepairResponse(ONE, TWO, 1, start, start, entries))) {
            byte[] frame = PeerFrames.encode(GroupId.FIRST, message);
            assertThatThrownBy(() -> PeerFrames.decode(ONE, TWO, frame))
                    .isInstanceOf(IOException.class)
                    .hasMessageContaining("malformed entry");
        }
    }

    @Test
    void aLogDoesNotReturnAnUnreadablePieceOfARestore() throws IOException {
        Entry entry = new Entry(1, 1, EntryType.RESTORE, new byte[] {1, 9});
        Disk disk = LogTarget.written(new MemoryDisk(), new WriteBatch(1, null, WriteBatch.KEEP_ALL, List.of(entry)));
        try (SegmentedLog log = SegmentedLog.open(disk, OWNER, LOG_OPTIONS)) {
            assertThatThrownBy(() -> log.read(1, 1, 100))
                    .isInstanceOf(CorruptLogException.class)
                    .hasMessageContaining("restore");
        }
    }

    /** The values are those of the body: term and vote, a base, or acknowledged positions. */
    @ParameterizedTest
    @CsvSource({"1,-1 0", "8,0 5", "64,9 2 0 0", "64,0 0 -9 2", "96,9 2 0 0"})
    void aRecordWithImpossibleValuesIsReportedAsDamage(int flags, String values) throws IOException {
        List<Piece> pieces =
                LogTarget.piecesOf(LogTarget.written(new MemoryDisk())).subList(0, 1);
        long[] numbers = Stream.of(values.split(" ")).mapToLong(Long::parseLong).toArray();
        ByteBuffer record = ByteBuffer.allocate(RecordHeader.BYTES + Long.BYTES * numbers.length);
        new RecordHeader(0, 0, 1, 0, 0, 0, 0, flags, LogSummary.EMPTY).encode(record, 0, 0);
        record.position(RecordHeader.BYTES).asLongBuffer().put(numbers);
        Disk disk = LogTarget.folderOf(List.of(pieces.get(0), Pieces.piece(0, record.array())));

        try (LogInspection inspection = LogInspection.open(disk)) {
            assertThat(inspection.segments()).hasSize(1);
            assertThat(inspection.verdict().refusal()).contains("is damaged at offset 8192");
        }
        assertThatThrownBy(() -> SegmentedLog.open(disk, OWNER, LOG_OPTIONS)).isInstanceOf(CorruptLogException.class);
    }

    /** The offsets are those of the index, the length of the manifest, and the version of the membership. */
    @ParameterizedTest
    @ValueSource(ints = {16, 56, 64})
    void anExportWithAnImpossibleHeaderIsRejected(int offset) throws IOException {
        byte[] header = snapshot(2).get(0).bytes();
        header[offset] = -1;
        assertThatThrownBy(() -> PortableSnapshot.open(new ByteArrayInputStream(Pieces.withChecksum(header))))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("use another copy");
    }

    @Test
    void aTruncatedManifestIsRejected() throws Exception {
        List<Piece> export = snapshot(5);
        export.get(0).content().putInt(56, 20);
        export.set(1, Pieces.piece(0, Arrays.copyOf(export.get(1).bytes(), 20)));
        assertThat(new SnapshotTarget().accepts(Pieces.join(export))).isFalse();
    }

    @Test
    void aSnapshotThatIsLargerThanItsFilesIsDamaged() throws Exception {
        List<Piece> stored = snapshot(3);
        stored.get(0).content().putLong(64, 1_000);
        assertThat(new SnapshotTarget().accepts(Pieces.join(stored))).isFalse();
    }

    /** For some of these folder ids, the checksum of the header is also a valid length of a manifest. */
    @Test
    void aSnapshotHeaderWithAMembershipOfNegativeLengthIsDamaged() throws Exception {
        List<Piece> stored = snapshot(3);
        ByteBuffer header =
                ByteBuffer.wrap(Arrays.copyOf(stored.get(0).bytes(), 92)).putInt(84, -4);
        SnapshotTarget target = new SnapshotTarget();
        for (int number = 0; number < 500; number++) {
            stored.set(0, Pieces.piece(0, header.putLong(32, number).array()));
            assertThat(target.accepts(Pieces.join(stored))).isFalse();
        }
    }

    /** Returns a start input: stored, unfinished and exported, first of a stream and then of files. */
    private static List<Piece> snapshot(int number) throws IOException {
        return Pieces.split(new SnapshotTarget().startInputs().get(number));
    }

    /** The records are a version, replaced versions, an event, leases, an alarm, settings, a user, a role, a token. */
    @ParameterizedTest
    @CsvSource({
        "106b,1",
        "20,32",
        "206b6b6b000000000000000200000000,32",
        "30000000000000000200000000,0",
        "30000000000000000180000000,2",
        "3000,1",
        "400000000000000005,8",
        "4000,16",
        "4100,0",
        "4201,0",
        "43,1",
        "4461,1",
        "4561,0",
        "4761,0"
    })
    void aBackupWithAnUnreadableRecordIsRejected(String key, int valueBytes) throws IOException {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        state.write(emptyState(), 0, BackupTarget.STATE_HEADER_BYTES);
        state.write(new byte[] {0, (byte) (key.length() / 2)});
        state.write(HexFormat.of().parseHex(key));
        state.write(valueBytes);
        state.write(new byte[valueBytes]);
        state.write(ByteBuffer.allocate(10).putLong(2, 1).array());
        assertRejected(state.toByteArray(), "record 0 is invalid");
    }

    @ParameterizedTest
    @CsvSource({"0,-1", "1,2", "1,-2"})
    void aBackupWithImpossibleRevisionsIsRejected(long revision, long compactRevision) throws IOException {
        ByteBuffer state = ByteBuffer.wrap(emptyState()).putLong(24, revision).putLong(32, compactRevision);
        assertRejected(state.array(), "revision " + revision);
    }

    private static byte[] emptyState() throws IOException {
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            return BackupTarget.stateOf(store);
        }
    }

    private static void assertRejected(byte[] state, String reason) throws IOException {
        byte[] backup = BackupTarget.backupOf(state);
        assertThatThrownBy(() -> BackupInfo.read(new ByteArrayInputStream(backup), "b"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining(reason);
    }

    @Test
    void aMembersFileWithAnInvalidMembershipCountsAsDamaged() throws IOException {
        Disk disk = new MemoryDisk();
        BundleParsers.writeMembers(disk, Samples.MEMBERSHIP);
        byte[] file = Samples.read(disk, BundleParsers.MEMBERS_FILE);
        Samples.write(disk, BundleParsers.MEMBERS_FILE, Pieces.withChecksum(Arrays.copyOf(file, file.length - 1)));
        assertThat(BundleParsers.readMembers(disk)).isNull();
    }
}
