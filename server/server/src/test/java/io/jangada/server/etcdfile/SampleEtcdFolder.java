package io.jangada.server.etcdfile;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.jangada.etcd.mvcc.KeyValue;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/** Writes a data folder of etcd. Its database has the key {@code k} at revision 2. */
public final class SampleEtcdFolder {
    private final Path folder;
    private final long member;
    private final CRC32C sum = new CRC32C();
    private Path file;
    private int files;

    SampleEtcdFolder(Path folder, long member) throws IOException {
        this.folder = folder;
        this.member = member;
        this.file = Files.createDirectories(folder.resolve("member/wal"));
        nextFile(0);
    }

    /** Writes the folder as etcd's restore does. Each member gets another layout of the pages. */
    public static void restored(Path folder, int self, List<String> peerUrls, String value) throws IOException {
        SampleEtcdFolder etcd = new SampleEtcdFolder(folder, self + 100L);
        for (int i = 0; i < peerUrls.size(); i++) {
            String json = "{\"peerURLs\":[\"" + peerUrls.get(i) + "\"],\"name\":\"n" + (i + 1) + "\"}";
            etcd.record(2, fields(1, 1, 2, 1, 3, i + 1, 4, fields(3, i + 100, 4, ByteString.copyFromUtf8(json))));
        }
        etcd.snapshot(peerUrls.size(), 1).database(peerUrls.size(), value, 4096 << self);
    }

    Path database(long index) throws IOException {
        return database(index, "v", 4096);
    }

    private Path database(long index, String value, int pageBytes) throws IOException {
        KeyValue.Builder version =
                KeyValue.newBuilder().setKey(ByteString.copyFromUtf8("k")).setValue(ByteString.copyFromUtf8(value));
        byte[] stored = version.setCreateRevision(2)
                .setModRevision(2)
                .setVersion(1)
                .build()
                .toByteArray();
        byte[] indexKey = ByteString.copyFromUtf8(EtcdSchema.APPLIED_INDEX).toByteArray();
        SortedMap<String, BoltWriter.Content> buckets = new TreeMap<>();
        buckets.put(EtcdSchema.KEYS, tree -> tree.add(EtcdSchema.position(2, 0, false), stored));
        buckets.put(EtcdSchema.META, tree -> tree.add(indexKey, EtcdSchema.number(index)));
        Path database = Files.createDirectories(folder.resolve("member/snap")).resolve("db");
        try (OutputStream out = Files.newOutputStream(database)) {
            BoltWriter.write(buckets, pageBytes, out);
        }
        try (FileChannel channel = FileChannel.open(database, StandardOpenOption.WRITE)) {
            channel.truncate(channel.size() - BoltLayout.DIGEST_BYTES);
        }
        return database;
    }

    SampleEtcdFolder nextFile(long index) throws IOException {
        file = folder.resolve(String.format(Locale.ROOT, "member/wal/%016x-%016x.wal", files++, index));
        return record(4, ByteString.EMPTY).record(1, fields(1, member, 2, 0xc1));
    }

    /** Returns the current file of the log. */
    Path file() {
        return file;
    }

    /** @param field the number of the request in etcd's {@code InternalRaftRequest} */
    SampleEtcdFolder entry(long index, int field, Message request) throws IOException {
        return record(2, fields(2, 1, 3, index, 4, fields(field, request.toByteString())));
    }

    SampleEtcdFolder snapshot(long index, long term) throws IOException {
        return record(5, fields(1, index, 2, term));
    }

    private SampleEtcdFolder record(int type, ByteString data) throws IOException {
        sum.update(data.asReadOnlyByteBuffer());
        ByteString record = fields(1, type, 2, sum.getValue(), 3, data);
        int padding = -record.size() & 7;
        byte[] frame = new byte[Long.BYTES + record.size() + padding];
        BoltLayout.wrap(frame).putLong(record.size() | (padding == 0 ? 0 : (0x80L | padding) << 56));
        record.copyTo(frame, Long.BYTES);
        Files.write(file, frame, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        return this;
    }

    /** Returns a protobuf message from pairs of a field number and a value. */
    private static ByteString fields(Object... pairs) {
        UnknownFieldSet.Builder message = UnknownFieldSet.newBuilder();
        for (int i = 0; i < pairs.length; i += 2) {
            UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
            if (pairs[i + 1] instanceof ByteString bytes) {
                field.addLengthDelimited(bytes);
            } else {
                field.addVarint(((Number) pairs[i + 1]).longValue());
            }
            message.addField((Integer) pairs[i], field.build());
        }
        return message.build().toByteString();
    }
}
