package io.jangada.verify.golden;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Golden answers of the JSON gateway. */
final class GoldenJsonTest extends GoldenKvAnswers {
    private static final Pattern HEADER = Pattern.compile("\"header\":\\{[^}]*}");
    private static final Pattern CODE = Pattern.compile("\"code\":(\\d+)");
    private static final Pattern MESSAGE = Pattern.compile("\"message\":\"([^\"]*)\"");

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    GoldenJsonTest(Target target, GoldenTargets targets) {
        super(targets.shared(target));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return client.send(request.build(), BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(
                URI.create("http://" + members().endpoints().get(0) + "/v3/" + path));
    }

    /** Returns the answer without its header, or the code and the message of an error. */
    private String post(String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = send(request(path).POST(BodyPublishers.ofString(body.replace('\'', '"'))));
        String answer = response.body().strip();
        if (response.statusCode() == 200) {
            return HEADER.matcher(answer).replaceAll("header").replace('"', '\'');
        }
        Matcher code = CODE.matcher(answer);
        Matcher message = MESSAGE.matcher(answer);
        assertThat(code.find() && message.find()).as(answer).isTrue();
        assertThat(answer).as("the same text again").contains("\"error\":\"" + message.group(1));
        return code.group(1) + " " + message.group(1);
    }

    private String encodedKey(String name) {
        return Base64.getEncoder().encodeToString(key(name).toByteArray());
    }

    @Test
    void keysAndValues() throws Exception {
        String a = encodedKey("a");
        assertThat(post("kv/put", "{'key':'" + a + "','value':'MQ==','unknown':1}"))
                .isEqualTo("{header}");
        long revision = revision();
        assertThat(post("kv/range", "{'key':'" + a + "'}"))
                .isEqualTo("{header,'kvs':[{'key':'" + a + "','create_revision':'" + revision + "','mod_revision':'"
                        + revision + "','version':'1','value':'MQ=='}],'count':'1'}");
        assertThat(post("kv/deleterange", "{'key':'" + a + "'}")).isEqualTo("{header,'deleted':'1'}");
        assertThat(post("kv/deleterange", "{'key':'" + a + "'}")).isEqualTo("{header}");
    }

    @Test
    void aFalseComparisonOmitsTheResult() throws Exception {
        String compare = "{'compare':[{'key':'" + encodedKey("absent")
                + "','target':'VALUE','result':'NOT_EQUAL','value':'MQ=='}]}";
        assertThat(post("kv/txn", compare)).isEqualTo("{header}");
    }

    @Test
    void rejectedRequests() throws Exception {
        assertThat(post("kv/put", "{}")).isEqualTo("3 " + EMPTY_KEY);
        assertThat(post("kv/txn", "{'success':[{}]}")).isEqualTo("3 " + KEY_NOT_FOUND);
        assertThat(post("kv/compaction", "{'revision':'" + (revision() + 10) + "'}"))
                .isEqualTo("11 " + FUTURE);
        assertThat(post("lease/revoke", "{'ID':'999'}")).isEqualTo("5 " + LEASE_NOT_FOUND);
        assertThat(post("election/leader", "{'name':'" + encodedKey("none") + "'}"))
                .isEqualTo("2 election: no leader");
        assertThat(post("cluster/member/remove", "{'ID':'7'}")).isEqualTo("5 etcdserver: member not found");
        assertThat(post("auth/authenticate", "{'name':'a','password':'b'}"))
                .isEqualTo("9 etcdserver: authentication is not enabled");
        assertThat(post("auth/user/get", "{'name':'a'}")).isEqualTo("9 etcdserver: user name not found");
    }

    @Test
    void leases() throws Exception {
        String granted = post("lease/grant", "{'TTL':60}");
        assertThat(granted).matches("\\{header,'ID':'\\d+','TTL':'60'}");
        String id = granted.replaceAll(".*'ID':'(\\d+)'.*", "$1");
        assertThat(post("lease/grant", "{'TTL':'60','ID':'" + id + "'}"))
                .isEqualTo("9 etcdserver: lease already exists");
        assertThat(post("lease/keepalive", "{'ID':'" + id + "'}"))
                .isEqualTo("{'result':{header,'ID':'" + id + "','TTL':'60'}}");
        assertThat(post("kv/lease/revoke", "{'ID':'" + id + "'}")).isEqualTo("{header}");
        assertThat(post("lease/keepalive", "{'ID':'" + id + "'}")).isEqualTo("{'result':{header,'ID':'" + id + "'}}");
        assertThat(post("kv/lease/timetolive", "{'ID':'" + id + "'}"))
                .isEqualTo("{header,'ID':'" + id + "','TTL':'-1'}");
    }

    /** The stream of a watch stays open. */
    @Test
    void streamsSendOneObjectPerLine() throws Exception {
        HttpRequest watch = request("watch")
                .POST(BodyPublishers.ofString("{\"progress_request\":{}}"))
                .build();
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(
                client.send(watch, BodyHandlers.ofInputStream()).body(), StandardCharsets.UTF_8))) {
            assertThat(HEADER.matcher(lines.readLine()).replaceAll("header"))
                    .isEqualTo("{\"result\":{header,\"watch_id\":\"-1\"}}");
        }
    }

    @Test
    void onlyKnownPathsAcceptPosts() throws Exception {
        assertThat(send(request("kv/range").GET()).statusCode()).isEqualTo(405);
        assertThat(send(request("nope").POST(BodyPublishers.ofString("{}"))).statusCode())
                .isEqualTo(404);
    }
}
