package io.jangada.backup.store;

import io.jangada.api.internal.SafeText;
import java.io.IOException;
import java.util.Objects;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Turns exceptions of the SDK into messages. These have no cause, because its text can contain credentials. */
record S3Errors(String place) {
    private static final String CREDENTIALS = "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";

    static ArchiveException wrongSettings(String url) {
        return new ArchiveException("cannot use the archive " + url + ": the settings for S3 are invalid."
                + " AWS_ENDPOINT_URL must be like https://HOST:PORT, without credentials. Also check AWS_REGION and"
                + " the file ~/.aws/config");
    }

    ArchiveException of(String action, RuntimeException failure) {
        return new ArchiveException("cannot " + action + " the archive " + place + ": " + reason(failure));
    }

    private static String reason(RuntimeException failure) {
        if (failure instanceof S3Exception refused && refused.awsErrorDetails() != null) {
            String code = Objects.requireNonNullElse(refused.awsErrorDetails().errorCode(), "");
            return ("the store answers " + refused.statusCode() + " " + SafeText.escape(code, 60)).strip() + ". "
                    + remedy(code);
        }
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException) {
                return cause.getClass().getSimpleName() + ": " + SafeText.escape(cause.getMessage(), 200)
                        + ". Check that the store runs, and its address in AWS_ENDPOINT_URL";
            }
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
            case "RequestTimeTooSkewed" -> "Correct the clock of this machine";
            default -> "Check the health and the free space of the store, and its address in AWS_ENDPOINT_URL";
        };
    }
}
