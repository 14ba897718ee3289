package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.jangada.etcd.rpc.AlarmMember;
import io.jangada.etcd.rpc.AlarmRequest;
import io.jangada.etcd.rpc.AlarmType;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.etcd.rpc.StatusResponse;
import io.jangada.kv.KeyValueStore;
import io.jangada.kv.engine.Batch;
import io.jangada.kv.engine.Cursor;
import io.jangada.kv.engine.RocksEngine;
import io.jangada.kv.engine.Snapshot;
import io.jangada.kv.model.Bytes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests with three real servers that one of them finds out that its data is not that of the others. */
class DivergentMemberTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("b");
    private static final RangeRequest GET =
            RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build();

    private final Path folder;
    private final ThreeServers cluster;

    DivergentMemberTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.cluster = new ThreeServers(folder);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void aChangedKeyIsFoundAndOnlyThatMemberStopsServing() throws Exception {
        cluster.start(0);
        cluster.start(1);
        JangadaServer third = cluster.start(2);
        for (String key : List.of("a", "b", "c")) {
            cluster.endpoint(2)
                    .kv()
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key))
                            .setValue(ByteString.copyFromUtf8("good"))
                            .build());
        }
        third.close();
        changeValue(folder.resolve("n3").resolve("kv"));
        cluster.start(2);
        AlarmMember alarm = awaitAlarm();
        StatusResponse status = awaitErrors();
        assertThat(alarm.getMemberID()).isEqualTo(status.getHeader().getMemberId());
        assertThat(alarm.getAlarm()).isEqualTo(AlarmType.CORRUPT);
        assertThat(status.getErrorsList())
                .anyMatch(error -> error.contains("differ from those of the majority")
                        && error.contains("jangada member replace n3"));
        assertThatThrownBy(() -> valueOn(2)).hasMessage("DATA_LOSS: etcdserver: corrupt cluster");
        assertThat(valueOn(0)).isEqualTo("good");
        assertThat(valueOn(1)).isEqualTo("good");
    }

    /** Changes the current version of the key without a command, as a faulty disk or another program could. */
    private static void changeValue(Path store) throws IOException {
        try (RocksEngine engine = RocksEngine.open(store)) {
            Batch batch = new Batch();
            try (Snapshot state = engine.snapshot();
                    Cursor values = state.scan(new byte[] {0x51}, new byte[] {0x52})) {
                while (values.next()) {
                    if (new String(values.value(), StandardCharsets.UTF_8).equals("good")) {
                        batch.put(values.key(), "evil".getBytes(StandardCharsets.UTF_8));
                    }
                }
            }
            engine.write(batch);
            engine.flush();
        }
        // A member that runs can raise the alarm before the first read.
        try (KeyValueStore changed = KeyValueStore.onDisk(store)) {
            var read = io.jangada.kv.model.RangeRequest.of(Bytes.wrap(KEY.toByteArray()), Bytes.EMPTY);
            assertThat(changed.range(read).kvs().getFirst().value()).isEqualTo(Bytes.of("evil"));
        }
    }

    private AlarmMember awaitAlarm() throws InterruptedException {
        long deadline = System.nanoTime() + Duration.ofSeconds(90).toNanos();
        while (System.nanoTime() < deadline) {
            List<AlarmMember> alarms = cluster.endpoint(0)
                    .maintenance()
                    .alarm(AlarmRequest.getDefaultInstance())
                    .getAlarmsList();
            if (!alarms.isEmpty()) {
                return alarms.get(0);
            }
            Thread.sleep(200);
        }
        throw new AssertionError("no member has raised an alarm");
    }

    /** Waits until the member itself has applied the alarm. */
    private StatusResponse awaitErrors() throws InterruptedException {
        long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        while (true) {
            StatusResponse status = cluster.endpoint(2).maintenance().status(StatusRequest.getDefaultInstance());
            if (status.getErrorsList().toString().contains("CORRUPT") || System.nanoTime() > deadline) {
                return status;
            }
            Thread.sleep(20);
        }
    }

    private String valueOn(int server) {
        return cluster.endpoint(server).kv().range(GET).getKvs(0).getValue().toStringUtf8();
    }
}
