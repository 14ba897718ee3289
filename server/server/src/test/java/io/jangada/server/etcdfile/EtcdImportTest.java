package io.jangada.server.etcdfile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.etcd.auth.Permission;
import io.jangada.etcd.auth.Role;
import io.jangada.etcd.auth.User;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.server.auth.PasswordHash;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests content that only etcd writes, or that only damage causes. */
class EtcdImportTest {
    private final Path folder;
    private final SortedMap<String, BoltWriter.Content> buckets = new TreeMap<>();
    private final List<String> notes = new ArrayList<>();

    EtcdImportTest(@TempDir Path folder) {
        this.folder = folder;
        buckets.put(EtcdSchema.META, tree -> {});
        buckets.put(EtcdSchema.KEYS, tree -> {});
    }

    @Test
    void aRevisionThatEtcdutlHasRaisedIsKeptAndItsScheduledCompactionCounts() throws IOException {
        buckets.put(EtcdSchema.KEYS, tree -> {
            put(tree, 2, 1);
            put(tree, 3, 2);
            tree.add(EtcdSchema.position(1_003, 0, false), new byte[0]);
        });
        buckets.put(EtcdSchema.META, tree -> {
            tree.add(bytes(EtcdSchema.FINISHED_COMPACTION), EtcdSchema.position(2, 0, false));
            tree.add(bytes(EtcdSchema.SCHEDULED_COMPACTION), EtcdSchema.position(1_003, 0, false));
        });
        try (KeyValueStore store = restore(false)) {
            assertThat(store.revision()).isEqualTo(1_003);
            assertThat(store.compactRevision()).isEqualTo(1_003);
            Bytes all = Bytes.wrap(new byte[1]);
            assertThat(store.range(RangeRequest.of(all, all)).kvs())
                    .extracting(io.jangada.kv.model.KeyValue::modRevision)
                    .containsExactly(3L);
        }
        assertThat(notes).singleElement().asString().contains("write-ahead log", "no checksum");
    }

    @Test
    void aDatabaseWithoutADigestMustHaveEveryRevision() {
        buckets.put(EtcdSchema.KEYS, tree -> {
            put(tree, 2, 1);
            put(tree, 4, 3);
        });
        assertThatThrownBy(() -> restore(false).close())
                .hasMessageContainingAll("the etcd file db is damaged at offset", "revision 3 is missing");
    }

    @Test
    void aHashThatEtcdCannotCheckAndARangeWithoutKeysPermitNothing() throws IOException {
        User user = User.newBuilder().setPassword(ByteString.copyFromUtf8("x")).build();
        Role role = Role.newBuilder()
                .addKeyPermission(Permission.newBuilder()
                        .setKey(ByteString.copyFromUtf8("b"))
                        .setRangeEnd(ByteString.copyFromUtf8("a")))
                .build();
        buckets.put(EtcdSchema.USERS, tree -> tree.add(bytes("u"), user.toByteArray()));
        buckets.put(EtcdSchema.ROLES, tree -> tree.add(bytes("r"), role.toByteArray()));
        try (KeyValueStore store = restore(true)) {
            assertThat(store.auth().users().values())
                    .extracting(io.jangada.kv.auth.User::passwordHash)
                    .containsExactly(PasswordHash.OF_NO_PASSWORD_IN_BCRYPT);
            assertThat(store.auth().roles().values()).containsExactly(new io.jangada.kv.auth.Role("r", List.of()));
        }
    }

    @Test
    void aKeyWhoseLeaseIsMissingStaysAsInEtcd() throws IOException {
        KeyValue orphan = KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setCreateRevision(2)
                .setModRevision(2)
                .setVersion(1)
                .setLease(7)
                .build();
        buckets.put(EtcdSchema.KEYS, tree -> tree.add(EtcdSchema.position(2, 0, false), orphan.toByteArray()));
        try (KeyValueStore store = restore(true)) {
            Bytes all = Bytes.wrap(new byte[1]);
            assertThat(store.range(RangeRequest.of(all, all)).kvs()).hasSize(1);
            store.apply(2, 1, KvCommands.encode(new DeleteRangeRequest(all, all, false)));
            store.batchApplied(2, 1);
            assertThat(store.range(RangeRequest.of(all, all)).kvs()).isEmpty();
        }
    }

    @Test
    void theAlarmCorruptIsReported() throws IOException {
        buckets.put(EtcdSchema.ALARMS, tree -> tree.add(new byte[] {8, 5, 16, 2}, new byte[0]));
        try (KeyValueStore store = restore(true)) {
            assertThat(store.alarms()).isEmpty();
        }
        assertThat(notes).singleElement().asString().contains("CORRUPT");
    }

    @Test
    void theDatabaseOfAnotherProgramIsRejected() {
        buckets.remove(EtcdSchema.KEYS);
        assertThatThrownBy(() -> restore(true).close()).hasMessageContaining("db is a bbolt database, but not one of");
    }

    private static void put(BoltWriter.Tree tree, long revision, long version) throws IOException {
        KeyValue.Builder message = KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setCreateRevision(2)
                .setModRevision(revision)
                .setVersion(version);
        tree.add(EtcdSchema.position(revision, 0, false), message.build().toByteArray());
    }

    private static byte[] bytes(String text) {
        return Bytes.of(text).array();
    }

    private KeyValueStore restore(boolean withDigest) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        BoltWriter.write(buckets, 16 << 10, out);
        int length = out.size() - (withDigest ? 0 : BoltLayout.DIGEST_BYTES);
        Path file = Files.write(folder.resolve("db"), Arrays.copyOf(out.toByteArray(), length));
        out.reset();
        try (FileChannel channel = FileChannel.open(file);
                EtcdImport source = EtcdImport.open(channel, "db", new Scratch.Place(folder, 0), Progress.NONE)) {
            source.writeState(out, (key, value) -> {});
            notes.addAll(source.notes());
        }
        KeyValueStore store = KeyValueStore.inMemory();
        store.restore(1, 1, new ByteArrayInputStream(out.toByteArray()));
        return store;
    }
}
