package io.jangada.verify.archive;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.backup.store.ArchiveUrl;
import io.jangada.backup.store.DiskRoom;
import io.jangada.backup.store.ObjectContent;
import io.jangada.backup.store.ObjectStore;
import io.jangada.ports.FreePorts;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.EtcdProcess;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The store for S3 against {@code rclone serve s3}, which ignores conditions and most values of start-after. */
@Isolated("sets system properties")
@Timeout(600)
@Tag("process")
final class RcloneTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir
    Path folder = Path.of("");

    private final int port = FreePorts.next();
    private final S3Settings settings = new S3Settings(port);
    private final List<ChildProcess> started = new ArrayList<>();

    private void serve(String... flags) throws IOException {
        Optional<Path> program = EtcdProcess.programNamed("rclone");
        assumeTrue(program.isPresent(), "rclone is not installed (conda-forge)");
        Files.createDirectories(folder.resolve("s3/bucket"));
        List<String> command = new ArrayList<>(List.of(program.orElseThrow().toString(), "serve", "s3", "s3"));
        command.add("--addr=127.0.0.1:" + port);
        command.add("--auth-key=" + S3Settings.USER + "," + S3Settings.SECRET);
        command.addAll(List.of(flags));
        ChildProcess rclone =
                ChildProcess.start(command, folder, Map.of("HOME", folder.toString()), folder.resolve("rclone.log"));
        started.add(rclone);
        Waiting.until("rclone", LIMIT, () -> rclone.log().contains("Starting s3 server"), rclone::log);
    }

    @AfterEach
    void stop() {
        started.forEach(ChildProcess::close);
        settings.close();
    }

    private static List<String> list(ObjectStore store, String in, String after) throws IOException {
        List<String> names = new ArrayList<>();
        store.list(in, after, (name, bytes) -> names.add(name));
        return names;
    }

    @Test
    void listingsStartAtAnyNameAndDownloadsAtAnyByte() throws IOException {
        List<String> names =
                IntStream.range(10_000, 12_100).mapToObj(i -> i + "-x").toList();
        Path many = Files.createDirectories(folder.resolve("s3/bucket/a/many"));
        for (String name : names) {
            Files.createFile(many.resolve(name));
        }
        serve();
        try (ObjectStore store = ArchiveUrl.parse("s3://bucket/a").open(DiskRoom.ANY)) {
            assertThat(list(store, "many/", "")).isEqualTo(names);
            assertThat(list(store, "many/", "11500")).isEqualTo(names.subList(1500, names.size()));
            assertThat(list(store, "many/", names.get(0))).isEqualTo(names.subList(1, names.size()));
            assertThat(list(store, "missing/", "")).isEmpty();

            byte[] content = new byte[(8 << 20) + 1];
            new Random(1).nextBytes(content);
            assertThat(store.create("large", ObjectContent.of(content))).isTrue();
            try (InputStream in = requireNonNull(store.read("large", 77))) {
                assertThat(Arrays.mismatch(in.readAllBytes(), Arrays.copyOfRange(content, 77, content.length)))
                        .isEqualTo(-1);
            }
            assertThat(list(store, "", "")).containsExactly("large", "many/");
            store.delete("large");
            store.delete("large");
            assertThat(store.read("large")).isNull();
        }
    }

    @Test
    void aPrivateAuthorityWorksAsTheErrorAdvises() throws IOException {
        String create = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=store"
                + " -addext subjectAltName=IP:127.0.0.1 -keyout tls.key -out tls.crt";
        assumeTrue(EtcdProcess.programNamed("openssl").isPresent(), "openssl is not installed");
        assertThat(ChildProcess.run(List.of(create.split(" ")), folder, "", LIMIT)
                        .exitCode())
                .isZero();
        serve("--cert=tls.crt", "--key=tls.key");

        assertThat(listWith("")).contains("Set AWS_CA_BUNDLE");
        assertThat(listWith("tls.key")).contains("tls.key", "contains no certificate");
        assertThat(listWith("tls.crt")).contains("there are no backups");
    }

    private String listWith(String bundle) throws IOException {
        return settings.listBackups(
                folder, Map.of("AWS_ENDPOINT_URL_S3", "https://127.0.0.1:" + port, "AWS_CA_BUNDLE", bundle));
    }
}
