package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.etcd.rpc.CompactionRequest;
import io.jangada.etcd.rpc.DefragmentRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.folders.LiveFolder;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.config.Setting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a defragmentation frees the files of the store, and the snapshots that have the same data. */
class DefragmentTest {
    @Test
    void theSpaceIsFreeWhenTheCallReturns(@TempDir Path folder) throws IOException {
        Map<Setting, String> settings = Map.of(Setting.SNAPSHOT_COUNT, "10", Setting.MAX_SNAPSHOTS, "3");
        try (TestServers servers = new TestServers(folder, 1, settings)) {
            servers.start(0);
            ServerEndpoint server = servers.endpoint(0);
            Random random = new Random(1);
            long revision = 0;
            for (int key = 0; key < 100; key++) {
                // A tenth of the values stays, so the store must also rewrite their files.
                byte[] value = new byte[200_000];
                random.nextBytes(value);
                revision = server.kv()
                        .put(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8(key % 10 == 0 ? "kept" + key : "replaced"))
                                .setValue(ByteString.copyFrom(value))
                                .build())
                        .getHeader()
                        .getRevision();
            }
            assertThat(server.kv()
                            .compact(CompactionRequest.newBuilder()
                                    .setRevision(revision)
                                    .build())
                            .hasHeader())
                    .isTrue();
            assertThat(server.maintenance()
                            .defragment(DefragmentRequest.getDefaultInstance())
                            .hasHeader())
                    .isTrue();
            try (Stream<Path> files = LiveFolder.walk(servers.dataOf(0))) {
                long bytes = files.filter(file -> !file.toString().matches(".*\\.(log|spare|tmp|so)"))
                        .mapToLong(file -> file.toFile().length())
                        .sum();
                // The store and each of its three snapshots have 2.2 MB.
                assertThat(bytes).isLessThan(11_000_000);
            }
        }
    }
}
