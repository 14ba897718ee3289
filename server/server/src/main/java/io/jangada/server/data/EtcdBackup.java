package io.jangada.server.data;

import io.jangada.api.ClusterId;
import io.jangada.backup.store.ArrayOutput;
import io.jangada.core.model.NodeId;
import io.jangada.kv.StateSummary;
import io.jangada.server.etcdfile.EtcdImport;
import io.jangada.server.etcdfile.Progress;
import io.jangada.server.etcdfile.Scratch;
import io.jangada.storage.Fingerprint;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.BiConsumer;

/** Presents a backup or database of etcd as a backup of Jangada. */
final class EtcdBackup {
    private EtcdBackup() {}

    /**
     * Passes the state in the file to the target, and its records to the receiver. The header names no cluster or
     * member, and has a hash of the file in place of the random number.
     */
    static BackupInfo restore(
            FileChannel file,
            String name,
            Path scratch,
            Progress progress,
            BackupInfo.Target target,
            BiConsumer<byte[], byte[]> receiver)
            throws IOException {
        try (EtcdImport source = EtcdImport.open(file, name, new Scratch.Place(scratch, 0), progress)) {
            StateSummary state = source.summary();
            BackupHeader header = new BackupHeader(
                    new ClusterId(0),
                    NodeId.NONE,
                    state.appliedIndex(),
                    state.appliedTerm(),
                    state.revision(),
                    source.fileHash());
            Measurement content = new Measurement();
            MemoryNeed.Sum memory = new MemoryNeed.Sum();
            target.take(header, out -> source.writeState(content.of(out), receiver.andThen(memory::add)));
            return new BackupInfo(
                    header,
                    state,
                    content.bytes,
                    content.fingerprint.value(),
                    file.size(),
                    source.isBackup() ? BackupInfo.Format.ETCD_BACKUP : BackupInfo.Format.ETCD_DATABASE,
                    source.notes(),
                    memory.result());
        }
    }

    /** The length and the fingerprint of a stream. */
    private static final class Measurement {
        final Fingerprint fingerprint = new Fingerprint();
        long bytes;

        OutputStream of(OutputStream target) {
            return new ArrayOutput() {
                @Override
                public void write(byte[] source, int from, int length) throws IOException {
                    fingerprint.update(ByteBuffer.wrap(source, from, length));
                    bytes += length;
                    target.write(source, from, length);
                }
            };
        }
    }
}
