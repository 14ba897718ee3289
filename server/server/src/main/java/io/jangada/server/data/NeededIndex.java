package io.jangada.server.data;

import io.jangada.api.internal.PrivateFiles;
import io.jangada.api.internal.UninterruptibleChannel;
import io.jangada.server.cluster.Rebuild;
import io.jangada.storage.device.RealDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * The file {@code NEEDED} in a data folder: the index at which a catch-up has ended, in eight bytes. During a catch-up,
 * it has {@link Rebuild#FROM_LEADER}. A folder without the file has its data.
 */
record NeededIndex(Path folder) {
    private Path file() {
        return folder.resolve("NEEDED");
    }

    /** Writes durably and in place, because the file must exist at every moment, also on a full disk. */
    void save(long index) throws IOException {
        byte[] content = ByteBuffer.allocate(Long.BYTES).putLong(index).array();
        if (!Files.exists(file())) {
            PrivateFiles.write(file(), content);
            RealDisk.open(folder).sync();
        }
        try (UninterruptibleChannel channel = UninterruptibleChannel.open(file(), StandardOpenOption.WRITE)) {
            channel.write(ByteBuffer.wrap(content), 0);
            channel.force(true);
        }
    }

    long read() throws IOException {
        if (!Files.exists(file())) {
            return 0;
        }
        byte[] content = Files.readAllBytes(file());
        long index = content.length == Long.BYTES ? ByteBuffer.wrap(content).getLong() : 0;
        // A crash can leave zeros or an empty file.
        return index > 0 ? index : Rebuild.FROM_LEADER;
    }
}
