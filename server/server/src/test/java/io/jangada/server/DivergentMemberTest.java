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
import io.jangada.kv.engine.Batch;
import io.jangada.kv.engine.RocksEngine;
import io.jangada.kv.engine.Snapshot;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.cluster.ServerEvents;
import io.jangada.server.config.ConfigReader;
import io.jangada.server.config.Setting;
import io.jangada.server.config.Settings;
import io.jangada.server.net.FreePorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests with three real servers that one of them finds out that its data is not that of the others. */
class DivergentMemberTest {
    private static final ByteString KEY = ByteString.copyFromUtf8("b");
    private static final RangeRequest GET =
            RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build();

    private final Path folder;
    private final List<Integer> ports;
    private final List<JangadaServer> servers = new ArrayList<>();

    DivergentMemberTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.ports = FreePorts.take(6);
    }

    @AfterEach
    void close() {
        servers.forEach(JangadaServer::close);
    }

    @Test
    void aChangedKeyIsFoundAndOnlyThatMemberStopsServing() throws Exception {
        start(0);
        start(1);
        JangadaServer third = start(2);
        for (String key : List.of("a", "b", "c")) {
            endpoint(2)
                    .kv()
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8(key))
                            .setValue(ByteString.copyFromUtf8("good"))
                            .build());
        }
        third.close();
        changeValue(folder.resolve("n3").resolve("kv"));
        start(2);
        assertThat(valueOn(2)).isEqualTo("evil");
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
        byte[] record = {0x10, 'b'};
        try (RocksEngine engine = RocksEngine.open(store)) {
            Batch batch = new Batch();
            try (Snapshot state = engine.snapshot()) {
                byte[] version = Objects.requireNonNull(state.get(record)).clone();
                byte[] evil = "evil".getBytes(StandardCharsets.UTF_8);
                System.arraycopy(evil, 0, version, version.length - evil.length, evil.length);
                batch.put(record, version);
            }
            engine.write(batch);
            engine.flush();
        }
    }

    private AlarmMember awaitAlarm() throws InterruptedException {
        long deadline = System.nanoTime() + Duration.ofSeconds(90).toNanos();
        while (System.nanoTime() < deadline) {
            List<AlarmMember> alarms = endpoint(0)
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
        long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        StatusResponse status;
        do {
            status = endpoint(2).maintenance().status(StatusRequest.getDefaultInstance());
            if (status.getErrorsCount() == 0) {
                Thread.sleep(20);
            }
        } while (status.getErrorsCount() == 0 && System.nanoTime() < deadline);
        return status;
    }

    private String valueOn(int server) {
        return endpoint(server).kv().range(GET).getKvs(0).getValue().toStringUtf8();
    }

    private ServerEndpoint endpoint(int server) {
        return ServerEndpoint.parse("127.0.0.1:" + ports.get(server), Duration.ofSeconds(60));
    }

    private String peerUrl(int server) {
        return "http://127.0.0.1:" + ports.get(3 + server);
    }

    private JangadaServer start(int server) {
        String name = "n" + (server + 1);
        Settings settings = new Settings();
        settings.put(Setting.NAME, name, "test");
        settings.put(Setting.REQUEST_TIMEOUT, "60000", "test");
        settings.put(Setting.DATA_DIR, folder.resolve(name).toString(), "test");
        settings.put(Setting.LISTEN_CLIENT_URLS, "http://127.0.0.1:" + ports.get(server), "test");
        settings.put(Setting.LISTEN_PEER_URLS, peerUrl(server), "test");
        settings.put(Setting.INITIAL_CLUSTER, "n1=" + peerUrl(0) + ",n2=" + peerUrl(1) + ",n3=" + peerUrl(2), "test");
        JangadaServer started = JangadaServer.start(ConfigReader.read(null, settings, Map.of()), new NoEvents());
        servers.add(started);
        return started;
    }

    private static final class NoEvents implements ServerEvents {
        @Override
        public void serving() {}

        @Override
        public void leader(String leader, long term) {}

        @Override
        public void removed() {}

        @Override
        public void failed(Throwable cause) {}
    }
}
