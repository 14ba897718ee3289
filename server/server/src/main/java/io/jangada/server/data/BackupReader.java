package io.jangada.server.data;

import io.jangada.api.internal.ChunkStream;
import io.jangada.storage.Fingerprint;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads a backup; as a stream, it returns the content. Each chunk is checked before any of its bytes is returned. The
 * stream ends normally only if the whole file is valid. Keeps one chunk in memory. Not thread-safe.
 */
final class BackupReader extends ChunkStream {
    private final InputStream source;
    private final String file;
    private final MessageDigest digest = BackupEnd.digest();
    private final Fingerprint fingerprint = new Fingerprint();
    private final byte[] chunk = new byte[BackupHeader.CHUNK_BYTES];
    private final BackupHeader header;
    private final int headerChecksum;
    private long contentBytes;
    private long position;
    private boolean ended;

    /**
     * Reads the header.
     *
     * @param file the name of the file for error messages
     */
    BackupReader(InputStream source, String file) throws IOException {
        this.source = source;
        this.file = file;
        byte[] start = take(BackupHeader.START_BYTES);
        int length = BackupHeader.length(start, file);
        byte[] rest = take(length - start.length);
        byte[] whole = Arrays.copyOf(start, length);
        System.arraycopy(rest, 0, whole, start.length, rest.length);
        this.header = BackupHeader.decode(whole, file);
        this.headerChecksum = header.checksum();
    }

    BackupHeader header() {
        return header;
    }

    /** Returns the number of content bytes read so far. */
    long contentBytes() {
        return contentBytes;
    }

    /** Returns the number of file bytes read so far. */
    long position() {
        return position;
    }

    long fingerprint() {
        return fingerprint.value();
    }

    @Override
    protected @Nullable ByteBuffer next() throws IOException {
        if (ended) {
            return null;
        }
        long begin = position;
        int length = ByteBuffer.wrap(take(4)).getInt();
        if (length == 0) {
            end();
            return null;
        }
        if (length < 0 || length > chunk.length) {
            throw damaged(begin, "a chunk has an impossible length, " + length);
        }
        int checksum = ByteBuffer.wrap(take(4)).getInt();
        fill(chunk, length);
        if (checksum != BackupHeader.checksum(headerChecksum, contentBytes, chunk, length)) {
            throw damaged(begin, "the checksum of the chunk is wrong");
        }
        fingerprint.update(ByteBuffer.wrap(chunk, 0, length));
        contentBytes += length;
        return ByteBuffer.wrap(chunk, 0, length);
    }

    private void end() throws IOException {
        long begin = position;
        byte[] expected = BackupEnd.encode(contentBytes, fingerprint.value(), headerChecksum);
        if (!Arrays.equals(take(BackupEnd.BYTES), expected)) {
            throw damaged(begin, "the length or the fingerprint of the content is wrong");
        }
        begin = position;
        int zeros = BackupEnd.padding(position);
        if (!Arrays.equals(take(zeros), new byte[zeros])) {
            throw damaged(begin, "the padding contains bytes other than zero");
        }
        byte[] computed = digest.digest();
        begin = position;
        if (!Arrays.equals(take(BackupEnd.DIGEST_BYTES), computed)) {
            throw damaged(begin, "the SHA-256 digest of the file is wrong");
        }
        if (source.read() >= 0) {
            throw damaged(position, "more data follows its end");
        }
        ended = true;
    }

    private byte[] take(int length) throws IOException {
        byte[] bytes = new byte[length];
        fill(bytes, length);
        return bytes;
    }

    private void fill(byte[] target, int length) throws IOException {
        int count = source.readNBytes(target, 0, length);
        if (count < length) {
            throw damaged(position + count, "it is incomplete and ends here");
        }
        digest.update(target, 0, length);
        position += length;
    }

    private BackupFormatException damaged(long offset, String found) {
        return BackupFormatException.damaged(file, offset, found);
    }
}
