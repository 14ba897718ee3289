package io.jangada.backup.store;

import io.jangada.api.internal.DurableFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The place of an archive: {@code file:FOLDER} or {@code s3://BUCKET/PREFIX}. Its text has no secrets. */
public final class ArchiveUrl {
    private static final String FILE = "file:";
    private static final Pattern SCHEME = Pattern.compile("(?is)(file|s3):.*|[a-z][a-z0-9+.-]*://.*");
    private static final Pattern BUCKET = Pattern.compile("(?i)s3://([a-z0-9][a-z0-9._-]{1,254})((?:/[^/]+)*)/*");

    private final @Nullable Path folder;
    private final String bucket;
    private final String prefix;

    private ArchiveUrl(@Nullable Path folder, String bucket, String prefix) {
        this.folder = folder;
        this.bucket = bucket;
        this.prefix = prefix;
    }

    /** Returns whether the text is meant as a URL, and not as the name of a file. */
    public static boolean isUrl(String text) {
        return SCHEME.matcher(text).matches();
    }

    /** Throws {@link IllegalArgumentException} if the URL is invalid. The message does not repeat the URL. */
    public static ArchiveUrl parse(String text) {
        if (text.regionMatches(true, 0, FILE, 0, FILE.length())) {
            return new ArchiveUrl(folder(text.substring(FILE.length())), "", "");
        }
        if (isUrl(text) && (text.contains("@") || text.contains("?"))) {
            throw new IllegalArgumentException("it cannot have credentials or parameters. Set the variables"
                    + " AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_REGION and AWS_ENDPOINT_URL");
        }
        Matcher parts = BUCKET.matcher(text);
        if (!parts.matches() || text.matches(".*/\\.\\.?(/.*)?")) {
            throw new IllegalArgumentException("it must be file:/FOLDER or s3://BUCKET/PREFIX. For a folder, put file:"
                    + " before its path. For a store other than AWS, set its address in the variable AWS_ENDPOINT_URL");
        }
        String path = parts.group(2);
        return new ArchiveUrl(null, parts.group(1), path.isEmpty() ? "" : path.substring(1) + "/");
    }

    private static Path folder(String path) {
        if (path.isBlank() || path.startsWith("~") || (path.startsWith("//") && !path.startsWith("///"))) {
            throw new IllegalArgumentException(
                    "it must name a folder of this machine, as in file:/var/backups/jangada");
        }
        // A URL has slashes before the drive, as in file:///C:/backups.
        return Path.of(DurableFiles.WINDOWS ? path.replaceFirst("^/+(?=[A-Za-z]:)", "") : path)
                .toAbsolutePath()
                .normalize();
    }

    /** Returns the folder; null for a bucket. */
    public @Nullable Path folder() {
        return folder;
    }

    /** Returns the store, without contacting it. */
    public ObjectStore open(DiskRoom room) throws IOException {
        if (folder != null) {
            return new FolderStore(folder, room);
        }
        try {
            return S3Store.open(bucket, prefix);
        } catch (NoClassDefFoundError e) {
            throw new ArchiveException(
                    "cannot use " + this + ": the SDK of AWS is missing. Add the dependencies"
                            + " software.amazon.awssdk:s3 and software.amazon.awssdk:url-connection-client",
                    e);
        }
    }

    @Override
    public String toString() {
        return folder == null ? ("s3://" + bucket + "/" + prefix).replaceFirst("/$", "") : FILE + folder;
    }
}
