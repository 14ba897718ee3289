package io.jangada.server.etcdfile;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.etcd.rpc.Compare;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.server.data.BackupFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores the database of an etcd whose log continues after it. {@code RealEtcdLogTest} asks a real etcd. */
class EtcdFolderTest {
    private static final PutRequest PUT = PutRequest.newBuilder()
            .setKey(copyFromUtf8("a"))
            .setValue(copyFromUtf8("x".repeat(2000)))
            .build();
    private static final PutRequest FAILING_PUT = PUT.toBuilder().setLease(9).build();

    private final Path folder;
    private final SampleEtcdFolder etcd;
    private final Path database;

    EtcdFolderTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.etcd = new SampleEtcdFolder(folder, 1).entry(1, 4, PUT).entry(2, 4, PUT);
        this.database = etcd.database(2);
    }

    private String problemOf(Path file) {
        try {
            new BackupFile(file).restore(folder, (header, content) -> content.writeTo(OutputStream.nullOutputStream()));
            return "";
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static TxnRequest putIfVersionIs(long version) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder().setKey(copyFromUtf8("k")).setVersion(version))
                .addSuccess(RequestOp.newBuilder().setRequestPut(PUT))
                .build();
    }

    @Test
    void onlyEntriesThatChangeTheDatabaseCount() throws IOException {
        etcd.entry(3, 6, putIfVersionIs(0)).entry(4, 4, FAILING_PUT);
        etcd.entry(5, 5, DeleteRangeRequest.newBuilder().setKey(PUT.getKey()).build());
        etcd.entry(6, 8, LeaseGrantRequest.newBuilder().setID(9).build());
        assertThat(problemOf(database)).contains("lacks 1 write that is only in etcd's log");
        etcd.entry(7, 9, LeaseRevokeRequest.newBuilder().setID(9).build());
        assertThat(problemOf(database)).isEmpty();

        etcd.entry(8, 6, putIfVersionIs(1)).entry(9, 4, PUT);
        assertThat(problemOf(database)).contains("lacks up to 2 writes", "etcdctl snapshot save", "use the copy");
        assertThat(problemOf(Files.copy(database, folder.resolve("copy")))).contains("--skip-hash-check");
        assertThat(new BackupFile(database).verify().state().keys()).isOne();
        assertThatThrownBy(() ->
                        new BackupFile(folder.resolve("out")).saveForEtcd(new BackupFile(database), Map.of(), false))
                .hasMessageContaining("lacks up to 2 writes");
    }

    @Test
    void anEntryThatALaterLeaderHasReplacedDoesNotCount() throws IOException {
        etcd.entry(3, 4, PUT).entry(4, 4, PUT).nextFile(5).entry(3, 4, FAILING_PUT);
        assertThat(problemOf(database)).isEmpty();
    }

    @Test
    void theLogContinuesInLaterFilesAndNeedsNoEarlierOnes() throws IOException {
        Files.writeString(etcd.file(), "an old file that is damaged");
        etcd.nextFile(3).entry(3, 4, PUT).entry(4, 4, PUT).nextFile(5).entry(5, 4, PUT);
        assertThat(problemOf(etcd.database(3))).contains("up to 2 writes");
        assertThat(problemOf(etcd.database(5))).isEmpty();
    }

    @Test
    void aTornEndIsIgnoredButDamageIsNot() throws IOException {
        byte[] intact = Files.readAllBytes(etcd.entry(3, 4, PUT).file());
        byte[] torn = Arrays.copyOf(intact, intact.length - 1100);
        assertThat(problemWith(torn)).isEmpty();
        assertThat(problemWith(Arrays.copyOf(torn, 2 * intact.length))).isEmpty();
        intact[intact.length - 100] ^= 1;
        assertThat(problemWith(intact)).contains("may lack writes", "is damaged at offset");
        Files.write(etcd.file(), torn);
        etcd.nextFile(4);
        assertThat(problemOf(database)).contains("is damaged at offset");
    }

    private String problemWith(byte[] log) throws IOException {
        Files.write(etcd.file(), log);
        return problemOf(database);
    }

    @Test
    void aSnapshotOfTheLeaderMustBeInTheDatabase() throws IOException {
        etcd.entry(3, 4, FAILING_PUT).snapshot(3, 1);
        assertThat(problemOf(database)).isEmpty();
        etcd.snapshot(50, 2);
        assertThat(problemOf(database)).contains("is outdated");
    }

    @Test
    void aLogInAnotherFolderIsRequested() throws IOException {
        Path log = folder.toRealPath().resolve("member/wal");
        Files.move(log, folder.resolve("elsewhere"));
        assertThat(problemOf(database)).contains("--wal-dir", "ln -s WAL_DIR " + log);
        Files.createSymbolicLink(log, folder.resolve("elsewhere"));
        assertThat(problemOf(database)).isEmpty();
    }
}
