package io.jangada.verify.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.ports.FreePorts;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.HealthProbe;
import io.jangada.verify.process.StartScript;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** A browser, a server without peers, and another client of that server. */
abstract class SingleServerPage {
    final int port = FreePorts.takeRange(3);
    final String address = "127.0.0.1:" + port;
    final ServerEndpoint server = ServerEndpoint.parse(address, BrowserTab.LIMIT);

    @TempDir
    Path folder = Path.of("");

    private final Path browser = BrowserTab.program();
    private final List<BrowserTab> tabs = new ArrayList<>();
    private final List<ChildProcess> processes = new ArrayList<>();

    /** Starts the server. The flags must make it listen at {@link #address} without TLS. */
    void startServer(String... flags) throws IOException {
        List<String> command =
                StartScript.command("server", "--data-dir=data", "--listen-peer-urls=http://127.0.0.1:" + (port + 1));
        command.addAll(List.of(flags));
        String options = "-XX:TieredStopAtLevel=1 -Djangada.password.rounds=5000";
        ChildProcess member =
                start(command, Map.of("JAVA_HOME", System.getProperty("java.home"), "JANGADA_JAVA_OPTS", options));
        Waiting.until("health", BrowserTab.LIMIT, () -> HealthProbe.isHealthy(address), member::log);
    }

    ChildProcess start(List<String> command, Map<String, String> environment) throws IOException {
        processes.add(ChildProcess.start(command, folder, environment, folder.resolve(processes.size() + ".log")));
        return processes.getLast();
    }

    BrowserTab open(String url) throws IOException {
        tabs.add(new BrowserTab(browser, folder));
        tabs.getLast().open(url);
        return tabs.getLast();
    }

    /** Starts the server, and opens its console. */
    BrowserTab openConsole() throws IOException {
        startServer("--listen-client-urls=http://" + address);
        BrowserTab tab = open("http://" + address + "/console/");
        tab.awaitText(".figures", "1 of 1");
        return tab;
    }

    @AfterEach
    void stop() {
        tabs.forEach(BrowserTab::close);
        processes.forEach(ChildProcess::close);
        assertThat(tabs).flatMap(BrowserTab::errors).isEmpty();
    }

    static void select(BrowserTab tab, String key, String value) {
        tab.evaluate("location.hash = 'keys?key=' + %s", key);
        tab.awaitText("#value h2", key);
        tab.awaitText("#value pre", value);
    }

    static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }

    void put(String key, String value, long lease) {
        var _ = server.kv()
                .put(PutRequest.newBuilder()
                        .setKey(utf8(key))
                        .setValue(utf8(value))
                        .setLease(lease)
                        .build());
    }

    void delete(String key) {
        var _ = server.kv()
                .deleteRange(DeleteRangeRequest.newBuilder().setKey(utf8(key)).build());
    }

    /** Returns the value of a key, or nothing. */
    List<String> valueOf(String key) {
        return server.kv().range(RangeRequest.newBuilder().setKey(utf8(key)).build()).getKvsList().stream()
                .map(kv -> kv.getValue().toStringUtf8())
                .toList();
    }

    void grant(long lease) {
        var _ = LeaseGrpc.newBlockingStub(server.channel())
                .leaseGrant(
                        LeaseGrantRequest.newBuilder().setID(lease).setTTL(3600).build());
    }

    void revoke(long lease) {
        var _ = LeaseGrpc.newBlockingStub(server.channel())
                .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(lease).build());
    }
}
