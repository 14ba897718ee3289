package io.jangada.verify.fuzz;

import io.jangada.kv.BackupState;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.StateSummary;
import io.jangada.kv.model.KvRequest;
import io.jangada.server.etcdfile.EtcdExport;
import io.jangada.server.etcdfile.EtcdImport;
import io.jangada.server.etcdfile.Progress;
import io.jangada.server.etcdfile.Scratch;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Databases of etcd, without the digest of a backup. A file that passes the checks must be usable: the target restores
 * its state, reads it and converts it back.
 *
 * <p>Pages are mostly empty. So an input has only the start of each page, and the target fills it with zeros.
 */
final class EtcdFileTarget implements FuzzTarget {
    private static final int PAGE_BYTES = 4096;
    private static final int KEPT_BYTES = 512;
    private static final int MAX_PAGES = 32;

    private final TemporaryFolder folder = new TemporaryFolder();
    private final Scratch.Place scratch = new Scratch.Place(folder.path(), 0);

    @Override
    public List<byte[]> startInputs() throws IOException {
        List<byte[]> inputs = new ArrayList<>();
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            long index = 0;
            for (KvRequest request : CommandTarget.commands()) {
                store.apply(++index, 1, KvCommands.encode(request));
                store.batchApplied(index, 1);
                if (index % 6 == 5) {
                    inputs.add(shrink(export(store)));
                }
            }
        }
        return inputs;
    }

    private byte[] export(KeyValueStore store) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (EtcdExport export = new EtcdExport(scratch, Map.of());
                BackupState state = store.backup()) {
            state.forEachRecord(export);
            export.write(state.appliedIndex(), state.revision(), state.compactRevision(), out, Progress.NONE);
        }
        return out.toByteArray();
    }

    private static byte[] shrink(byte[] file) {
        ByteArrayOutputStream input = new ByteArrayOutputStream();
        for (int at = 0; at + PAGE_BYTES <= file.length; at += PAGE_BYTES) {
            if (!Arrays.equals(
                    Arrays.copyOfRange(file, at + KEPT_BYTES, at + PAGE_BYTES), new byte[PAGE_BYTES - KEPT_BYTES])) {
                throw new IllegalStateException("a page of the sample has more than " + KEPT_BYTES + " bytes");
            }
            input.write(file, at, KEPT_BYTES);
        }
        return input.toByteArray();
    }

    private static byte[] expand(byte[] input) {
        int pages = Math.min(MAX_PAGES, input.length / KEPT_BYTES);
        ByteBuffer file = ByteBuffer.allocate(pages * PAGE_BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (int page = 0; page < pages; page++) {
            int start = page * PAGE_BYTES;
            file.put(start, input, page * KEPT_BYTES, KEPT_BYTES);
            if (page < 2) {
                long checksum = 0xcbf29ce484222325L;
                for (int at = start + 16; at < start + 72; at++) {
                    checksum = (checksum ^ (file.get(at) & 0xff)) * 0x100000001b3L;
                }
                file.putLong(start + 72, checksum);
            }
        }
        return file.array();
    }

    @Override
    public boolean accepts(byte[] input) throws Exception {
        Path file = Files.write(folder.path().resolve("db"), expand(input));
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        if (!Rejection.passes(IOException.class, () -> {
            try (FileChannel channel = FileChannel.open(file);
                    EtcdImport source = EtcdImport.open(channel, "db", scratch, Progress.NONE)) {
                source.writeState(state, (key, value) -> {});
            }
        })) {
            return false;
        }
        StateSummary.read(new ByteArrayInputStream(state.toByteArray()));
        try (KeyValueStore store = KeyValueStore.inMemory()) {
            store.restore(1, 1, new ByteArrayInputStream(state.toByteArray()));
            BackupTarget.use(store);
            export(store);
        }
        return true;
    }

    /** Each reader and writer has a buffer of 64 KiB. */
    @Override
    public long fixedBytes() {
        return 2 << 20;
    }

    @Override
    public void close() {
        folder.close();
    }
}
