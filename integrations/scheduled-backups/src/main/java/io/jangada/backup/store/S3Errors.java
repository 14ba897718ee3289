package io.jangada.backup.store;

import io.jangada.api.internal.SafeText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.cert.CertificateException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.exception.AwsServiceException;
import software.amazon.awssdk.core.exception.ApiCallAttemptTimeoutException;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Turns exceptions of the SDK into messages. These have no cause, because its text can contain credentials. */
record S3Errors(String place) {
    private static final String CREDENTIALS = "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";

    static ArchiveException wrongSettings(String url) {
        return new ArchiveException("cannot use the archive " + url + ": the settings for S3 are invalid."
                + " AWS_ENDPOINT_URL must be like https://HOST:PORT, without credentials. Also check AWS_REGION and"
                + " the file ~/.aws/config");
    }

    /** Returns a provider whose failures name the source of the credentials. */
    static AwsCredentialsProvider naming(String source, AwsCredentialsProvider provider) {
        return () -> {
            try {
                return provider.resolveCredentials();
            } catch (RuntimeException e) {
                AwsServiceException refused = causeOf(e, AwsServiceException.class);
                IOException broken = causeOf(e, IOException.class);
                throw new UncheckedIOException(new ArchiveException("there are no credentials from " + source + ": "
                        + (refused != null
                                ? "STS " + answer(refused)
                                : broken != null ? text(broken) : "the request for them has failed")
                        + ". Check this source, and that the trust policy of the role accepts this account"));
            }
        };
    }

    ArchiveException of(String action, RuntimeException failure) {
        String message = "cannot " + action + " the archive " + place + ": " + reason(failure);
        boolean temporary = failure instanceof S3Exception refused
                ? refused.statusCode() >= 500 || refused.isThrottlingException()
                : isUnanswered(failure);
        return temporary ? new StoreUnreachableException(message) : new ArchiveException(message);
    }

    /** Returns whether the answer is missing or truncated. The SDK does not wrap a failure at its first byte. */
    static boolean isUnanswered(RuntimeException failure) {
        return failure instanceof SdkClientException
                || (failure instanceof UncheckedIOException && !(failure.getCause() instanceof ArchiveException));
    }

    /** Returns whether the SDK may have sent the request more than once. */
    static boolean wasRepeated(RuntimeException failure) {
        return failure instanceof SdkException counted && !Objects.equals(counted.numAttempts(), 1);
    }

    /** Returns the error code in the answer of a server; empty if there is none. */
    static String codeOf(RuntimeException failure) {
        return failure instanceof AwsServiceException refused && refused.awsErrorDetails() != null
                ? Objects.requireNonNullElse(refused.awsErrorDetails().errorCode(), "")
                : "";
    }

    private static <T> @Nullable T causeOf(@Nullable Throwable failure, Class<T> type) {
        return failure == null || type.isInstance(failure) ? type.cast(failure) : causeOf(failure.getCause(), type);
    }

    private static String answer(AwsServiceException refused) {
        return ("answers " + refused.statusCode() + " " + SafeText.escape(codeOf(refused), 60)).strip();
    }

    private static String text(IOException failure) {
        return failure.getClass().getSimpleName() + ": " + SafeText.escape(failure.getMessage(), 200);
    }

    private static String reason(RuntimeException failure) {
        if (failure instanceof S3Exception refused) {
            return "the store " + answer(refused) + ". " + remedy(codeOf(refused));
        }
        if (causeOf(failure, ApiCallAttemptTimeoutException.class) != null) {
            return "the store has not answered in time. Check its load, the network, and AWS_ENDPOINT_URL";
        }
        IOException broken = causeOf(failure, IOException.class);
        if (broken instanceof ArchiveException) {
            return String.valueOf(broken.getMessage());
        }
        if (broken != null) {
            return text(broken)
                    + (causeOf(broken, CertificateException.class) == null
                            ? ". Check that the store runs, and its address in AWS_ENDPOINT_URL"
                            : ". Set AWS_CA_BUNDLE to a PEM file with the certificate authority of the store, and"
                                    + " check that its certificate is valid for the host in AWS_ENDPOINT_URL");
        }
        if (String.valueOf(failure.getMessage()).contains("Unable to load credentials")) {
            return "there are no credentials. Set " + CREDENTIALS;
        }
        return "the request has failed (" + failure.getClass().getSimpleName() + "). Check the store, and"
                + " AWS_ENDPOINT_URL, " + CREDENTIALS;
    }

    private static String remedy(String code) {
        return switch (code) {
            case "NoSuchBucket", "InvalidBucketName" -> "Create the bucket, or correct the URL";
            case "InvalidAccessKeyId", "SignatureDoesNotMatch" -> "Correct " + CREDENTIALS;
            case "ExpiredToken", "InvalidToken", "InvalidTokenId" -> "Renew the credentials and AWS_SESSION_TOKEN";
            case "AccessDenied" ->
                "Commands need s3:ListBucket and s3:GetObject. Servers need s3:ListBucket, s3:PutObject,"
                        + " s3:AbortMultipartUpload and s3:DeleteObject";
            case "AuthorizationHeaderMalformed", "PermanentRedirect" -> "Set AWS_REGION to the region of the bucket";
            case "SecondLevelDomainForbidden",
                    "PathStyleDomainForbidden",
                    "VirtualHostDomainRequired",
                    "InvalidPathAccess" -> "The bucket must be in the host name: set AWS_S3_ADDRESSING_STYLE=virtual";
            case "RequestTimeTooSkewed" -> "Correct the clock of this machine";
            default -> "Check the health and the free space of the store, and its address in AWS_ENDPOINT_URL";
        };
    }
}
