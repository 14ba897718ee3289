package io.jangada.backup.store;

import io.jangada.transport.tls.TlsCredentials;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.core.SdkSystemSetting;
import software.amazon.awssdk.http.TlsTrustManagersProvider;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;

/** The settings that the command line of AWS follows, but its SDK for Java does not. */
final class AwsSettings {
    private final String profileName = ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow();
    private final Map<String, String> profile = ProfileFile.defaultProfileFile()
            .profile(profileName)
            .map(Profile::properties)
            .orElse(Map.of());

    private String value(String variable, String property) {
        String value = System.getenv(variable);
        return value == null || value.isBlank() ? profile.getOrDefault(property, "") : value.strip();
    }

    /** Returns whether the bucket is in the path. Few stores other than AWS have a DNS name for each bucket. */
    boolean usesPathStyle(boolean hasEndpoint) throws ArchiveException {
        String style = value("AWS_S3_ADDRESSING_STYLE", "s3.addressing_style");
        return switch (style) {
            case "", "auto" -> hasEndpoint;
            case "path" -> true;
            case "virtual" -> false;
            default ->
                throw new ArchiveException("cannot use the addressing style '" + style + "' for S3. Set"
                        + " AWS_S3_ADDRESSING_STYLE, or addressing_style in the profile, to path, virtual or auto");
        };
    }

    /** Returns the certificate authorities of the store; null for those of Java. */
    @Nullable
    TlsTrustManagersProvider authorities() throws ArchiveException {
        String file = value("AWS_CA_BUNDLE", "ca_bundle");
        if (file.isEmpty()) {
            return null;
        }
        try {
            TrustManager trust = TlsCredentials.trustOf(Path.of(file));
            return () -> new TrustManager[] {trust};
        } catch (IOException e) {
            throw new ArchiveException("cannot use AWS_CA_BUNDLE, or ca_bundle in the profile: " + e.getMessage());
        }
    }

    /**
     * Returns the credentials of the configured role; null if there is none. The default chain of the SDK has the same
     * order, but it hides a failure and continues with the identity of the machine.
     */
    @Nullable
    AwsCredentialsProvider role() {
        if (isSet(SdkSystemSetting.AWS_ACCESS_KEY_ID)) {
            return null;
        }
        if (isSet(SdkSystemSetting.AWS_WEB_IDENTITY_TOKEN_FILE)) {
            return S3Errors.naming(
                    "AWS_ROLE_ARN and AWS_WEB_IDENTITY_TOKEN_FILE", WebIdentityTokenFileCredentialsProvider.create());
        }
        if (profile.containsKey("role_arn") || profile.containsKey("credential_process")) {
            return S3Errors.naming("the profile " + profileName, ProfileCredentialsProvider.create());
        }
        boolean inContainer = isSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_FULL_URI)
                || isSet(SdkSystemSetting.AWS_CONTAINER_CREDENTIALS_RELATIVE_URI);
        return inContainer && !profile.containsKey("aws_access_key_id")
                ? S3Errors.naming("the role of the container", ContainerCredentialsProvider.create())
                : null;
    }

    private static boolean isSet(SdkSystemSetting setting) {
        return !setting.getStringValue().orElse("").isBlank();
    }
}
