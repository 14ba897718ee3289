package io.jangada.testkit.disk;

import io.jangada.api.StateFile;
import io.jangada.api.StateSnapshot;
import io.jangada.api.spi.SnapshotStore.HeldFiles;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.SnapshotFiles;
import io.jangada.storage.SnapshotOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A snapshot state with this content, as one stream or as several files, one of them empty. Some of the files need no
 * digest.
 */
final class SplitState implements StateSnapshot {
    private static final int[] FILE_BYTES = {300, 0, 700, 64};

    private final byte[] content;
    private final boolean inFiles;

    SplitState(byte[] content, boolean inFiles) {
        this.content = content;
        this.inFiles = inFiles;
    }

    /** A snapshot of another node: its description and its bytes. */
    static final class Sent {
        private final SnapshotMeta meta;
        private final byte[] bytes;

        private Sent(SnapshotMeta meta, byte[] bytes) {
            this.meta = meta;
            this.bytes = bytes;
        }

        SnapshotMeta meta() {
            return meta;
        }

        byte[] piece(long from, int maxBytes) {
            return Arrays.copyOfRange(bytes, (int) from, (int) Math.min(bytes.length, from + maxBytes));
        }
    }

    @Override
    public boolean isFrozen() {
        return true;
    }

    @Override
    public List<StateFile> files() {
        List<StateFile> files = new ArrayList<>();
        for (int from = 0; inFiles && (from < content.length || files.isEmpty()); ) {
            int to = Math.min(content.length, from + FILE_BYTES[files.size() % FILE_BYTES.length]);
            StateFile file = StateFile.of("file-" + files.size(), Arrays.copyOfRange(content, from, to));
            files.add((files.size() + content.length) % 3 == 0 ? file : file.withoutDigest());
            from = to;
        }
        return files;
    }

    @Override
    public void writeTo(OutputStream out) throws IOException {
        out.write(content);
    }

    @Override
    public void close() {
        // The content is immutable and needs no cleanup.
    }

    /** Returns the state in a snapshot of either form. */
    static byte[] read(SnapshotFiles from, SnapshotMeta meta) throws IOException {
        if (!meta.inFiles()) {
            try (InputStream in = from.open(meta)) {
                return in.readAllBytes();
            }
        }
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        try (HeldFiles held = from.openFiles(meta)) {
            for (StateFile file : held.files()) {
                try (InputStream in = file.open()) {
                    in.transferTo(all);
                }
            }
        }
        return all.toByteArray();
    }

    /** Returns the bytes that another node with this state would send. */
    Sent sent(long index, long term, MembershipAt members, SnapshotOptions options) throws IOException {
        try (SegmentedLog log = ScriptRun.open(new SimDisk("sender"));
                SnapshotFiles sender = SnapshotFiles.open(log, options)) {
            SnapshotMeta meta = sender.take(index, term, members, this);
            return new Sent(meta, sender.read(meta, 0, Integer.MAX_VALUE));
        }
    }
}
