package io.jangada.storage.format;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.ClusterId;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import io.jangada.core.model.TermStart;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.StorageRefusedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bytes of docs/internals/formats/log.md. All later releases must be able to read a log with these bytes. */
class LogFormatTest {
    private static final LogIdentity OWNER = new LogIdentity(new ClusterId(0x0102030405060708L), NodeId.of(0x1a));
    private static final LogOptions OPTIONS =
            LogOptions.DEFAULT.withSegmentBytes(16 << 10).deterministic(0x77);

    private static final String FIRST = "0000000000000001.log";
    private static final String IDENTITY =
            "4a414e4741444130" + "00000003" + "0102030405060708" + "000000000000001a" + "0000000000000077" + "7b7a67ea";
    private static final String SEGMENT = "4a414e47414c4f47"
            + "00000003"
            + "00000100"
            + "0102030405060708"
            + "000000000000001a"
            + "0000000000000001"
            + "2c366caac191845f"
            + "0000000000004000"
            + "0000000000000001"
            + "0000000000000000"
            + "0000000000000000"
            + "0000000000000000"
            + "0000000000000000"
            + "0000000000000000"
            + "0000000000000000"
            + "0000000000000000"
            + "0000000000000000"
            + "0000000000000000"
            + "0000000000000000"
            + "0000000000000000"
            + "0000000000000000"
            + "0000000000000000"
            + "0000000000000000"
            + "0000000000000000"
            + "00000000"
            + "0000000000000000000000000000000000000000000000000000000000000000"
            + "0000000000000000000000000000000000000000000000000000000000000000"
            + "5e7548fa";
    private static final String RECORDS = "4a524543"
            + "47a0f78d"
            + "00000025"
            + "3539ab45"
            + "0000000000000001"
            + "0000000000002000"
            + "0000000000000001"
            + "0000000000000003"
            + "00000001"
            + "00000001"
            + "0000000000000001"
            + "0000000000000003"
            + "0000000000000001"
            + "ec4c5bee627011b3"
            + "0000000000000003"
            + "000000000000001a"
            + "0000000000000000"
            + "0000000000000000"
            + "0000000000000000"
            + "0000000000000000"
            + "0000000000000000"
            + "0000000000000003000000000000001a"
            + "000000000000000000000000030000000000000001"
            + "000000"
            + "4a524543"
            + "6aa1c238"
            + "0000004a"
            + "ebc346f0"
            + "0000000000000002"
            + "00000000000020b8"
            + "0000000000000002"
            + "0000000000000003"
            + "00000002"
            + "00000402"
            + "0000000000000003"
            + "0000000000000003"
            + "0000000000000001"
            + "ec4c5bee627011b3"
            + "0000000000000003"
            + "000000000000001a"
            + "0000000000000000"
            + "0000000000000000"
            + "0000000000000002"
            + "0000000000000001"
            + "0000000000000000"
            + "0000000000000001"
            + "000000050100000000000000030000000000000002"
            + "68656c6c6f"
            + "000000130200000000000000030000000000000003"
            + "010001000000000000001a0000000000000000"
            + "000000000000"
            + "4a524543"
            + "6451e2fa"
            + "00000010"
            + "bcb1b37f"
            + "0000000000000003"
            + "0000000000002198"
            + "0000000000000000"
            + "0000000000000000"
            + "00000000"
            + "00000008"
            + "0000000000000003"
            + "0000000000000003"
            + "0000000000000003"
            + "bca402f674ddd08d"
            + "0000000000000003"
            + "000000000000001a"
            + "0000000000000002"
            + "0000000000000003"
            + "0000000000000002"
            + "0000000000000001"
            + "0000000000000000"
            + "00000000000000020000000000000003"
            + "4a524543"
            + "46f9f84a"
            + "00000049"
            + "d4503d38"
            + "0000000000000004"
            + "0000000000002238"
            + "000000000000000a"
            + "0000000000000004"
            + "00000001"
            + "00000558"
            + "000000000000000a"
            + "0000000000000004"
            + "000000000000000a"
            + "7894da776213c208"
            + "0000000000000003"
            + "000000000000001a"
            + "0000000000000009"
            + "0000000000000004"
            + "0000000000000004"
            + "0000000000000009"
            + "0000000000000002"
            + "00000000000000090000000000000004"
            + "0000000000000014000000000000000400000000000000150000000000000004"
            + "00000004010000000000000004000000000000000a"
            + "72616674"
            + "00000000000000";
    private static final String MARK = "4a524543"
            + "40ad9ece"
            + "00000020"
            + "38c95bda"
            + "0000000000000004"
            + "0000000000002238"
            + "0000000000002318"
            + "0000000000000000"
            + "00000000"
            + "00000460"
            + "000000000000000a"
            + "0000000000000004"
            + "000000000000000a"
            + "7894da776213c208"
            + "0000000000000003"
            + "000000000000001a"
            + "0000000000000009"
            + "0000000000000004"
            + "0000000000000004"
            + "0000000000000009"
            + "0000000000000002"
            + "0000000000000014000000000000000400000000000000150000000000000004";

