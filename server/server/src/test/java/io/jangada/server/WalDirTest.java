package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.server.config.Setting;
import io.jangada.server.config.StartException;
import io.jangada.storage.LogInspection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restarts a real server with other folders for its log. */
class WalDirTest {
    private final Path folder;
    private final Map<Setting, String> settings = new HashMap<>();
    private final TestServers servers;
    private long revision = 1;

    WalDirTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.servers = new TestServers(folder, 1, settings);
    }

    @Test
    void theLogFollowsTheSetting() throws IOException {
        try (servers) {
            Path first = servers.dataOf(0).resolve("member/wal");
            run(first);
            run(first);
            run(folder.resolve("b"));
            run(null);
            run(folder.resolve("c"));
            try (LogInspection log = LogInspection.open(servers.dataOf(0))) {
                assertThat(log.verdict().log()).isNotNull();
            }

            Files.move(folder.resolve("c"), folder.resolve("d"));
            assertThatThrownBy(() -> servers.start(0))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("Mount its disk");
            run(folder.resolve("d"));
        }
    }

    /** Starts the server, writes, and checks the place of the log. Only the log can provide the previous writes. */
    private void run(@Nullable Path walDir) throws IOException {
        settings.remove(Setting.WAL_DIR);
        if (walDir != null) {
            settings.put(Setting.WAL_DIR, walDir.toString());
        }
        servers.start(0);
        PutRequest put =
                PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build();
        assertThat(servers.endpoint(0).kv().put(put).getHeader().getRevision()).isEqualTo(++revision);
        servers.stop(0);
        Path expected = walDir == null ? servers.dataOf(0).resolve("raft") : walDir;
        try (Stream<Path> files = Files.walk(folder)) {
            List<Path> segments = files.filter(
                            file -> String.valueOf(file.getFileName()).matches("\\w{16}\\.log"))
                    .toList();
            assertThat(segments).isNotEmpty().allMatch(file -> file.startsWith(expected));
        }
        Files.move(servers.dataOf(0).resolve("kv"), folder.resolve("kv-" + revision));
    }
}
