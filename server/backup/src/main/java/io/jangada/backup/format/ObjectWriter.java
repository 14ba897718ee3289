package io.jangada.backup.format;

import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import com.github.luben.zstd.util.Native;
import io.jangada.api.internal.NativeCode;
import io.jangada.backup.store.ArchiveException;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;

/** Writes the content of objects: a header and the data, compressed and perhaps encrypted. */
public final class ObjectWriter {
    static final long MAGIC = 0x4a414e4741415243L; // "JANGAARC"
    static final int VERSION = 1;

    private static final int LEVEL = 1;
    private static final int BUFFER_BYTES = 128 << 10;

    private ObjectWriter() {}

    /** Loads the native library, if possible from a copy in this folder. */
    public static void loadCompression(Path folder) throws ArchiveException {
        try {
            NativeCode.load("Zstandard", copy -> Native.load(copy.toFile()), folder);
        } catch (IOException e) {
            throw new ArchiveException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Writes the header, and returns the stream for the data. Closing it ends the object. */
    public static DataOutputStream begin(
            OutputStream target, ArchiveKeys keys, String timeline, ArchiveObject.Kind kind, ArchivePoint from)
            throws IOException {
        OutputStream encrypted = keys.encrypt(new BufferedOutputStream(target, BUFFER_BYTES));
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(
                new ZstdOutputStreamNoFinalizer(encrypted, LEVEL).setChecksum(true), BUFFER_BYTES));
        out.writeLong(MAGIC);
        out.writeInt(VERSION);
        out.writeUTF(ArchiveObject.label(timeline, kind, from));
        return out;
    }
}