    private static final Membership MEMBERSHIP = Membership.ofVoters(NodeId.of(0x1a));
    private static final Entry HELLO = command(2, 3, "hello");

    private final Path folder;

    LogFormatTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void writesTheBytesOfVersion3() throws IOException {
        writeLog();
        byte[] segment = Files.readAllBytes(folder.resolve(FIRST));
        assertThat(segment).hasSize(16 << 10);
        assertThat(hex(Files.readAllBytes(folder.resolve("IDENTITY"))))
                .isEqualTo(IDENTITY + "00".repeat(4056) + IDENTITY);
        assertThat(at(segment, 0, 256)).isEqualTo(SEGMENT);
        assertThat(at(segment, 4096, 256)).isEqualTo(SEGMENT);
        assertThat(at(segment, 8192, RECORDS.length() / 2)).isEqualTo(RECORDS);
        assertThat(at(segment, 12288, MARK.length() / 2)).isEqualTo(MARK);
        Arrays.fill(segment, 0, 256, (byte) 0);
        Arrays.fill(segment, 4096, 4096 + 256, (byte) 0);
        Arrays.fill(segment, 8192, 8192 + RECORDS.length() / 2, (byte) 0);
        Arrays.fill(segment, 12288, 12288 + MARK.length() / 2, (byte) 0);
        assertThat(segment).containsOnly(0);
    }

    private void writeLog() throws IOException {
        try (SegmentedLog log = open()) {
            log.write(new WriteBatch(
                    1, new HardState(3, NodeId.of(0x1a)), WriteBatch.KEEP_ALL, List.of(Entry.noOp(1, 3))));
            log.sync();
            log.write(new WriteBatch(2, null, 1, List.of(HELLO, Entry.membership(3, 3, MEMBERSHIP))));
            log.sync();
            log.write(new WriteBatch(3, null, new LogBase(2, 3, false), WriteBatch.KEEP_ALL, List.of()));
            log.sync();
            Promised promised = new Promised(new LogPosition(20, 4), new LogPosition(21, 4));
            log.write(new WriteBatch(
                    4,
                    null,
                    new LogBase(9, 4, true),
                    WriteBatch.KEEP_ALL,
                    List.of(command(10, 4, "raft")),
                    promised,
                    WriteBatch.SalvageFate.DROP));
            log.sync();
        }
    }

    @Test
    void readsTheBytesOfVersion3() throws IOException {
        byte[] segment = new byte[16 << 10];
        put(segment, 0, SEGMENT);
        put(segment, 4096, SEGMENT);
        put(segment, 8192, RECORDS);
        put(segment, 12288, MARK);
        Files.write(folder.resolve("IDENTITY"), HexFormat.of().parseHex(IDENTITY + "00".repeat(4056) + IDENTITY));
        Files.write(folder.resolve(FIRST), segment);
        try (SegmentedLog log = open()) {
            requireEnd(log, new Promised(new LogPosition(20, 4), new LogPosition(21, 4)));
        }
        assertThat(Files.readAllBytes(folder.resolve(FIRST)))
                .as("nothing to repair")
                .isEqualTo(segment);
    }

