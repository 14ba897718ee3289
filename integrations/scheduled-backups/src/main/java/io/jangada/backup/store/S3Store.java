package io.jangada.backup.store;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URI;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkClientException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.TlsTrustManagersProvider;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.AwsProfileRegionProvider;
import software.amazon.awssdk.regions.providers.AwsRegionProviderChain;
import software.amazon.awssdk.regions.providers.SystemSettingsRegionProvider;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.StringUtils;

/** Objects in a bucket of AWS S3 or of a compatible store. The SDK finds the credentials, and repeats failed calls. */
final class S3Store implements ObjectStore {
    /** S3 demands 5 MiB for each part but the last. An attempt to send one must end within its time limit. */
    static final long MIN_PART_BYTES = 8 << 20;

    private static final int MAX_PARTS = 10_000;
    private static final Duration CONNECT_LIMIT = Duration.ofSeconds(3);
    private static final Duration SILENCE_LIMIT = Duration.ofMinutes(1);
    private static final Duration ATTEMPT_LIMIT = Duration.ofMinutes(2);

    /** A service joins the parts of an upload before it answers, and can be silent meanwhile. */
    private static final Duration COMPLETION_LIMIT = Duration.ofMinutes(30);

    private static final long MIN_BYTES_PER_SECOND = 16 << 10;
    private static final int CONFLICT_ATTEMPTS = 3;
    private static final int CONFLICT = 409;
    private static final int PRECONDITION_FAILED = 412;
    private static final int NOT_IMPLEMENTED = 501;
    private static final int BAD_GATEWAY = 502;
    private static final int GATEWAY_TIMEOUT = 504;
    private static final int PAGE_ATTEMPTS = 3;
    private static final String UNSUPPORTED = ".*(NotImplemented|NotSupported|Unsupported).*|Invalid(Argument|Request)";

    private final S3Client client;

    /** Has only the limit of each request, because the service is silent while data drains from the network. */
    private final S3Client uploads;

    private final String bucket;
    private final String prefix;
    private final S3Errors errors;

    /** The condition of writes; null after the store has answered that it has no conditional writes. */
    private volatile @Nullable String ifNoneMatch = "*";

    private S3Store(S3Client client, S3Client uploads, String bucket, String prefix, S3Errors errors) {
        this.client = client;
        this.uploads = uploads;
        this.bucket = bucket;
        this.prefix = prefix;
        this.errors = errors;
    }

    static ObjectStore open(String bucket, String prefix) throws IOException {
        String url = "s3://" + bucket + "/" + prefix.replaceFirst("/$", "");
        URI endpoint;
        AwsSettings settings;
        // By default, Java keeps only five idle connections, so parallel downloads would repeat their handshakes.
        System.getProperties().putIfAbsent("http.maxConnections", String.valueOf(ObjectDownloads.AHEAD_OBJECTS));
        try (S3Client probe = builder(null, SILENCE_LIMIT).build()) {
            settings = new AwsSettings();
            endpoint = probe.serviceClientConfiguration().endpointOverride().orElse(null);
        } catch (RuntimeException e) {
            throw S3Errors.wrongSettings(url);
        }
        if (endpoint != null && (endpoint.getHost() == null || endpoint.getRawUserInfo() != null)) {
            throw S3Errors.wrongSettings(url);
        }
        TlsTrustManagersProvider authorities = settings.authorities();
        AwsCredentialsProvider role = settings.role();
        boolean pathStyle = settings.usesPathStyle(endpoint != null);
        Function<Duration, S3Client> clients = silenceLimit -> builder(authorities, silenceLimit)
                .credentialsProvider(role)
                .forcePathStyle(pathStyle)
                .crossRegionAccessEnabled(endpoint == null)
                .build();
        S3Errors errors = new S3Errors(url + (endpoint == null ? "" : " at " + endpoint));
        return new S3Store(clients.apply(SILENCE_LIMIT), clients.apply(COMPLETION_LIMIT), bucket, prefix, errors);
    }

    /** Many compatible stores reject the newer checksums and the chunked encoding. All of them check MD5. */
    private static S3ClientBuilder builder(@Nullable TlsTrustManagersProvider authorities, Duration silenceLimit) {
        return S3Client.builder()
                .region(region())
                .httpClientBuilder(UrlConnectionHttpClient.builder()
                        .tlsTrustManagersProvider(authorities)
                        .connectionTimeout(CONNECT_LIMIT)
                        .socketTimeout(silenceLimit))
                .overrideConfiguration(calls -> calls.apiCallAttemptTimeout(ATTEMPT_LIMIT))
                .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
                .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
                .serviceConfiguration(service -> service.chunkedEncodingEnabled(false));
    }

