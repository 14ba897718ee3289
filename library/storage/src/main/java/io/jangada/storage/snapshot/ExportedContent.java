package io.jangada.storage.snapshot;

import io.jangada.api.StateSnapshot;
import io.jangada.api.spi.Backup;
import io.jangada.core.model.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/** Reads and verifies the content of an exported snapshot. Needs memory for one piece and the manifest. */
public final class ExportedContent implements Backup {
    private final SnapshotMeta meta;
    private final InputStream in;
    private final SnapshotFingerprint fingerprint = new SnapshotFingerprint();
    /** The checksum of the bytes that were read of the current chunk of a file. */
    private final CRC32C chunk = new CRC32C();
    /** Null if the content is a stream, or before the manifest is read. */
    private @Nullable Manifest manifest;

    private long offset;
    private int completeFiles;
    private boolean ended;

    /** Creates a reader. The stream is at the start of the content. */
    public ExportedContent(SnapshotMeta meta, InputStream in) {
        this.meta = meta;
        this.in = in;
    }

    /** Returns the exception for a damaged export. */
    public static IOException damaged(String why) {
        return new IOException("Cannot read the snapshot: " + why + ". The file is damaged; use another copy");
    }

    @Override
    public @Nullable Piece next(int maxBytes) throws IOException {
        if (ended) {
            return null;
        }
        return meta.inFiles() ? nextOfFile(maxBytes) : nextOfStream(maxBytes);
    }

    private Piece nextOfStream(int maxBytes) throws IOException {
        byte[] bytes = readTo(meta.sizeBytes(), maxBytes);
        fingerprint.update(ByteBuffer.wrap(bytes));
        ended = offset == meta.sizeBytes();
        require(!ended || fingerprint.value() == meta.fingerprint(), "its content");
        return new Piece("", bytes);
    }

    private Piece nextOfFile(int maxBytes) throws IOException {
        List<SnapshotPart> files = manifest().parts();
        SnapshotPart file = files.get(completeFiles);
        long end = manifest().startOf(completeFiles + 1);
        long position = offset - manifest().startOf(completeFiles);
        byte[] bytes = readTo(end, maxBytes);
        verify(file, position, bytes);
        if (offset == end) {
            ended = ++completeFiles == files.size();
        }
        return new Piece(file.name(), bytes);
    }

    /** Verifies each chunk that ends in these bytes, which start at this position of the file. */
    private void verify(SnapshotPart file, long position, byte[] bytes) throws IOException {
        for (int done = 0; done < bytes.length; ) {
            int number = (int) ((position + done) / file.chunkBytes());
            int missing = (int) (file.positionOf(number) + file.lengthOf(number) - position - done);
            int count = Math.min(missing, bytes.length - done);
            chunk.update(bytes, done, count);
            done += count;
            if (count == missing) {
                require((int) chunk.getValue() == file.checksum(number), "its file " + file.name());
                chunk.reset();
            }
        }
    }

    /** Returns the manifest of a snapshot of files. */
    public Manifest manifest() throws IOException {
        if (manifest == null) {
            manifest = readManifest();
        }
        return manifest;
    }

    /** Returns a state that writes these bytes, and then the stream or all files. */
    public StateSnapshot after(byte[] first) {
        return new StateSnapshot() {
            @Override
            public void writeTo(OutputStream out) throws IOException {
                out.write(first);
                for (Piece piece = next(1 << 16); piece != null; piece = next(1 << 16)) {
                    out.write(piece.bytes());
                }
            }

            @Override
            public void close() {}
        };
    }

    private Manifest readManifest() throws IOException {
        byte[] encoded = readTo(meta.manifestBytes(), Manifest.MAX_BYTES);
        require(SnapshotFingerprint.of(encoded) == meta.fingerprint(), "its list of files");
        try {
            return Manifest.decode(encoded, meta.sizeBytes());
        } catch (SnapshotFormatException e) {
            throw new IOException("Cannot read the snapshot: " + e.getMessage(), e);
        }
    }

    private byte[] readTo(long end, int maxBytes) throws IOException {
        int length = (int) Math.min(maxBytes, end - offset);
        byte[] bytes = in.readNBytes(length);
        offset += bytes.length;
        if (bytes.length < length) {
            throw damaged("it ends after " + offset + " of " + meta.sizeBytes() + " bytes");
        }
        return bytes;
    }

    private static void require(boolean intact, String what) throws IOException {
        if (!intact) {
            throw damaged(what + " does not match its checksum");
        }
    }
}
