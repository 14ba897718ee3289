package io.jangada.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.api.TestPort;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Tests the JSON gateway with the JDK's HTTP client. Most expected responses were recorded from etcd 3.4.23; "…" stands
 * for the rest of the header.
 */
class JsonGatewayTest {
    private static final String HEADER = "\"header\":{\"cluster_id\":\"51966\",\"member_id\":\"17\"";

    private final TestPort port = new TestPort();
    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @AfterEach
    void close() {
        port.close();
    }

    @Test
    void keysAndValuesAreEncodedInBase64() throws Exception {
        assertThat(post("kv/put", "{'key':'Zm9v','value':'YmFy'}")).isEqualTo("200 {…,'revision':'2'}}");
        assertThat(post("kv/range", "{'key':'Zm9v'}"))
                .isEqualTo("200 {…,'revision':'2'},'kvs':[{'key':'Zm9v','create_revision':'2','mod_revision':'2',"
                        + "'version':'1','value':'YmFy'}],'count':'1'}");
        assertThat(post("kv/deleterange", "{'key':'eA=='}")).isEqualTo("200 {…,'revision':'2'}}");
    }

    @Test
    void fieldsAndEnumsHaveTwoFormsInRequests() throws Exception {
        put(3);
        String last = "200 {…,'revision':'4'},'kvs':[{'key':'azI=','create_revision':'4','mod_revision':'4',"
                + "'version':'1','value':'dg=='}],'more':true,'count':'3'}";
        assertThat(post(
                        "kv/range",
                        "{'key':'aw==','range_end':'bA==','limit':1,'sort_order':'DESCEND','sort_target':'KEY'}"))
                .isEqualTo(last);
        assertThat(post("kv/range", "{'key':'aw==','rangeEnd':'bA==','limit':'1','sortOrder':2,'sortTarget':0}"))
                .isEqualTo(last);
    }

    @Test
    void leasesReturnWhatEtcdReturns() throws Exception {
        assertThat(post("lease/grant", "{'ID':7,'TTL':-5}")).isEqualTo("200 {…,'revision':'1'},'ID':'7','TTL':'2'}");
        assertThat(post("lease/grant", "{'ID':'7','TTL':'1'}")).isEqualTo(error(400, 9, "lease already exists"));
        assertThat(post("lease/keepalive", "{'ID':'7'}"))
                .isEqualTo("200 {'result':{…,'revision':'1'},'ID':'7','TTL':'2'}}\n");
        assertThat(post("lease/keepalive", "{'ID':999}")).isEqualTo("200 {'result':{…,'revision':'1'},'ID':'999'}}\n");
        assertThat(post("kv/lease/timetolive", "{'ID':999}"))
                .isEqualTo("200 {…,'revision':'1'},'ID':'999','TTL':'-1'}");
        assertThat(post("lease/leases", "")).isEqualTo("200 {…,'revision':'1'},'leases':[{'ID':'7'}]}");
        assertThat(post("kv/lease/revoke", "{'ID':7}")).isEqualTo("200 {…,'revision':'1'}}");
        assertThat(post("lease/revoke", "{'ID':7}")).isEqualTo(error(404, 5, "requested lease not found"));
    }

    @Test
    void transactionsReturnWhatEtcdReturns() throws Exception {
        assertThat(post("kv/txn", "{'compare':[{'key':'eA==','target':'VALUE','result':'NOT_EQUAL','value':'eQ=='}]}"))
                .isEqualTo("200 {…,'revision':'1'}}");
        assertThat(post("kv/txn", "{'success':[{}]}")).isEqualTo(error(400, 3, "key not found"));
        assertThat(post("kv/put", "{'key':'eA==','ignore_value':true}")).isEqualTo(error(400, 3, "key not found"));
        assertThat(post(
                        "kv/txn",
                        "{'compare':[{'key':'eA==','target':'CREATE','create_revision':'0'}],'success':"
                                + "[{'request_put':{'key':'eA==','value':'eQ=='}},{'requestRange':{'key':'eA=='}}]}"))
                .isEqualTo("200 {…,'revision':'2'},'succeeded':true,'responses':[{'response_put':{'header':"
                        + "{'revision':'2'}}},{'response_range':{'header':{'revision':'2'},'kvs':[{'key':'eA==',"
                        + "'create_revision':'2','mod_revision':'2','version':'1','value':'eQ=='}],'count':'1'}}]}");
    }

    @Test
    void transactionsCanBeNestedAsDeeplyAsInGrpc() throws Exception {
        assertThat(post("kv/txn", nestedTransactions(128))).startsWith("200 ");
        for (int depth : new int[] {129, 140, 10_000}) {
            assertThat(post("kv/txn", nestedTransactions(depth)))
                    .isEqualTo(error(400, 3, "too many operations in txn request"));
        }
    }

    private static String nestedTransactions(int depth) {
        return "{'success':[{'request_txn':".repeat(depth - 1) + "{'success':[{'request_range':{'key':'YQ=='}}]}"
                + "}]}".repeat(depth - 1);
    }

