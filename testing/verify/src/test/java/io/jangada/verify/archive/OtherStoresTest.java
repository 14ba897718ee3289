package io.jangada.verify.archive;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import io.jangada.backup.store.ArchiveUrl;
import io.jangada.backup.store.DiskRoom;
import io.jangada.backup.store.ObjectContent;
import io.jangada.backup.store.ObjectDownloads;
import io.jangada.backup.store.ObjectStore;
import io.jangada.backup.store.StoreUnreachableException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Answers in which servers differ from AWS, broken connections, and roles. A scripted server gives the answers. */
@Isolated("sets system properties")
@Timeout(600)
@Tag("process")
final class OtherStoresTest {
    private static final ObjectContent TWO_PARTS = ObjectContent.of(new byte[(8 << 20) + 1]);

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final int port = server.getAddress().getPort();
    private final S3Settings settings = new S3Settings(port);
    private final ObjectStore store = ArchiveUrl.parse("s3://bucket").open(DiskRoom.ANY);
    private final List<HttpExchange> requests = new CopyOnWriteArrayList<>();
    private final List<HttpHandler> script = new CopyOnWriteArrayList<>();
    private final Path folder;

    OtherStoresTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        server.createContext("/", exchange -> {
            exchange.getRequestBody().readAllBytes();
            requests.add(exchange);
            script.remove(0).handle(exchange);
        });
        server.start();
    }

    @AfterEach
    void stop() {
        store.close();
        settings.close();
        server.stop(0);
    }

    /** Adds an answer. The connection closes at the character | in the body. */
    private void answer(int status, String body, String... header) {
        script.add(exchange -> {
            if (header.length > 0) {
                exchange.getResponseHeaders().add(header[0], header[1]);
            }
            exchange.sendResponseHeaders(status, body.replace("|", "").length());
            exchange.getResponseBody().write(body.split("\\|")[0].getBytes(UTF_8));
            exchange.getResponseBody().flush();
            exchange.getResponseBody().close();
        });
    }

    private static String error(String code) {
        return "<Error><Code>" + code + "</Code><Message>hunter2</Message></Error>";
    }

    private void page(String key, boolean truncated, String token) {
        answer(200, """
                <ListBucketResult><Contents><Key>%s</Key><Size>1</Size></Contents><IsTruncated>%s</IsTruncated>
                <NextContinuationToken>%s</NextContinuationToken>
                </ListBucketResult>""".formatted(key, truncated, token));
    }

    private List<String> headers(String name) {
        return requests.stream()
                .map(each -> String.valueOf(each.getRequestHeaders().getFirst(name)))
                .toList();
    }

    @Test
    void aDownloadResumesWithOrWithoutRanges() throws IOException {
        answer(200, "ab|cdef");
        answer(206, "cd|ef", "Content-Range", "bytes 2-5/6");
        for (int i = 0; i < 5; i++) {
            answer(502, "");
        }
        answer(200, "a|bcdef");
        answer(200, "abcdef");
        try (InputStream in = new ObjectDownloads(store, Runnable::run, nanos -> {}).open("name")) {
            assertThat(in).hasContent("abcdef");
        }
        assertThat(headers("Range")).startsWith("null", "bytes=2-", "bytes=4-");
    }

    @Test
    void aListingIsCompleteOrFails() throws IOException {
        page("a", true, "next");
        page("c|", true, "next");
        page("c", true, "next");
        page("c", true, "next");
        answer(200, "|<ListBucketResult/>");
        page("d", false, "");
        List<String> names = new ArrayList<>();
        store.list("", "b", (name, bytes) -> names.add(name));
        assertThat(names).containsExactly("c", "d");

        page("a", true, "");
        assertThatThrownBy(() -> store.list("", "", (name, bytes) -> true)).hasMessageContaining("incomplete");
        page("b", true, "next");
        page("a", false, "");
        assertThatThrownBy(() -> store.list("", "", (name, bytes) -> true)).hasMessageContaining("not sorted");
    }

    @ParameterizedTest
    @ValueSource(strings = {"NotImplemented", "UnsupportedHeader", "InvalidArgument"})
    void conditionsEndOnlyIfAWriteWorksWithoutThem(String code) throws IOException {
        ObjectContent content = ObjectContent.of(new byte[1]);
        for (int i = 0; i < 5; i++) {
            answer(i < 3 ? 400 : 200, i < 3 ? error(code) : "");
        }
        assertThatThrownBy(() -> store.create("a", content)).hasMessageContaining("400 " + code);
        assertThat(store.create("a", content)).isTrue();
        assertThat(store.create("b", content)).isTrue();
        assertThat(headers("If-None-Match")).containsExactly("*", "null", "*", "null", "null");
    }

    private void answerUpToTheCompletion() {
        answer(200, "<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>");
        answer(200, "", "ETag", "1");
        answer(200, "", "ETag", "2");
    }

    private List<String> methods() {
        return requests.stream().map(HttpExchange::getRequestMethod).toList();
    }

    @Test
    void aCompletionWithoutAnAnswerCountsIfTheObjectExists() throws IOException {
        answerUpToTheCompletion();
        answer(504, "");
        answer(404, error("NoSuchUpload"));
        page("a", false, "");

        assertThat(store.create("a", TWO_PARTS)).isTrue();
        assertThat(methods()).doesNotContain("DELETE");
    }

    @Test
    void anAnswerThatEndsAfterItsHeadersCountsAsLost() throws IOException {
        answerUpToTheCompletion();
        answer(200, "|<CompleteMultipartUploadResult/>");
        page("a", false, "");
        assertThat(store.create("a", TWO_PARTS)).isTrue();

        for (int i = 0; i < 3; i++) {
            answer(200, "|<ListBucketResult/>");
        }
        assertThatThrownBy(() -> store.list("", "", (_, _) -> true)).isInstanceOf(StoreUnreachableException.class);
    }

    @Test
    void anUploadIsAbortedOnlyIfTheServiceHasRejectedItsCompletion() {
        answerUpToTheCompletion();
        for (int i = 0; i < 3; i++) {
            answer(504, "");
        }
        page("ab", false, "");
        assertThatThrownBy(() -> store.create("a", TWO_PARTS)).hasMessageContaining("504");
        assertThat(methods()).doesNotContain("DELETE");

        answerUpToTheCompletion();
        answer(400, error("InvalidPart"));
        answer(200, "");
        assertThatThrownBy(() -> store.create("a", TWO_PARTS)).hasMessageContaining("InvalidPart");
        assertThat(methods()).endsWith("POST", "DELETE");
    }

    /** Delays the answer with this position in the script. */
    private void delay(int position, int seconds) {
        HttpHandler answer = script.get(position);
        script.set(position, exchange -> {
            LockSupport.parkNanos(Duration.ofSeconds(seconds).toNanos());
            answer.handle(exchange);
        });
    }

    @Test
    @Tag("release")
    void noRequestToASlowServiceIsRepeated() throws IOException {
        answerUpToTheCompletion();
        answer(200, "<CompleteMultipartUploadResult><ETag>1</ETag></CompleteMultipartUploadResult>");
        answer(200, "");
        page("a", false, "");
        delay(1, 15);
        delay(3, 70);
        delay(4, 15);
        delay(5, 15);

        assertThat(store.create("a", TWO_PARTS)).isTrue();
        assertThat(store.create("b", ObjectContent.EMPTY)).isTrue();
        store.list("", "", (name, bytes) -> true);
        assertThat(methods()).containsExactly("POST", "PUT", "PUT", "POST", "PUT", "GET");
    }

    @Test
    void aMissingObjectCountsAsDeleted() throws IOException {
        answer(404, error("NoSuchKey"));
        store.delete("name");
        answer(404, error("NoSuchBucket"));
        assertThatThrownBy(() -> store.delete("name")).hasMessageContaining("Create the bucket");
    }

    @Test
    void theBucketCanBeInTheHostName() throws IOException {
        answer(403, error("SecondLevelDomainForbidden"));
        assertThatThrownBy(() -> store.read("name")).hasMessageContaining("AWS_S3_ADDRESSING_STYLE=virtual");
        Path profile = Files.writeString(folder.resolve("config"), "[default]\ns3 =\n  addressing_style = virtual\n");
        for (var way : Map.of("AWS_S3_ADDRESSING_STYLE", "virtual", "AWS_CONFIG_FILE", profile.toString())
                .entrySet()) {
            page("a", false, "");
            assertThat(settings.listBackups(
                            folder,
                            Map.of("AWS_ENDPOINT_URL_S3", "http://localhost:" + port, way.getKey(), way.getValue())))
                    .contains("there are no backups");
            assertThat(headers("Host")).endsWith("bucket.localhost:" + port);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"AWS_ROLE_ARN", "the profile default", "the role of the container"})
    void aRejectedRoleIsNamed(String source) throws IOException {
        answer(403, "<ErrorResponse>" + error("AccessDenied") + "</ErrorResponse>");
        assertThat(settings.listBackups(folder, role(source)))
                .contains("no credentials from " + source, source.contains("container") ? "failed" : "403 AccessDenied")
                .doesNotContain("hunter2");
    }

    @Test
    void anAcceptedRoleSignsTheRequests() throws IOException {
        answer(200, """
                <AssumeRoleWithWebIdentityResponse><AssumeRoleWithWebIdentityResult><Credentials>
                <AccessKeyId>of-role</AccessKeyId><SecretAccessKey>a</SecretAccessKey><SessionToken>b</SessionToken>
                <Expiration>2200-01-01T00:00:00Z</Expiration>
                </Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>""");
        page("a", false, "");
        assertThat(settings.listBackups(folder, role("AWS_ROLE_ARN"))).contains("there are no backups");
        assertThat(headers("Authorization").get(1)).contains("Credential=of-role/");
    }

    private Map<String, String> role(String source) throws IOException {
        String role = "arn:aws:iam::000000000000:role/backup";
        String token = Files.writeString(folder.resolve("token"), "hunter2").toString();
        Path profile = Files.writeString(
                folder.resolve("config"), "[default]\nrole_arn=" + role + "\nweb_identity_token_file=" + token);
        Map<String, String> variables = new HashMap<>(Map.of("AWS_ACCESS_KEY_ID", "", "AWS_SECRET_ACCESS_KEY", ""));
        variables.putAll(
                switch (source) {
                    case "AWS_ROLE_ARN" -> Map.of(source, role, "AWS_WEB_IDENTITY_TOKEN_FILE", token);
                    case "the profile default" -> Map.of("AWS_CONFIG_FILE", profile.toString());
                    default -> Map.of("AWS_CONTAINER_CREDENTIALS_FULL_URI", "http://127.0.0.1:" + port);
                });
        return variables;
    }
}
