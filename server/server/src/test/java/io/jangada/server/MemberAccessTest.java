package io.jangada.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.server.config.Setting;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The calls that real members answer after a join or a restart. */
@Timeout(180)
class MemberAccessTest {
    private static final String READ = "{'key':'a2V5','serializable':true}";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @Test
    void aMemberJoinsAndAnswersOnlyUsersAndOnlyWithItsData(@TempDir Path folder) throws Exception {
        try (TestServers servers = new TestServers(folder, 2, Map.of())) {
            servers.start(0, Map.of(Setting.INITIAL_CLUSTER, "n1=" + servers.peerUrl(0)));
            String first = servers.address(0);
            post(first, "/v3/kv/put", "{'key':'a2V5'}", "");
            post(first, "/v3/auth/user/add", "{'name':'root','password':'secret'}", "");
            post(first, "/v3/auth/user/grant", "{'user':'root','role':'root'}", "");
            post(first, "/v3/auth/enable", "{}", "");
            String root = logIn(first);
            post(first, "/v3/cluster/member/add", "{'peerURLs':['" + servers.peerUrl(1) + "']}", root);
            servers.start(1, Map.of(Setting.INITIAL_CLUSTER_STATE, "existing"));
            String second = servers.address(1);
            assertThat(post(second, "/v3/kv/range", READ, "")).contains("user name is empty");

            for (String path : List.of(
                    "/v3/cluster/member/list",
                    "/v3/maintenance/status",
                    "/v3/maintenance/alarm",
                    "/console/api/state",
                    "/console/api/cluster")) {
                assertThat(post(second, path, "{}", "")).as(path).contains("user name is empty");
                assertThat(post(second, path, "{}", root)).as(path).doesNotContain("etcdserver:");
            }
            assertThat(post(second, "/v3/auth/status", "{}", "")).contains("\"enabled\":true");
            while (!post(second, "/console/api/cluster", "{}", root).contains("LEADER")) {
                Thread.sleep(50);
            }

            String ended = logIn(first);
            assertThat(post(second, "/v3/auth/logout", "{}", ended)).doesNotContain("etcdserver:");
            assertThat(post(first, "/v3/kv/put", "{'key':'a2V5'}", ended)).contains("invalid auth token");

            servers.stop(1, 0);
            servers.start(1);
            assertThat(post(second, "/v3/kv/range", READ, root)).contains("a2V5");
            assertThat(post(second, "/v3/kv/range", READ, "")).contains("user name is empty");
        }
    }

    @Test
    void aMemberThatNeverHadALeaderHasNoDataAfterARestart(@TempDir Path folder) throws Exception {
        Map<Setting, String> fast = Map.of(
                Setting.REQUEST_TIMEOUT, "1000", Setting.ELECTION_TIMEOUT, "100", Setting.HEARTBEAT_INTERVAL, "10");
        try (TestServers servers = new TestServers(folder, 3, fast)) {
            servers.start(0);
            servers.stop(0);
            servers.start(0);
            assertThat(post(servers.address(0), "/v3/kv/range", READ, ""))
                    .contains("no leader")
                    .doesNotContain("header");
        }
    }

    private String logIn(String address) throws Exception {
        return post(address, "/v3/auth/authenticate", "{'name':'root','password':'secret'}", "")
                .replaceAll("(?s).*\"token\":\"([^\"]*).*", "$1");
    }

    private String post(String address, String path, String body, String token) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + address + path))
                .header("authorization", token)
                .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }
}