    @Test
    void errorsHaveTheFieldsOfAllVersionsOfEtcd() throws Exception {
        put(3);
        assertThat(post("kv/put", "{}")).isEqualTo(error(400, 3, "key is not provided"));
        assertThat(post("kv/put", "{'unknown':{'field':[1]}}")).isEqualTo(error(400, 3, "key is not provided"));
        assertThat(post("kv/compaction", "{'revision':2}")).isEqualTo("200 {…,'revision':'4'}}");
        assertThat(post("kv/compaction", "{'revision':2}"))
                .isEqualTo(error(400, 11, "mvcc: required revision has been compacted"));
        assertThat(post("kv/compaction", "{'revision':9}"))
                .isEqualTo(error(400, 11, "mvcc: required revision is a future revision"));
        assertThat(post("maintenance/transfer-leadership", "{'targetID':'99'}"))
                .isEqualTo(error(400, 9, "bad leader transferee"));
        assertThat(post("cluster/member/remove", "{'ID':'99'}")).isEqualTo(error(404, 5, "member not found"));
        assertThat(post("auth/authenticate", "{'name':'root','password':'x'}"))
                .isEqualTo(error(400, 9, "authentication is not enabled"));
        assertThat(post("auth/user/get", "{'name':'x'}")).isEqualTo(error(400, 9, "user name not found"));
        assertThat(post("auth/role/add", "{}")).isEqualTo(error(400, 3, "role name is empty"));
        assertThat(post("election/leader", "{'name':'eA=='}"))
                .isEqualTo("500 {'error':'election: no leader','code':2,'message':'election: no leader','details':[]}");
        port.node().failNext(new ServerException(Limit.PENDING_REQUESTS));
        assertThat(post("kv/range", "{'key':'eA=='}")).isEqualTo(error(429, 8, "too many requests"));
    }

