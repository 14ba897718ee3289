package io.jangada.backup.format;

import com.github.luben.zstd.ZstdInputStreamNoFinalizer;
import io.jangada.api.internal.SafeText;
import io.jangada.backup.store.ArchiveException;
import io.jangada.backup.store.ArrayInput;
import io.jangada.backup.store.ObjectDownloads;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Reads the content of objects. It tells damage from a failure of the store. */
public record ObjectReader(ObjectDownloads downloads, ArchiveKeys keys) {
    private static final int BUFFER_BYTES = 128 << 10;

    /** Reads the data after the header. */
    @FunctionalInterface
    public interface Reading<T> {
        T from(DataInputStream data) throws IOException;
    }

    /** Announces the objects that are read next, in order, so that their downloads overlap. */
    public void expect(List<ArchiveObject> objects) {
        downloads.expect(objects.stream().map(ArchiveObject::path).iterator());
    }

    /**
     * Passes the data of an object to a reader, and then checks the whole object. So the reader's work is valid only if
     * this method returns.
     *
     * @param progress receives the number of bytes read so far
     * @throws DamagedObjectException if the object is damaged, even if the reader has failed because of that
     */
    public <T> T read(ArchiveObject object, LongConsumer progress, Reading<T> reading) throws IOException {
        try (InputStream stored = downloads.open(object.path());
                DataInputStream data = open(object, new Source(object, stored, progress))) {
            T result;
            try {
                requireHeader(object, data);
                result = reading.from(data);
            } catch (IOException | RuntimeException e) {
                if (!(e instanceof ArchiveException)) {
                    data.transferTo(OutputStream.nullOutputStream());
                }
                throw e;
            }
            data.transferTo(OutputStream.nullOutputStream());
            return result;
        }
    }

    private DataInputStream open(ArchiveObject object, InputStream source) throws IOException {
        try {
            InputStream plain = object.keys() == 0 ? source : keys.decrypt(object, source);
            return new DataInputStream(
                    new BufferedInputStream(new Content(object, new ZstdInputStreamNoFinalizer(plain)), BUFFER_BYTES));
        } catch (IOException | RuntimeException e) {
            throw damage(object, e);
        }
    }

    private static void requireHeader(ArchiveObject object, DataInputStream data) throws IOException {
        ByteBuffer start = ByteBuffer.wrap(data.readNBytes(Long.BYTES + Integer.BYTES));
        if (start.limit() < Long.BYTES + Integer.BYTES || start.getLong() != ObjectWriter.MAGIC) {
            throw new DamagedObjectException(object, "is empty, or not from Jangada");
        }
        int version = start.getInt();
        if (version != ObjectWriter.VERSION) {
            data.transferTo(OutputStream.nullOutputStream());
            throw new ArchiveException("the object " + object.path() + " has format version " + version
                    + ", but this release reads only version " + ObjectWriter.VERSION + ". Use the newer release");
        }
        String label = data.readUTF();
        if (!label.equals(object.label())) {
            data.transferTo(OutputStream.nullOutputStream());
            throw new DamagedObjectException(object, "is foreign: it has the content of " + SafeText.escape(label));
        }
    }

    private static ArchiveException damage(ArchiveObject object, Exception failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ArchiveException known) {
                return known;
            }
        }
        return new DamagedObjectException(object, "is incomplete or altered (" + failure.getMessage() + ")");
    }

    /** The stored bytes. It fills each buffer, because the library of age takes a short read for the end. */
    private static final class Source extends ArrayInput {
        private final ArchiveObject object;
        private final InputStream stored;
        private final LongConsumer progress;
        private long position;

        Source(ArchiveObject object, InputStream stored, LongConsumer progress) {
            this.object = object;
            this.stored = stored;
            this.progress = progress;
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            int count;
            try {
                count = stored.readNBytes(target, from, length);
            } catch (NoSuchFileException e) {
                throw new DamagedObjectException(object, "is missing");
            }
            position += count;
            progress.accept(position);
            return count == 0 && length > 0 ? -1 : count;
        }

        @Override
        public int available() {
            return 1;
        }
    }

    /** The decoded bytes. After a failure, each read fails alike. */
    private static final class Content extends ArrayInput {
        private final ArchiveObject object;
        private final InputStream decoded;
        private @Nullable ArchiveException failure;

        Content(ArchiveObject object, InputStream decoded) {
            this.object = object;
            this.decoded = decoded;
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            if (failure != null) {
                throw failure;
            }
            try {
                return decoded.read(target, from, length);
            } catch (IOException | RuntimeException e) {
                failure = damage(object, e);
                throw failure;
            }
        }

        @Override
        public void close() throws IOException {
            decoded.close();
        }
    }
}