    private static Region region() {
        try {
            return new AwsRegionProviderChain(new SystemSettingsRegionProvider(), new AwsProfileRegionProvider())
                    .getRegion();
        } catch (SdkClientException e) {
            // AWS redirects to the region of the bucket, and this is the default of other stores.
            return Region.US_EAST_1;
        }
    }

    @Override
    public boolean create(String name, ObjectContent content) throws IOException {
        return create(name, content, ifNoneMatch, CONFLICT_ATTEMPTS);
    }

    private boolean create(String name, ObjectContent content, @Nullable String condition, int attempts)
            throws IOException {
        try {
            if (content.bytes() <= MIN_PART_BYTES) {
                String md5 = md5(content, 0, content.bytes());
                uploads.putObject(
                        put -> put.bucket(bucket)
                                .key(prefix + name)
                                .contentMD5(md5)
                                .ifNoneMatch(condition)
                                .overrideConfiguration(call -> call.apiCallAttemptTimeout(limitOf(content.bytes()))),
                        body(content, 0, content.bytes()));
            } else {
                createInParts(prefix + name, content, condition);
            }
            return true;
        } catch (RuntimeException e) {
            int status = e instanceof S3Exception refused ? refused.statusCode() : 0;
            if (status == PRECONDITION_FAILED) {
                return false;
            }
            if (condition != null
                    && (status == NOT_IMPLEMENTED || S3Errors.codeOf(e).matches(UNSUPPORTED))) {
                // The name of a backup determines its content, so replacing one does no harm.
                boolean created = create(name, content, null, attempts);
                ifNoneMatch = null;
                return created;
            }
            if (status == CONFLICT && attempts > 1) {
                // Another write of this name was in progress. S3 demands a new upload of all parts.
                return create(name, content, condition, attempts - 1);
            }
            throw errors.of("write to", e);
        }
    }

    /** Returns the size of all parts but the last. Some stores demand that they are equal. */
    static long partBytes(long objectBytes) {
        return Math.max(MIN_PART_BYTES, (objectBytes + MAX_PARTS - 1) / MAX_PARTS);
    }

    private void createInParts(String key, ObjectContent content, @Nullable String condition) throws IOException {
        String upload = client.createMultipartUpload(
                        start -> start.bucket(bucket).key(key))
                .uploadId();
        List<CompletedPart> parts = new ArrayList<>();
        try {
            long partBytes = partBytes(content.bytes());
            for (long from = 0; from < content.bytes(); from += partBytes) {
                int number = parts.size() + 1;
                long length = Math.min(partBytes, content.bytes() - from);
                String md5 = md5(content, from, length);
                String tag = uploads.uploadPart(
                                part -> part.bucket(bucket)
                                        .key(key)
                                        .uploadId(upload)
                                        .partNumber(number)
                                        .contentMD5(md5)
                                        .overrideConfiguration(call -> call.apiCallAttemptTimeout(limitOf(length))),
                                body(content, from, length))
                        .eTag();
                parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
            }
        } catch (IOException | RuntimeException e) {
            abort(key, upload, e);
            throw e;
        }
        complete(key, upload, parts, condition);
    }

    private void complete(String key, String upload, List<CompletedPart> parts, @Nullable String condition) {
        try {
            uploads.completeMultipartUpload(end -> end.bucket(bucket)
                    .key(key)
                    .uploadId(upload)
                    .ifNoneMatch(condition)
                    .multipartUpload(all -> all.parts(parts))
                    .overrideConfiguration(call -> call.apiCallAttemptTimeout(COMPLETION_LIMIT)));
        } catch (RuntimeException e) {
            // An attempt whose answer was lost, as at a proxy, can have succeeded or still be in progress.
            boolean repeated = S3Errors.wasRepeated(e);
            int status = e instanceof S3Exception refused ? refused.statusCode() : 0;
            boolean unanswered = status == 0 || status == BAD_GATEWAY || status == GATEWAY_TIMEOUT;
            if ((repeated || unanswered) && status != PRECONDITION_FAILED && exists(key)) {
                return;
            }
            if (!unanswered && !(repeated && status == CONFLICT)) {
                abort(key, upload, e);
            }
            throw e;
        }
    }

    /** Uses a listing, because servers have no permission to read objects. */
    private boolean exists(String key) {
        return client.listObjectsV2(list -> list.bucket(bucket).prefix(key)).contents().stream()
                .anyMatch(object -> object.key().equals(key));
    }

