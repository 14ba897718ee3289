package io.jangada.server.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.kv.KeyValueStore;
import io.jangada.kv.KvCommands;
import io.jangada.kv.auth.User;
import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.CompactRequest;
import io.jangada.kv.model.DeleteRangeRequest;
import io.jangada.kv.model.KvRequest;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.Permission;
import io.jangada.kv.model.PutRequest;
import io.jangada.kv.model.RangeRequest;
import io.jangada.kv.model.RecoveryRequest;
import io.jangada.kv.model.TxnRequest;
import io.jangada.server.auth.PasswordHash;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.server.config.StartException;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Converts states to the format of etcd and back. */
class EtcdBackupTest {
    private static final String PBKDF2 = "pbkdf2-sha256$1000$" + "A".repeat(22) + "$" + "B".repeat(43);
    private static final Bytes ALL = Bytes.wrap(new byte[1]);

    private final Path folder;
    private final Path own;
    private final Path etcd;
    private final KeyValueStore store = KeyValueStore.inMemory();
    private long index;

    EtcdBackupTest(@TempDir Path folder) {
        this.folder = folder;
        this.own = folder.resolve("own");
        this.etcd = folder.resolve("etcd.db");
    }

    @AfterEach
    void close() {
        store.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 5, 40, 41, 300, 3_000})
    void everyByteOfARandomHistoryReturns(int commands) throws IOException {
        fill(commands);
        convert(Map.of());
        BackupInfo info = new BackupFile(etcd).verify();
        assertThat(info.format()).isEqualTo(BackupInfo.Format.ETCD_BACKUP);
        assertThat(info.state()).isEqualTo(new BackupFile(own).verify().state());
        assertThat(stateIn(etcd)).isEqualTo(stateIn(own));
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("own", "etcd.db");
    }

    @Test
    void leasesUsersAndRolesReturnWithTheHashesThatEtcdCannotCheck() throws IOException {
        apply(new LeaseGrantRequest(-5, 60), new LeaseGrantRequest(7, 90));
        apply(new PutRequest(Bytes.of("a"), Bytes.EMPTY, -5, false, false, false));
        apply(new AuthRequest.AddUser("root", PBKDF2), new AuthRequest.GrantRole("root", "root"));
        apply(new AuthRequest.AddUser("app", PBKDF2), new AuthRequest.AddUser("cert", ""));
        apply(new AuthRequest.AddRole("r"), new AuthRequest.GrantRole("app", "r"));
        apply(new AuthRequest.GrantPermission("r", new Permission(Permission.Type.WRITE, Bytes.of("a"), ALL)));
        apply(new AuthRequest.Enable(Bytes.of("key")));

        assertThat(convert(Map.of()).notes()).singleElement().asString().contains("app, root", "No user with the role");
        assertThat(convert(Map.of("root", "new")).notes())
                .singleElement()
                .asString()
                .contains("users: app. Set their");
        try (KeyValueStore back = restored(etcd)) {
            assertThat(back.keysOfLease(-5)).containsExactly(Bytes.of("a"));
            assertThat(back.auth().isEnabled()).isTrue();
            assertThat(back.auth().revision()).isEqualTo(store.auth().revision());
            assertThat(back.auth().roles()).isEqualTo(store.auth().roles());
            List<User> users = List.copyOf(back.auth().users().values());
            assertThat(users).extracting(User::roles).containsExactly(List.of("r"), List.of(), List.of("root"));
            assertThat(users).extracting(User::passwordHash).startsWith(PBKDF2, "");
            assertThat(users.get(2).passwordHash()).matches(PasswordHash::isBcrypt);
        }
        assertThatThrownBy(() -> convert(Map.of("rot", "new"))).hasMessageContaining("has no user 'rot'");
    }

    @Test
    void aRestoreWaitsForTheLeasesThatHaveEndedBeforeTheBackup() throws IOException {
        apply(new RecoveryRequest.Prepare(900, ""));
        convert(Map.of());
        try (KeyValueStore back = restored(etcd)) {
            long next = back.lastApplied() + 1;
            back.epochStarted(next, 1, 1_800_000_000_000_000L);
            back.batchApplied(next, 1);
            assertThat(back.restoreState().waitSeconds()).isEqualTo(900);
        }
    }

    @Test
    void aCompactedStateKeepsTheKeysWithoutTheHistory() throws IOException {
        fill(200);
        convert(Map.of());
        for (Path file : List.of(own, etcd)) {
            ByteArrayOutputStream compacted = new ByteArrayOutputStream();
            new CompactedState(compacted).write(stateIn(file));
            try (KeyValueStore back = KeyValueStore.inMemory()) {
                back.restore(index, 1, new ByteArrayInputStream(compacted.toByteArray()));
                assertThat(back.revision()).isEqualTo(store.revision()).isEqualTo(back.compactRevision());
                assertThat(back.range(RangeRequest.of(ALL, ALL)).kvs())
                        .isNotEmpty()
                        .isEqualTo(store.range(RangeRequest.of(ALL, ALL)).kvs());
            }
        }
    }

    @Test
    void membersFormOneClusterOnlyWithTheSameFileAndRaise() throws IOException {
        fill(5);
        convert(Map.of());
        Object first = clusterOf("a", false);
        assertThat(clusterOf("b", false)).isEqualTo(first);
        assertThat(clusterOf("c", true)).isNotEqualTo(first);
        fill(1);
        convert(Map.of());
        assertThat(clusterOf("d", false)).isNotEqualTo(first);
    }

    @Test
    void aDamagedFileIsNamedAndLeavesNothing() throws IOException {
        fill(100);
        convert(Map.of());
        byte[] intact = Files.readAllBytes(etcd);
        Random random = new Random(3);
        for (int round = 0; round < 40; round++) {
            // The first bytes identify the format, and a file that lacks exactly the digest is a valid database.
            int at = 20 + random.nextInt(intact.length - 60);
            byte[] damaged = Arrays.copyOf(intact, round % 2 == 0 ? at : intact.length);
            damaged[Math.min(at, damaged.length - 1)] ^= (byte) (round % 2);
            Files.write(etcd, damaged);
            assertThatThrownBy(() -> Restoration.run(new BackupFile(etcd), config("new/data")))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("the etcd file " + etcd + " is damaged at offset");
            assertThatThrownBy(() ->
                            new BackupFile(folder.resolve("out")).saveForEtcd(new BackupFile(etcd), Map.of(), false))
                    .hasMessageContaining(etcd + " is damaged");
            assertThat(folder.toFile().list()).containsExactlyInAnyOrder("own", "etcd.db");
        }
    }

    @Test
    void saveAcceptsTheFormatOfEtcdOnlyWithItsDigest() throws IOException {
        fill(20);
        convert(Map.of());
        byte[] sent = Files.readAllBytes(etcd);
        BackupFile saved = new BackupFile(folder.resolve("saved"));
        assertThatThrownBy(() -> saved.save(() -> new ByteArrayInputStream(sent, 0, sent.length - 32), false))
                .hasMessageContaining("ends without its digest");
        assertThat(saved.save(() -> new ByteArrayInputStream(sent), false)
                        .state()
                        .revision())
                .isEqualTo(store.revision());
        assertThat(folder.resolve("saved")).hasBinaryContent(sent);
    }

    @Test
    void aServerOnTheFolderOfEtcdPrintsTheCommand() throws IOException {
        Path database = Files.createDirectories(folder.resolve("member/snap")).resolve("db");
        Files.createFile(database);
        assertThatThrownBy(() -> DataFolder.open(folder).close())
                .hasMessageContaining("jangada snapshot restore " + database + " --data-dir");
        assertThatThrownBy(() -> new BackupFile(folder).verify()).hasMessageContaining("Name its file " + database);
    }

    private void fill(int commands) {
        Random random = new Random(commands);
        for (int i = 0; i < commands; i++) {
            int kind = random.nextInt(200);
            KvRequest delete = new DeleteRangeRequest(key(random), kind % 8 == 0 ? key(random) : Bytes.EMPTY, false);
            if (i == commands / 2 && commands % 2 == 0) {
                apply(new CompactRequest(store.revision(), false));
            } else if (kind < 40) {
                apply(delete);
            } else if (kind < 80) {
                apply(new TxnRequest(List.of(), List.of(put(random), delete, put(random), put(random)), List.of()));
            } else {
                apply(put(random));
            }
        }
    }

    private static Bytes key(Random random) {
        byte[] key = new byte[1 + random.nextInt(3)];
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) (random.nextInt(3) - 1);
        }
        return Bytes.wrap(key);
    }

    private static PutRequest put(Random random) {
        byte[] value = new byte[random.nextInt(30) == 0 ? random.nextInt(20_000) : random.nextInt(3) * 200];
        random.nextBytes(value);
        return new PutRequest(key(random), Bytes.wrap(value), 0, false, false, false);
    }

    /** Uses term 1, because the format of etcd 3.4 has no term. */
    private void apply(KvRequest... requests) {
        for (KvRequest request : requests) {
            store.apply(++index, 1, KvCommands.encode(request));
            store.batchApplied(index, 1);
        }
    }

    private BackupFile.Converted convert(Map<String, String> passwords) throws IOException {
        // An empty store has index 0, which no restored state has.
        apply(new DeleteRangeRequest(Bytes.of("absent"), Bytes.EMPTY, false));
        Files.write(own, SampleBackup.of(store));
        return new BackupFile(etcd).saveForEtcd(new BackupFile(own), passwords, true);
    }

    private byte[] stateIn(Path file) throws IOException {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        new BackupFile(file).restore(folder, (header, content) -> content.writeTo(state));
        return state.toByteArray();
    }

    private KeyValueStore restored(Path file) throws IOException {
        KeyValueStore back = KeyValueStore.inMemory();
        back.restore(index, 1, new ByteArrayInputStream(stateIn(file)));
        return back;
    }

    private Object clusterOf(String data, boolean keepsRevision) {
        return Restoration.run(new BackupFile(etcd), config(data), new Restoration.Choices(keepsRevision, true))
                .identity()
                .cluster();
    }

    private ServerConfig config(String data) {
        Settings flags = new Settings();
        flags.put(Setting.DATA_DIR, folder.resolve(data).toString(), "test");
        return ConfigReader.read(null, flags, Map.of());
    }
}
