package io.jangada.kv.engine;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * A file in which RocksDB keeps large values. Its Java API can neither list nor check them, so this class reads their
 * format: a header, records and a footer.
 *
 * @param garbageBytes the size of the records whose keys were deleted or replaced
 */
record BlobFile(Path path, long totalBytes, long garbageBytes) {
    static final String SUFFIX = ".blob";

    private static final Pattern LISTED =
            Pattern.compile("blob_file_number: (\\d+) .*?total_blob_bytes: (\\d+) .*?garbage_blob_bytes: (\\d+)");

    /** The header has no checksum, but is constant: magic number, version 1, column family 0, LZ4, and no expiry. */
    private static final byte[] HEADER =
            HexFormat.of().parseHex("378f2400" + "01000000" + "00000000" + "0004" + "00".repeat(16));

    private static final int HEADER_BYTES = 30;
    private static final int FOOTER_BYTES = 32;
    /** A record begins with the lengths of key and value, an expiry, and the checksums of these and of its data. */
    private static final int RECORD_HEADER_BYTES = 32;

    private static final int CHECKED_HEADER_BYTES = 24;
    private static final int BUFFER_BYTES = 256 << 10;

    /** Returns the files that a database uses. */
    static List<BlobFile> in(RocksDB db, Path folder) throws RocksDBException {
        return LISTED.matcher(db.getProperty("rocksdb.sstables"))
                .results()
                .map(file -> new BlobFile(
                        folder.resolve("0".repeat(Math.max(0, 6 - file.group(1).length())) + file.group(1) + SUFFIX),
                        Long.parseLong(file.group(2)),
                        Long.parseLong(file.group(3))))
                .toList();
    }

    /**
     * Reads a file, compares its checksums, and passes on the key of each record in order.
     *
     * @throws DamagedStoreException if the file is damaged
     */
    static void read(Path file, Consumer<byte[]> keys) throws IOException {
        try (InputStream in = new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES)) {
            long left = Files.size(file) - HEADER_BYTES - FOOTER_BYTES;
            require(file, left >= 0 && Arrays.equals(in.readNBytes(HEADER_BYTES), HEADER));
            ByteBuffer data = ByteBuffer.allocate(0);
            while (left > 0) {
                ByteBuffer header = take(in, RECORD_HEADER_BYTES);
                require(file, header.getInt(CHECKED_HEADER_BYTES) == checksum(header, CHECKED_HEADER_BYTES));
                long bytes = header.getLong(0) + header.getLong(Long.BYTES);
                left -= RECORD_HEADER_BYTES + bytes;
                require(file, left >= 0);
                data = bytes > data.capacity() ? ByteBuffer.allocate(Math.toIntExact(bytes)) : data;
                int length = in.readNBytes(data.array(), 0, (int) bytes);
                require(file, header.getInt(CHECKED_HEADER_BYTES + Integer.BYTES) == checksum(data, length));
                keys.accept(Arrays.copyOf(data.array(), (int) header.getLong(0)));
            }
            ByteBuffer footer = take(in, FOOTER_BYTES);
            int checked = FOOTER_BYTES - Integer.BYTES;
            require(file, footer.getInt(checked) == checksum(footer, checked));
        }
    }

    /** Missing bytes are zeros, which no checksum accepts. */
    private static ByteBuffer take(InputStream in, int bytes) throws IOException {
        byte[] content = new byte[bytes];
        in.readNBytes(content, 0, bytes);
        return ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Returns CRC-32C with the mask that RocksDB applies. */
    private static int checksum(ByteBuffer data, int bytes) {
        CRC32C crc = new CRC32C();
        crc.update(data.array(), data.arrayOffset(), bytes);
        return Integer.rotateRight((int) crc.getValue(), 15) + 0xA282_EAD8;
    }

    private static void require(Path file, boolean intact) throws DamagedStoreException {
        if (!intact) {
            throw new DamagedStoreException("checksum mismatch in " + file.getFileName(), null);
        }
    }
}
