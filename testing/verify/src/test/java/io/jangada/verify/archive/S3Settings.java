package io.jangada.verify.archive;

import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.ServerCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The address and credentials of an S3 server on this machine, for child processes and for this JVM. */
final class S3Settings implements AutoCloseable {
    static final String USER = "test-user";
    static final String SECRET = "test-secret-0815";

    /** Hides the profiles of the user who runs the tests. */
    private static final String NO_FILE = "no-aws-profiles";

    private final Map<String, String> properties;
    private final String endpoint;

    /** Directs the clients that this JVM creates to the port, until this object is closed. */
    S3Settings(int port) {
        endpoint = "http://127.0.0.1:" + port;
        properties = Map.of(
                "aws.endpointUrlS3",
                endpoint,
                "aws.configFile",
                NO_FILE,
                "aws.sharedCredentialsFile",
                NO_FILE,
                "aws.region",
                "us-east-1",
                "aws.accessKeyId",
                USER,
                "aws.secretAccessKey",
                SECRET,
                "aws.disableEc2Metadata",
                "true");
        properties.forEach(System::setProperty);
    }

    Map<String, String> environment() {
        return Map.of(
                "AWS_ENDPOINT_URL",
                endpoint,
                "AWS_ENDPOINT_URL_S3",
                endpoint,
                "AWS_ENDPOINT_URL_STS",
                endpoint,
                "AWS_CONFIG_FILE",
                NO_FILE,
                "AWS_SHARED_CREDENTIALS_FILE",
                NO_FILE,
                "AWS_REGION",
                "us-east-1",
                "AWS_ACCESS_KEY_ID",
                USER,
                "AWS_SECRET_ACCESS_KEY",
                SECRET,
                "AWS_EC2_METADATA_DISABLED",
                "true");
    }

    /** Returns the output of {@code jangada backup list s3://bucket}. The process resolves only names of loopback. */
    String listBackups(Path folder, Map<String, String> changed) throws IOException {
        Map<String, String> variables = new HashMap<>(environment());
        variables.putAll(changed);
        Path hosts = Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost bucket.localhost\n");
        List<String> command = ServerCommand.jangada("backup", "list", "s3://bucket");
        command.add(1, "-Djdk.net.hosts.file=" + hosts);
        try (ChildProcess list =
                ChildProcess.start(command, folder, variables, Files.createTempFile(folder, "list", ".log"))) {
            list.awaitExit(Duration.ofMinutes(2));
            return list.log();
        }
    }

    @Override
    public void close() {
        properties.keySet().forEach(System::clearProperty);
    }
}
