package io.jangada.verify.cluster;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.verify.process.MemberChannels;
import io.jangada.verify.process.Mount;
import io.jangada.verify.process.RealCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Overwrites large values until their history is larger than the disk of a real server. */
@Tag("release")
final class HistoryOnFullDiskTest {
    private static final int DISK_MEGABYTES = 900;
    private static final Duration LIMIT = Duration.ofMinutes(1);

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void noPutFails(@TempDir Path folder) {
        try (Mount disk = Mount.small(folder.resolve("n1"), DISK_MEGABYTES);
                RealCluster cluster = RealCluster.start(
                        1, 0, requireNonNull(disk.folder().getParent()), List.of("--request-timeout=60000"));
                MemberChannels channels = new MemberChannels(cluster.endpoints())) {
            byte[] value = new byte[1 << 20];
            new Random(1).nextBytes(value);
            for (int version = 0; version < DISK_MEGABYTES * 3 / 2; version++) {
                PutRequest put = PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("key " + version % 10))
                        .setValue(ByteString.copyFrom(value))
                        .build();
                assertThat(channels.kv(0, LIMIT).put(put).hasHeader()).isTrue();
            }
            assertThat(cluster.logs()).contains("because the history fills the disk");
        }
    }
}
