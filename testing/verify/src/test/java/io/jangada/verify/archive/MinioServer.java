package io.jangada.verify.archive;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.jangada.ports.FreePorts;
import io.jangada.testkit.net.FaultProxy;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.EtcdProcess;
import io.jangada.verify.process.Waiting;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.S3Client;

/** A MinIO process with one bucket. Clients reach it through a proxy that can break. */
final class MinioServer implements AutoCloseable {
    static final String BUCKET = "backups";

    final FaultProxy proxy;
    final S3Settings settings;
    final S3Client client;

    private final ChildProcess process;

    /** Skips the test if MinIO is not installed. */
    MinioServer(Path folder) throws IOException {
        Optional<Path> program = EtcdProcess.programNamed("minio");
        assumeTrue(program.isPresent(), "minio is not installed (minio-server of conda-forge)");
        int port = FreePorts.next();
        process = ChildProcess.start(
                List.of(program.orElseThrow().toString(), "server", "--address", "127.0.0.1:" + port, "minio-data"),
                folder,
                Map.of(
                        "HOME",
                        folder.toString(),
                        "MINIO_ROOT_USER",
                        S3Settings.USER,
                        "MINIO_ROOT_PASSWORD",
                        S3Settings.SECRET,
                        "MINIO_BROWSER",
                        "off",
                        "MINIO_UPDATE",
                        "off"),
                folder.resolve("minio.log"));
        proxy = FaultProxy.start(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        settings = new S3Settings(proxy.address().getPort());
        client = S3Client.builder().forcePathStyle(true).build();
        Waiting.until("MinIO", Duration.ofMinutes(2), this::answers, process::log);
        client.createBucket(create -> create.bucket(BUCKET));
    }

    private boolean answers() {
        try {
            return client.listBuckets().buckets().isEmpty();
        } catch (SdkException e) {
            return false;
        }
    }

    @Override
    public void close() throws IOException {
        client.close();
        settings.close();
        proxy.close();
        process.close();
    }
}
