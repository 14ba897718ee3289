package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.etcd.rpc.SnapshotRequest;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.etcd.rpc.StatusResponse;
import io.jangada.server.client.EndpointConnection;
import io.jangada.server.config.Setting;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the setting {@code reported-etcd-version}. */
class ReportedVersionTest {

    @Test
    void allRoutesReportTheVersion(@TempDir Path folder) throws IOException {
        try (TestServers servers = new TestServers(folder, 1, Map.of(Setting.REPORTED_ETCD_VERSION, "3.7.2"))) {
            servers.start(0);
            servers.awaitAnnouncements(0);

            assertThat(get(servers, "/version")).isEqualTo("{\"etcdserver\":\"3.7.2\",\"etcdcluster\":\"3.7.0\"}");
            assertThat(get(servers, "/metrics")).contains("server_version=\"3.7.2\"", "cluster_version=\"3.7\"");
            try (EndpointConnection connection = servers.endpoint(0).connect()) {
                var maintenance = MaintenanceGrpc.newBlockingStub(connection.channel());
                StatusResponse status = maintenance.status(StatusRequest.getDefaultInstance());
                assertThat(status.getVersion()).isEqualTo("3.7.2");
                assertThat(status.getStorageVersion()).isEqualTo("3.7.0");
                assertThat(maintenance.snapshot(SnapshotRequest.getDefaultInstance()))
                        .toIterable()
                        .isNotEmpty()
                        .allMatch(part -> part.getVersion().equals("3.7.0"));
            }
        }
    }

    @Test
    void aVersionThatClientsCannotParseIsRejected(@TempDir Path folder) throws IOException {
        try (TestServers servers = new TestServers(folder, 1, Map.of())) {
            for (String version : List.of("3.6", "v3.6.9", "3.06.9", "3.6.9-rc")) {
                assertThatThrownBy(() -> servers.start(0, Map.of(Setting.REPORTED_ETCD_VERSION, version)))
                        .hasMessageContainingAll("reported-etcd-version", "three numbers");
            }
        }
    }

    private static String get(TestServers servers, String path) throws IOException {
        URI uri = URI.create("http://" + servers.address(0) + path);
        try (InputStream body = uri.toURL().openConnection(Proxy.NO_PROXY).getInputStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
