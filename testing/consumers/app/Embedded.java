package app;

import io.jangada.embedded.EmbeddedJangada;
import java.net.URI;
import java.nio.file.Path;

/** An embedded server stores a key in a folder, and reports health and metrics. */
public final class Embedded {
    public static void main(String[] args) throws Exception {
        try (var server =
                EmbeddedJangada.builder().dataFolder(Path.of("server")).start()) {
            URI endpoint = server.endpoint();
            Checks.post(endpoint.resolve("/v3/kv/put"), "{\"key\": \"a2V5\", \"value\": \"cmVk\"}");
            Checks.contains(Checks.post(endpoint.resolve("/v3/kv/range"), "{\"key\": \"a2V5\"}"), "cmVk");
            Checks.contains(Checks.get(endpoint.resolve("/health")), "\"health\":\"true\"");
            Checks.contains(Checks.get(endpoint.resolve("/metrics")), "etcd_server_has_leader");
            Checks.nativeTransport();
        }
    }
}
