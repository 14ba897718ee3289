package io.jangada.server.data;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;

/**
 * Writes a large file, and syncs it at intervals. One sync of gigabytes would delay the log of a server on the same
 * disk for seconds, which can cause an election.
 */
final class SyncingOutput extends FilterOutputStream {
    private static final long INTERVAL_BYTES = 32L << 20;

    private final FileChannel channel;
    private long unsyncedBytes;

    SyncingOutput(FileChannel channel) {
        super(Channels.newOutputStream(channel));
        this.channel = channel;
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        out.write(bytes, from, length);
        unsyncedBytes += length;
        if (unsyncedBytes >= INTERVAL_BYTES) {
            channel.force(false);
            unsyncedBytes = 0;
        }
    }
}
