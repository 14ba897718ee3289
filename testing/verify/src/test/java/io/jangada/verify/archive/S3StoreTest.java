package io.jangada.verify.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.jangada.backup.store.ArchiveUrl;
import io.jangada.backup.store.DiskRoom;
import io.jangada.backup.store.ObjectContent;
import io.jangada.backup.store.ObjectStore;
import io.jangada.ports.FreePorts;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.ServerCommand;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The store for S3, against MinIO and against a server that gives the rare answers in S3's documentation. */
@Isolated("sets system properties")
@Timeout(600)
@Tag("process")
final class S3StoreTest {
    @TempDir
    Path folder = Path.of("");

    private static ObjectStore open(String path) throws IOException {
        return ArchiveUrl.parse("s3://" + path).open(DiskRoom.ANY);
    }

    private static List<String> list(ObjectStore store, String in, String after) throws IOException {
        List<String> names = new ArrayList<>();
        store.list(in, after, (name, bytes) -> names.add(name));
        return names;
    }

    @Test
    void listingsHaveAllPagesAndLargeObjectsAllParts() throws IOException {
        try (MinioServer minio = new MinioServer(folder);
                ObjectStore store = open(MinioServer.BUCKET + "/a b+ü")) {
            // A page has at most 1,000 names.
            List<String> names =
                    IntStream.range(10_000, 11_003).mapToObj(Integer::toString).toList();
            for (String name : names) {
                store.create("many/" + name, ObjectContent.of(new byte[0]));
            }
            assertThat(list(store, "many/", names.get(0))).isEqualTo(names.subList(1, names.size()));

            for (int bytes : new int[] {1, (16 << 20) + 1}) {
                byte[] content = new byte[bytes];
                new Random(bytes).nextBytes(content);
                assertThat(store.create("object" + bytes, ObjectContent.of(content)))
                        .isTrue();
                assertThat(store.create("object" + bytes, ObjectContent.of(new byte[bytes])))
                        .isFalse();
                try (InputStream in = requireNonNull(store.read("object" + bytes))) {
                    assertThat(Arrays.mismatch(in.readAllBytes(), content)).isEqualTo(-1);
                }
            }
            assertThat(minio.client
                            .listMultipartUploads(all -> all.bucket(MinioServer.BUCKET))
                            .uploads())
                    .isEmpty();
            store.delete("object1");
            assertThat(store.read("object1")).isNull();
            assertThat(list(store, "", "")).containsExactly("many/", "object16777217");
        }
    }

    @Test
    void aServerWithWrongSettingsFailsAtTheStartWithoutItsSecret() throws IOException {
        try (MinioServer minio = new MinioServer(folder)) {
            assertRefused(minio, "s3://no-bucket", Map.of(), "NoSuchBucket. Create the bucket");
            String url = "s3://" + MinioServer.BUCKET;
            assertRefused(minio, url, Map.of("AWS_SECRET_ACCESS_KEY", "hunter2"), "Correct AWS_ACCESS_KEY_ID");
            assertRefused(minio, url, Map.of("AWS_SESSION_TOKEN", "hunter2\nx"), "AWS_SECRET_ACCESS_KEY");
            assertRefused(
                    minio,
                    url,
                    Map.of(
                            "AWS_ENDPOINT_URL_S3",
                            "http://a:hunter2@127.0.0.1:"
                                    + minio.proxy.address().getPort()),
                    "without credentials");
            minio.proxy.refuse();
            assertRefused(minio, url, Map.of(), "Check that the store runs");
        }
    }

    private void assertRefused(MinioServer minio, String url, Map<String, String> changed, String cause) {
        Map<String, String> environment = new HashMap<>(minio.settings.environment());
        environment.putAll(changed);
        List<String> flags = List.of(
                "--data-dir=data",
                "--backup-url=" + url,
                "--listen-client-urls=http://127.0.0.1:" + FreePorts.next(),
                "--listen-peer-urls=http://127.0.0.1:" + FreePorts.next());
        Path log = folder.resolve(UUID.randomUUID() + ".log");
        try (ChildProcess server =
                ChildProcess.start(ServerCommand.server(List.of(), flags), folder, environment, log)) {
            assertThat(server.awaitExit(Duration.ofMinutes(2))).isEqualTo(5);
            assertThat(server.log()).contains(cause).doesNotContain("hunter2", S3Settings.SECRET);
        }
        assertThat(folder.resolve("data")).doesNotExist();
    }

    @Test
    void aWriteIsRepeatedAfterSlowDownOrAConflictAndWorksWithoutConditions() throws IOException {
        List<String> requests = new CopyOnWriteArrayList<>();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            String condition = exchange.getRequestHeaders().getFirst("If-None-Match");
            requests.add(condition + " " + new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            int status = requests.size() == 1 ? 503 : requests.size() == 2 ? 409 : condition != null ? 501 : 200;
            byte[] error = ("<Error><Code>"
                            + Map.of(503, "SlowDown", 409, "ConditionalRequestConflict", 501, "NotImplemented")
                                    .get(status)
                            + "</Code></Error>")
                    .getBytes(UTF_8);
            exchange.sendResponseHeaders(status, status == 200 ? -1 : error.length);
            exchange.getResponseBody().write(error, 0, status == 200 ? 0 : error.length);
            exchange.close();
        });
        server.start();
        S3Settings settings = new S3Settings(server.getAddress().getPort());
        try (settings;
                ObjectStore store = open("bucket")) {
            assertThat(store.create("name", ObjectContent.of("content".getBytes(UTF_8))))
                    .isTrue();
        } finally {
            server.stop(0);
        }

        assertThat(requests).containsExactly("* content", "* content", "* content", "null content");
    }
}