    private void abort(String key, String upload, Exception failure) {
        try {
            client.abortMultipartUpload(abort -> abort.bucket(bucket).key(key).uploadId(upload));
        } catch (RuntimeException aborting) {
            failure.addSuppressed(aborting);
        }
    }

    /** Returns the time limit for one attempt to send this many bytes. */
    private static Duration limitOf(long bytes) {
        return SILENCE_LIMIT.plusSeconds(bytes / MIN_BYTES_PER_SECOND);
    }

    private static RequestBody body(ObjectContent content, long from, long length) {
        return RequestBody.fromContentProvider(
                () -> content.ranges().open(from, length), length, "application/octet-stream");
    }

    private static String md5(ObjectContent content, long from, long length) throws IOException {
        try (DigestInputStream in =
                new DigestInputStream(content.ranges().open(from, length), MessageDigest.getInstance("MD5"))) {
            in.transferTo(OutputStream.nullOutputStream());
            return Base64.getEncoder().encodeToString(in.getMessageDigest().digest());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("this Java has no MD5", e);
        }
    }

    @Override
    public @Nullable InputStream read(String name) throws IOException {
        return read(name, 0);
    }

    @Override
    public @Nullable InputStream read(String name, long offset) throws IOException {
        try {
            ResponseInputStream<GetObjectResponse> in = client.getObject(
                    get -> get.bucket(bucket).key(prefix + name).range(offset == 0 ? null : "bytes=" + offset + "-"));
            // A server may ignore the range (RFC 9110, §14.2).
            return ArrayInput.skipping(in, in.response().contentRange() == null ? offset : 0);
        } catch (NoSuchKeyException e) {
            return null;
        } catch (RuntimeException e) {
            throw errors.of("read", e);
        }
    }

    @Override
    public void list(String folder, String after, Visitor visitor) throws IOException {
        String start = prefix + folder;
        String previous = "";
        ListObjectsV2Response page = null;
        do {
            page = page(start, after, page == null ? null : page.nextContinuationToken(), PAGE_ATTEMPTS);
            NavigableMap<String, Long> found = new TreeMap<>();
            page.contents().forEach(object -> found.put(object.key(), object.size()));
            page.commonPrefixes().forEach(subfolder -> found.put(subfolder.prefix(), 0L));
            // Some stores ignore start-after, and consoles create an empty object for a folder.
            found.headMap(start + after, true).clear();
            found.remove(previous);
            if (found.lowerKey(previous) != null
                    || (Boolean.TRUE.equals(page.isTruncated()) && StringUtils.isEmpty(page.nextContinuationToken()))) {
                throw new ArchiveException("cannot list the archive " + errors.place() + ": its pages are incomplete"
                        + " or not sorted. Use a store and a type of bucket with a sorted ListObjectsV2");
            }
            previous = found.isEmpty() ? previous : found.lastKey();
            for (Map.Entry<String, Long> entry : found.entrySet()) {
                if (!visitor.visit(entry.getKey().substring(start.length()), entry.getValue())) {
                    return;
                }
            }
        } while (!StringUtils.isEmpty(page.nextContinuationToken()));
    }

    private ListObjectsV2Response page(String start, String after, @Nullable String token, int attempts)
            throws IOException {
        try {
            ListObjectsV2Response page = client.listObjectsV2(list -> list.bucket(bucket)
                    .prefix(start)
                    .delimiter("/")
                    .startAfter(after.isEmpty() ? null : start + after)
                    .continuationToken(token));
            if (page.isTruncated() == null && page.name() == null) {
                // The SDK takes a connection that closes after the headers for an empty last page.
                throw SdkClientException.builder()
                        .cause(new EOFException("the answer has no listing"))
                        .numAttempts(1)
                        .build();
            }
            return page;
        } catch (RuntimeException e) {
            // The SDK does not repeat a request whose answer is truncated.
            if (attempts > 1 && S3Errors.isUnanswered(e) && !S3Errors.wasRepeated(e)) {
                return page(start, after, token, attempts - 1);
            }
            throw errors.of("list", e);
        }
    }

    @Override
    public void delete(String name) throws IOException {
        try {
            client.deleteObject(delete -> delete.bucket(bucket).key(prefix + name));
        } catch (RuntimeException e) {
            // Unlike AWS, some stores report a missing object.
            if (!S3Errors.codeOf(e).equals("NoSuchKey")) {
                throw errors.of("delete from", e);
            }
        }
    }

    @Override
    public void close() {
        client.close();
        uploads.close();
    }
}
