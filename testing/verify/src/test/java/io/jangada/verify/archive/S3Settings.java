package io.jangada.verify.archive;

import java.util.Map;

/** The address and credentials of an S3 server on this machine, for child processes and for this JVM. */
final class S3Settings implements AutoCloseable {
    static final String USER = "test-user";
    static final String SECRET = "test-secret-0815";

    private final Map<String, String> properties;
    private final String endpoint;

    /** Directs the clients that this JVM creates to the port, until this object is closed. */
    S3Settings(int port) {
        endpoint = "http://127.0.0.1:" + port;
        properties = Map.of(
                "aws.endpointUrlS3", endpoint,
                "aws.region", "us-east-1",
                "aws.accessKeyId", USER,
                "aws.secretAccessKey", SECRET,
                "aws.disableEc2Metadata", "true");
        properties.forEach(System::setProperty);
    }

    Map<String, String> environment() {
        return Map.of(
                "AWS_ENDPOINT_URL", endpoint,
                "AWS_ENDPOINT_URL_S3", endpoint,
                "AWS_REGION", "us-east-1",
                "AWS_ACCESS_KEY_ID", USER,
                "AWS_SECRET_ACCESS_KEY", SECRET,
                "AWS_EC2_METADATA_DISABLED", "true");
    }

    @Override
    public void close() {
        properties.keySet().forEach(System::clearProperty);
    }
}
