package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.stub.BlockingClientCall;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.WatchCreateRequest;
import io.jangada.etcd.rpc.WatchGrpc;
import io.jangada.etcd.rpc.WatchRequest;
import io.jangada.etcd.rpc.WatchResponse;
import io.jangada.server.data.ForcedRecovery;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests watches at a member whose cluster was restored without a raised revision. */
@Timeout(120)
class WatchAfterRestoreTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    private final TestServers servers;

    WatchAfterRestoreTest(@TempDir Path folder) throws IOException {
        servers = new TestServers(folder, 3, Map.of());
        servers.start(0, 1, 2);
        assertThat(put()).isEqualTo(2);
        servers.stop(2);
        try (ForcedRecovery recovery = ForcedRecovery.open(servers.dataOf(2))) {
            recovery.markRevisionsAsReused();
        }
    }

    @AfterEach
    void stop() {
        servers.close();
    }

    @Test
    void onlyAWatchAfterALostRevisionEndsAlthoughTheMemberLags() throws Exception {
        put();
        long last = put();
        servers.stop(0, 1);
        servers.start(2);
        var call = WatchGrpc.newBlockingV2Stub(servers.endpoint(2).channel()).watch();
        long current = create(call, last + 1);
        long lost = create(call, last + 2);
        servers.start(0, 1);

        WatchResponse end = call.read();
        assertThat(end.getWatchId()).isEqualTo(lost);
        assertThat(end.getCanceled()).isTrue();
        assertThat(end.getCompactRevision()).isEqualTo(last);
        put();
        WatchResponse change = call.read();
        assertThat(change.getWatchId()).isEqualTo(current);
        assertThat(change.getEvents(0).getKv().getModRevision()).isEqualTo(last + 1);
    }

    @Test
    void afterAWeekAWatchCanStartInTheFuture() throws Exception {
        Instant restored = Instant.now().minus(Duration.ofDays(8));
        Files.setLastModifiedTime(servers.dataOf(2).resolve("RESTORED"), FileTime.from(restored));
        servers.start(2);
        var call = WatchGrpc.newBlockingV2Stub(servers.endpoint(2).channel()).watch();
        create(call, 5);
        servers.endpoint(2).kv().range(RangeRequest.newBuilder().setKey(KEY).build());
        put();
        put();
        assertThat(put()).isEqualTo(5);
        assertThat(call.read().getEvents(0).getKv().getModRevision()).isEqualTo(5);
    }

    private long put() {
        // The read waits for a leader, so the put cannot be lost in a change of the leader.
        servers.endpoint(0).kv().range(RangeRequest.newBuilder().setKey(KEY).build());
        return servers.endpoint(0)
                .kv()
                .put(PutRequest.newBuilder().setKey(KEY).build())
                .getHeader()
                .getRevision();
    }

    private static long create(BlockingClientCall<WatchRequest, WatchResponse> call, long start) throws Exception {
        call.write(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(KEY).setStartRevision(start))
                .build());
        WatchResponse created = call.read();
        assertThat(created.getCreated()).isTrue();
        return created.getWatchId();
    }
}
