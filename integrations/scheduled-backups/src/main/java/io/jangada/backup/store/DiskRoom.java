package io.jangada.backup.store;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;

/** The free space that the archive leaves on the disk of a member's data, so that the member accepts writes. */
public record DiskRoom(Path folder, long keptBytes) {
    /** No limit, for a program that is not a member. */
    public static final DiskRoom ANY = new DiskRoom(Path.of(""), 0);

    private static final long CHECK_BYTES = 1 << 20;

    public boolean isLeft() {
        return keptBytes == 0 || folder.toFile().getUsableSpace() >= keptBytes;
    }

    /** Returns the limit for files in another folder. */
    DiskRoom in(Path other) throws IOException {
        // Each mount of one disk is another FileStore, but has the same name.
        boolean shared = keptBytes > 0
                && Files.getFileStore(other)
                        .name()
                        .equals(Files.getFileStore(folder).name());
        return shared ? this : ANY;
    }

    /** Returns a stream that fails if no room is left. Closing it does not close the file. */
    public OutputStream limit(FileChannel file) {
        OutputStream out = Channels.newOutputStream(file);
        return new ArrayOutput() {
            private long unchecked = CHECK_BYTES;

            @Override
            public void write(byte[] bytes, int from, int length) throws IOException {
                unchecked += length;
                if (unchecked >= CHECK_BYTES) {
                    unchecked = 0;
                    if (!isLeft()) {
                        throw new ArchiveException("the disk of " + folder + " has no room for the backup: the last "
                                + (keptBytes >> 20) + " MiB are for the data. Free some space, or use a larger disk");
                    }
                }
                out.write(bytes, from, length);
            }
        };
    }
}