    private static void requireEnd(SegmentedLog log, Promised promised) throws IOException {
        assertThat(log.recovered())
                .isEqualTo(new LogState(
                        new HardState(3, NodeId.of(0x1a)),
                        10,
                        10,
                        4,
                        List.of(new TermStart(10, 4)),
                        List.of(),
                        promised,
                        List.of()));
        assertThat(log.read(10, 10, 1_000)).containsExactly(command(10, 4, "raft"));
        assertThat(log.read(2, 10, 1_000)).isEmpty();
        assertThat(log.incarnation()).isEqualTo(0x77);
    }

    /** A header with a valid checksum and an impossible length must not cause a large allocation. */
    @Test
    void refusesALengthThatDoesNotFit() throws IOException {
        try (SegmentedLog log = open()) {
            log.write(new WriteBatch(1, null, WriteBatch.KEEP_ALL, List.of(Entry.noOp(1, 3))));
            log.sync();
        }
        Path file = folder.resolve(FIRST);
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(file));
        long id = new FolderIdentity(new FolderOwner(OWNER.cluster(), OWNER.node()), 0x77).segmentId(1);
        LogSummary after =
                new LogSummary(2, 3, 1, LogSummary.mix(1, 3), HardState.INITIAL, 0, 0, TruncationSummary.NONE);
        new RecordHeader(Integer.MAX_VALUE - 64, 0, 2, 8360, 2, 3, 1, 0, after).encode(bytes, 8360, id + 8360);
        Files.write(file, bytes.array());
        try (SegmentedLog log = open()) {
            assertThat(log.recovered().lastIndex()).isEqualTo(1);
            assertThat(log.recovered().promised().isNothing()).isTrue();
        }
    }

    @Test
    void aNewerVersionIsRefused() throws IOException {
        writeVersion(4);
        assertThatThrownBy(this::open)
                .isInstanceOf(StorageRefusedException.class)
                .hasMessageContaining("log format version 4")
                .hasMessageContaining("newer release");
    }

    /** No release wrote versions 1 and 2. */
    @Test
    void anOlderVersionIsRefused() throws IOException {
        for (int version = 1; version <= 2; version++) {
            writeVersion(version);
            assertThatThrownBy(this::open)
                    .isInstanceOf(StorageRefusedException.class)
                    .hasMessageContaining("log format version " + version)
                    .hasMessageContaining("No release supports it");
        }
    }

    private void writeVersion(int version) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex(IDENTITY));
        bytes.putInt(8, version);
        bytes.putInt(36, Checksum.of(bytes, 0, 36));
        Files.write(folder.resolve("IDENTITY"), bytes.array());
    }

    @Test
    void aRecordOfAnotherSegmentOrOffsetIsNone() {
        ByteBuffer bytes = ByteBuffer.allocate(152);
        RecordHeader header = new RecordHeader(0, 0, 1, 8192, 0, 0, 0, 0, LogSummary.EMPTY);
        header.encode(bytes, 0, 1_000 + 8192);
        assertThat(RecordHeader.decode(bytes, 0, 1_000 + 8192)).isEqualTo(header);
        assertThat(RecordHeader.decode(bytes, 0, 1_001 + 8192)).isNull();
        assertThat(RecordHeader.decode(bytes, 0, 1_000 + 8200)).isNull();
        assertThat(RecordHeader.decode(bytes, 0, 1_000 + 8192))
                .as("decoding leaves the bytes")
                .isEqualTo(header);
    }

    private SegmentedLog open() throws IOException {
        return SegmentedLog.open(folder, OWNER, OPTIONS);
    }

    private static void put(byte[] target, int at, String bytes) {
        System.arraycopy(HexFormat.of().parseHex(bytes), 0, target, at, bytes.length() / 2);
    }

    private static String at(byte[] bytes, int from, int length) {
        return hex(Arrays.copyOfRange(bytes, from, from + length));
    }

    private static Entry command(long index, long term, String payload) {
        return Entry.command(index, term, payload.getBytes(StandardCharsets.US_ASCII));
    }

    private static String hex(byte[] bytes) {
        return HexFormat.of().formatHex(bytes);
    }
}