    @Test
    void aWatchSendsOneObjectPerLine() throws Exception {
        put(1);
        HttpResponse<InputStream> response = client.send(
                request(
                        "/v3/watch",
                        BodyPublishers.ofString("{\"create_request\":{\"key\":\"aw==\",\"range_end\":\"bA==\"}}")),
                BodyHandlers.ofInputStream());
        assertThat(response.statusCode()).isEqualTo(200);
        try (BufferedReader lines =
                new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8))) {
            assertThat(plain(lines.readLine())).isEqualTo("{'result':{…,'revision':'2'},'created':true}}");
            put(1);
            assertThat(plain(lines.readLine()))
                    .isEqualTo("{'result':{…,'revision':'3'},'events':[{'kv':{'key':'azA=','create_revision':'2',"
                            + "'mod_revision':'3','version':'2','value':'dg=='}}]}}");
            assertThat(post("kv/deleterange", "{'key':'azA='}")).contains("'deleted':'1'");
            assertThat(plain(lines.readLine()))
                    .isEqualTo("{'result':{…,'revision':'4'},'events':[{'type':'DELETE','kv':{'key':'azA=',"
                            + "'mod_revision':'4'}}]}}");
            port.stop();
            assertThat(plain(lines.readLine()))
                    .isEqualTo("{'error':{'grpc_code':14,'http_code':503,'message':'etcdserver: server stopped',"
                            + "'http_status':'Service Unavailable'}}");
            assertThat(lines.readLine()).isNull();
        }
    }

    @Test
    void streamsEndWhenThereIsNothingToWaitFor() throws Exception {
        put(5);
        post("kv/compaction", "{'revision':5}");
        assertThat(post("watch", "{'create_request':{'key':'aw==','start_revision':'2'}}"))
                .isEqualTo("200 {'result':{…,'revision':'6'},'created':true}}\n"
                        + "{'result':{…},"
                        + "'canceled':true,'compact_revision':'5'}}\n");
        assertThat(post("watch", "{'progress_request':{}}"))
                .isEqualTo("200 {'result':{…,'revision':'6'},'watch_id':'-1'}}\n");
        assertThat(post("lease/keepalive", "{'ID':1}\n{'ID':2}").lines()).hasSize(2);
    }

    @Test
    void invalidJsonIsExplained() throws Exception {
        assertInvalid("{'key':", "End of input");
        assertInvalid("{'key':'YQ=='}}", "line 1 column 15");
        assertInvalid("{key:'YQ=='}", "line 1 column 3");
        assertInvalid("hello", "must be an object");
        assertInvalid("[]", "must be an object");
        assertInvalid("{'key':'plain text'}", "must be encoded in Base64");
        assertInvalid("{'key':'YQ==','lease':'many'}", "lease is 'many', but must be an integer");
        assertInvalid("{'lease':'a\\n\\u001b'}", "lease is 'a\\\\n\\\\u001b'");
        assertInvalid("{'key':'YQ=='}{'key':'YQ=='}", "more than one object");
        assertInvalid("{'x':[" + "0,".repeat(1_000_000) + "0]}", "more than 100000 values");
        assertInvalid("{'x':" + "[".repeat(50_000) + "]".repeat(50_000) + "}", "Nesting limit");
    }

    private void assertInvalid(String body, String explanation) throws Exception {
        String answer = post("kv/put", body);
        assertThat(answer)
                .startsWith("400 {'error':'the JSON request is invalid: ")
                .contains("'code':3")
                .contains(explanation)
                .doesNotContain("github");
    }

    @Test
    void requestsAboveTheSizeLimitAreRejected() throws Exception {
        for (int size : new int[] {1_700_000, 4_000_000}) {
            String value = Base64.getEncoder().encodeToString(new byte[size]);
            assertThat(post("kv/put", "{'key':'YQ==','value':'" + value + "'}"))
                    .as("%s bytes", size)
                    .isEqualTo(error(400, 3, "request is too large"));
        }
    }

    @Test
    void aReadMayExceedTheSizeOfAGrpcMessage() throws Exception {
        String value = Base64.getEncoder().encodeToString(new byte[5 << 19]);
        assertThat(post("kv/txn", "{'compare':[{'key':'YQ==','target':'VALUE','value':'" + value + "'}]}"))
                .startsWith("200 ");
    }

    @Test
    void otherMethodsAndPathsAreRejected() throws Exception {
        HttpResponse<String> got =
                client.send(HttpRequest.newBuilder(uri("/v3/kv/range")).GET().build(), BodyHandlers.ofString());
        assertThat(got.statusCode()).isEqualTo(405);
        assertThat(got.body()).isEqualTo("Method Not Allowed\n");
        assertThat(got.headers().firstValue("allow")).hasValue("POST");
        assertThat(post("nope", "{}")).isEqualTo("404 Not Found\n");
        assertThat(post("", "{}")).isEqualTo("404 Not Found\n");
    }

    /** Browsers add this header to each such request. */
    @Test
    void webPagesHaveNoAccess() throws Exception {
        HttpRequest fromPage = HttpRequest.newBuilder(uri("/v3/kv/put"))
                .header("Origin", "http://example.org")
                .header("Content-Type", "text/plain")
                .POST(BodyPublishers.ofString("{\"key\":\"YQ==\"}"))
                .build();
        assertThat(client.send(fromPage, BodyHandlers.ofString()).statusCode()).isEqualTo(403);
        assertThat(post("kv/range", "{'key':'YQ=='}")).isEqualTo("200 {…,'revision':'1'}}");
    }

    @Test
    void theHeaderAuthorizationContainsTheToken() throws Exception {
        assertThat(post("auth/user/add", "{'name':'root','options':{'no_password':true}}"))
                .startsWith("200 ");
        assertThat(post("auth/user/grant", "{'user':'root','role':'root'}")).startsWith("200 ");
        assertThat(post("auth/enable", "{}")).startsWith("200 ");
        assertThat(post("kv/range", "{'key':'YQ=='}")).isEqualTo(error(400, 3, "user name is empty"));
        for (Map.Entry<String, Integer> token :
                Map.of("x", 401, port.tokenOf("root"), 200).entrySet()) {
            HttpRequest request = HttpRequest.newBuilder(uri("/v3/kv/range"))
                    .header("Authorization", token.getKey())
                    .POST(BodyPublishers.ofString("{\"key\":\"YQ==\"}"))
                    .build();
            assertThat(client.send(request, BodyHandlers.ofString()).statusCode())
                    .isEqualTo(token.getValue());
        }
    }

    @Test
    void theFormerPathsOfEtcdWork() throws Exception {
        for (String prefix : List.of("/v3/", "/v3beta/", "/v3alpha/")) {
            HttpResponse<String> answer = client.send(
                    request(prefix + "kv/range", BodyPublishers.ofString("{\"key\":\"YQ==\"}")),
                    BodyHandlers.ofString());
            assertThat(answer.statusCode()).as(prefix).isEqualTo(200);
            assertThat(answer.headers().firstValue("content-type")).hasValue("application/json");
            assertThat(answer.body()).startsWith("{" + HEADER);
        }
    }

    /** Writes a new value of this number of keys, the first of which is "k0". */
    private void put(int keys) throws Exception {
        for (int i = 0; i < keys; i++) {
            String key = Base64.getEncoder().encodeToString(("k" + i).getBytes(StandardCharsets.UTF_8));
            post("kv/put", "{'key':'" + key + "','value':'dg=='}");
        }
    }

    private static String error(int http, int code, String text) {
        String message = "'etcdserver: " + text + "'";
        return http + " {'error':" + message + ",'code':" + code + ",'message':" + message + ",'details':[]}";
    }

    /** Sends a request and returns the status and the body. Quotes are single ones in both directions. */
    private String post(String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(
                request("/v3/" + path, BodyPublishers.ofString(body.replace('\'', '"'))), BodyHandlers.ofString());
        return response.statusCode() + " " + plain(response.body());
    }

    private static String plain(String json) {
        return json.replace(HEADER, "…").replace(",\"raft_term\":\"3\"", "").replace('"', '\'');
    }

    private HttpRequest request(String path, BodyPublisher body) {
        return HttpRequest.newBuilder(uri(path)).POST(body).build();
    }

    private URI uri(String path) {
        return URI.create("http://" + port.authority() + path);
    }
}
