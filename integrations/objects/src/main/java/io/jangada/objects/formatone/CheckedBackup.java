package io.jangada.objects.formatone;

import io.jangada.api.internal.ChunkStream;
import io.jangada.api.spi.Backup;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.OutcomeMachine;
import io.jangada.storage.PortableSnapshot;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/**
 * A backup for a rollback, whose first read fails unless this release fits its data. The state machine accepts any
 * schema, so the group would otherwise stop serving after the rollback.
 *
 * <p>The check runs in a read, so that the timeout of the rollback covers it.
 */
final class CheckedBackup extends ChunkStream {
    private static final int CHUNK_BYTES = 256 << 10;

    private final InputStream source;
    private final FileChannel copy;
    private final NewClasses classes;
    private final ByteBuffer chunk = ByteBuffer.allocate(CHUNK_BYTES);
    private boolean isChecked;

    /** @param copy an empty file. The caller closes it */
    CheckedBackup(InputStream source, FileChannel copy, NewClasses classes) {
        this.source = source;
        this.copy = copy;
        this.classes = classes;
    }

    @Override
    protected @Nullable ByteBuffer next() throws IOException {
        if (!isChecked) {
            source.transferTo(Channels.newOutputStream(copy));
            check();
            copy.position(0);
            isChecked = true;
        }
        return copy.read(chunk.clear()) < 0 ? null : chunk.flip();
    }

    private void check() throws IOException {
        Backup pieces = PortableSnapshot.open(fromStart()).content();
        while (pieces.next(CHUNK_BYTES) != null) {
            // The checksum is at the end, and damaged content must not be parsed.
        }
        OutcomeMachine machine = new OutcomeMachine();
        BackupConversion.restore(fromStart(), machine);
        try {
            classes.release().checkBackup(machine.version(), classes.maxStateBytes());
        } catch (UnstorableException e) {
            throw new IOException("Cannot roll back to this backup. " + e.getMessage(), e);
        }
    }

    private InputStream fromStart() throws IOException {
        return new BufferedInputStream(Channels.newInputStream(copy.position(0)));
    }
}
