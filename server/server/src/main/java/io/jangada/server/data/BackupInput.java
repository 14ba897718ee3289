package io.jangada.server.data;

import io.jangada.api.internal.PrivateFiles;
import io.jangada.server.etcdfile.EtcdImport;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PushbackInputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * A backup that is read once from its start: a pipe, or a file that is compressed with gzip. The format of Jangada
 * needs no disk space for that. The format of etcd needs random access, so it is copied to a temporary file.
 */
final class BackupInput {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final byte[] GZIP_START = {0x1f, (byte) 0x8b};

    private final InputStream source;
    private final String name;

    /** @param name the name of the source in messages */
    BackupInput(InputStream source, String name) {
        this.source = source;
        this.name = name;
    }

    /** Reads the content of a backup from a stream or a file. */
    @FunctionalInterface
    interface Reading<T> {
        BackupInfo from(T content) throws IOException;
    }

    static boolean isCompressed(FileChannel file) throws IOException {
        ByteBuffer start = ByteBuffer.allocate(GZIP_START.length);
        return file.read(start, 0) > 0 && Arrays.equals(start.array(), GZIP_START);
    }

    /** Passes the uncompressed content to the reader of its format. */
    BackupInfo read(Path scratch, Reading<InputStream> ofJangada, Reading<FileChannel> ofEtcd) throws IOException {
        PushbackInputStream raw = new PushbackInputStream(source, GZIP_START.length) {
            // At 0, GZIPInputStream would ignore further members of the file that a slow pipe has yet to deliver.
            @Override
            public int available() {
                return 1;
            }
        };
        byte[] first = raw.readNBytes(GZIP_START.length);
        if (first.length == 0) {
            throw new IOException(name + " is empty. Check the command that writes to it");
        }
        raw.unread(first);
        try (InputStream in =
                new BufferedInputStream(Arrays.equals(first, GZIP_START) ? decompress(raw) : raw, BUFFER_BYTES)) {
            in.mark(EtcdImport.START_BYTES);
            boolean etcd = EtcdImport.recognizes(in.readNBytes(EtcdImport.START_BYTES));
            in.reset();
            if (!etcd) {
                return ofJangada.from(in);
            }
            try (FileChannel copy = createTemporaryFile(scratch)) {
                copy(in, copy, scratch);
                return ofEtcd.from(copy);
            }
        }
    }

    private InputStream decompress(InputStream compressed) throws IOException {
        try {
            return new GZIPInputStream(compressed, BUFFER_BYTES) {
                @Override
                public int read(byte[] target, int from, int length) throws IOException {
                    try {
                        return super.read(target, from, length);
                    } catch (EOFException | ZipException e) {
                        throw damaged(e);
                    }
                }
            };
        } catch (EOFException | ZipException e) {
            throw damaged(e);
        }
    }

    private IOException damaged(IOException cause) {
        return new IOException("the gzip data in " + name + " is damaged or incomplete. Use another copy", cause);
    }

    private FileChannel createTemporaryFile(Path folder) throws IOException {
        try {
            return PrivateFiles.temporary(folder);
        } catch (IOException e) {
            throw cannotCopy(folder, "the folder is missing or not writable", e);
        }
    }

    private void copy(InputStream in, FileChannel file, Path folder) throws IOException {
        OutputStream out = Channels.newOutputStream(file);
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            try {
                out.write(buffer, 0, count);
            } catch (IOException e) {
                throw cannotCopy(folder, String.valueOf(e.getMessage()), e);
            }
        }
    }

    private IOException cannotCopy(Path folder, String reason, IOException cause) {
        String remedy = folder.equals(BackupFile.temporaryFolder())
                ? "Choose another folder with JANGADA_JAVA_OPTS=-Djava.io.tmpdir=FOLDER"
                : "Free space there";
        return new IOException(
                name + " has the format of etcd and needs a temporary copy in " + folder + ", which failed: " + reason
                        + ". " + remedy + ", or use an uncompressed file",
                cause);
    }
}
