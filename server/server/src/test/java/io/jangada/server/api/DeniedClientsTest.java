package io.jangada.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.kv.model.AuthRequest;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.LeaseGrantRequest;
import io.jangada.kv.model.PutRequest;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clients without permission learn nothing: they get the same answer for an existing and a missing key, user, role or
 * lease.
 */
class DeniedClientsTest {
    private static final TestPort PORT = new TestPort();
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final Pattern KEY = Pattern.compile("<([^>]*)>");

    @BeforeAll
    static void addData() {
        TestUsers users = new TestUsers(PORT);
        users.add("guest");
        users.add("there");
        users.apply(new LeaseGrantRequest(11, 1_000));
        for (String key : List.of("there", "there/7")) {
            users.apply(new PutRequest(Bytes.of(key), Bytes.of("secret"), 11, false, false, false));
        }
        users.apply(new AuthRequest.AddUser("robot", ""));
    }

    @AfterAll
    static void close() {
        PORT.close();
    }

    /** Returns the status and the content of the answer. Names in angle brackets are keys, which are sent in Base64. */
    private static String answer(String call, String token) throws IOException, InterruptedException {
        String[] parts = call.split(" ", 2);
        String body = KEY.matcher(parts[1])
                .replaceAll(
                        key -> Base64.getEncoder().encodeToString(key.group(1).getBytes(StandardCharsets.UTF_8)));
        HttpResponse<String> response = CLIENT.send(
                HttpRequest.newBuilder(URI.create("http://" + PORT.authority() + "/v3/" + parts[0]))
                        .header("Authorization", token)
                        .POST(BodyPublishers.ofString(body.replace('\'', '"')))
                        .build(),
                BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private static void assertSame(String call, String token) throws IOException, InterruptedException {
        String existing = answer(call.replace("NAME", "there").replace("LEASE", "11"), token);
        assertThat(existing)
                .isEqualTo(answer(call.replace("NAME", "missing").replace("LEASE", "12"), token))
                .containsAnyOf("permission denied", "user name is empty", "invalid auth token", "authentication failed")
                .doesNotContain("secret", "there", "revision");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "kv/range {'key':'<NAME>'}",
                "kv/range {'key':'<NAME>','count_only':true}",
                "kv/range {'key':'<NAME>','revision':1}",
                "kv/range {'key':'<NAME>','revision':1000000}",
                "kv/range {'key':'<NAME>','serializable':true}",
                "kv/put {'key':'<NAME>','value':'<a>'}",
                "kv/put {'key':'<NAME>','ignore_value':true}",
                "kv/put {'key':'<NAME>','ignore_lease':true,'prev_kv':true}",
                "kv/deleterange {'key':'<NAME>','prev_kv':true}",
                "kv/txn {'compare':[{'key':'<NAME>','target':'VERSION','version':1}]}",
                "kv/txn {'success':[{'request_range':{'key':'<NAME>'}}]}",
                "lock/lock {'name':'<NAME>','lease':11}",
                "lock/unlock {'key':'<NAME>'}",
                "election/leader {'name':'<NAME>'}",
                "election/observe {'name':'<NAME>'}",
                "election/campaign {'name':'<NAME>','lease':11}",
                "election/proclaim {'leader':{'name':'<NAME>','key':'<NAME/7>','rev':4,'lease':11}}",
                "election/resign {'leader':{'name':'<NAME>','key':'<NAME/7>','rev':4,'lease':7}}",
                "auth/user/get {'name':'NAME'}",
                "auth/user/delete {'name':'NAME'}",
                "auth/user/changepw {'name':'NAME','password':'a'}",
                "auth/user/grant {'user':'NAME','role':'guest'}",
                "auth/role/get {'role':'NAME'}",
                "auth/role/delete {'role':'NAME'}",
            })
    void namesAreNotRevealed(String call) throws Exception {
        for (String token : List.of("", "invalid", PORT.tokenOf("guest"))) {
            assertSame(call, token);
        }
    }

    /** Each user may list all leases, but others may not. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "lease/timetolive {'ID':'LEASE','keys':true}",
                "lease/revoke {'ID':'LEASE'}",
                "lease/keepalive {'ID':'LEASE'}",
                "lease/grant {'ID':'LEASE','TTL':100}",
                "kv/put {'key':'<a>','lease':'LEASE'}",
            })
    void leasesAreNotRevealed(String call) throws Exception {
        for (String token : List.of("", "invalid")) {
            assertSame(call, token);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"there", "robot", "missing"})
    void loginsFailWithTheSameText(String user) throws Exception {
        assertThat(answer("auth/authenticate {'name':'" + user + "','password':'a'}", ""))
                .isEqualTo(answer("auth/authenticate {'name':'other','password':'a'}", ""))
                .contains("authentication failed, invalid user ID or password");
    }
}
