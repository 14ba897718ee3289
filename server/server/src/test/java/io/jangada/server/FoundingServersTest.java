package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.backup.format.TimelineName;
import io.jangada.etcd.rpc.MemberListRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.server.config.Setting;
import io.jangada.server.etcdfile.SampleEtcdFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts real servers beside an archive, from a restore of etcd, and with a new name. */
@Timeout(120)
class FoundingServersTest {
    @Test
    void onlyTheFirstStartOfABootstrapNeedsAnEmptyArchive(@TempDir Path folder) throws IOException {
        Path archive = Files.createDirectory(folder.resolve("archive"));
        try (TestServers servers = new TestServers(folder, 2, Map.of(Setting.BACKUP_URL, "file:" + archive))) {
            servers.start(0);
            servers.stop(0);
            Files.createDirectory(archive.resolve(new TimelineName(1, 2, 3).toString()));
            servers.start(0);
            for (int attempt = 0; attempt < 2; attempt++) {
                assertThatThrownBy(() -> servers.start(1))
                        .hasMessageContainingAll("jangada snapshot restore ", "--name=n2", "another backup-url");
            }
            Map<Setting, String> joining =
                    Map.of(Setting.INITIAL_CLUSTER_STATE, "existing", Setting.INITIAL_CLUSTER, "n2=http://127.0.0.1:1");
            assertThatThrownBy(() -> servers.start(1, joining)).hasMessageContaining("cannot join");
        }
    }

    @Test
    void membersFromARestoreOfEtcdServeItsKeysAndCanChangeTheirName(@TempDir Path folder) throws IOException {
        try (TestServers servers = new TestServers(folder, 3, Map.of())) {
            List<String> peers = List.of(servers.peerUrl(0), servers.peerUrl(1), servers.peerUrl(2));
            for (int member = 0; member < 3; member++) {
                SampleEtcdFolder.restored(servers.dataOf(member), member, peers, "v");
                servers.start(member);
            }
            servers.awaitAnnouncements(2);
            long id = idOf(servers, "n3");

            servers.stop(2);
            String renamed = "n1=" + peers.get(0) + ",n2=" + peers.get(1) + ",db=" + peers.get(2);
            servers.start(2, Map.of(Setting.NAME, "db", Setting.INITIAL_CLUSTER, renamed));
            assertThat(idOf(servers, "db")).isEqualTo(id);
            RangeRequest read = RangeRequest.newBuilder()
                    .setKey(ByteString.copyFromUtf8("k"))
                    .build();
            assertThat(servers.endpoint(2).kv().range(read).getCount()).isOne();
            assertThat(servers.failure()).isNotDone();
        }
    }

    /** Waits until the first member lists this name. */
    private static long idOf(TestServers servers, String name) {
        while (!Thread.currentThread().isInterrupted()) {
            for (var member : servers.endpoint(0)
                    .cluster()
                    .memberList(MemberListRequest.getDefaultInstance())
                    .getMembersList()) {
                if (member.getName().equals(name)) {
                    return member.getID();
                }
            }
            LockSupport.parkNanos(Duration.ofMillis(10).toNanos());
        }
        throw new AssertionError("no member has the name " + name);
    }
}
