package io.jangada.backup.format;

import com.github.luben.zstd.ZstdOutputStreamNoFinalizer;
import com.github.luben.zstd.util.Native;
import io.jangada.api.internal.SafeText;
import io.jangada.backup.store.ArchiveException;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;

/** Writes the content of objects: a header and the data, compressed and perhaps encrypted. */
public final class ObjectWriter {
    static final long MAGIC = 0x4a414e4741415243L; // "JANGAARC"
    static final int VERSION = 1;

    private static final int LEVEL = 1;
    private static final int BUFFER_BYTES = 128 << 10;

    private ObjectWriter() {}

    /** Loads the native library from a copy in this folder, or else in the folder for temporary files. */
    public static void loadCompression(Path folder) throws ArchiveException {
        String problem = "";
        for (Path place : List.of(folder, Path.of(System.getProperty("java.io.tmpdir")))) {
            try {
                Native.load(place.toFile());
                return;
            } catch (LinkageError e) {
                problem = String.valueOf(e.getMessage());
            }
        }
        throw new ArchiveException("cannot load the library of Zstandard: " + SafeText.escape(problem, 300)
                + ". Set JANGADA_JAVA_OPTS=-Djava.io.tmpdir=FOLDER to a folder that this user may write to and that"
                + " is not mounted noexec");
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
