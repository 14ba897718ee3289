package io.jangada.server.observe;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.model.Damage;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import io.jangada.etcd.rpc.AlarmRequest;
import io.jangada.etcd.rpc.AlarmResponse;
import io.jangada.etcd.rpc.AlarmType;
import io.jangada.etcd.rpc.MaintenanceGrpc;
import io.jangada.server.api.TestPort;
import io.jangada.server.net.Limit;
import io.jangada.server.net.ServerError;
import io.jangada.server.net.ServerException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the probes of Kubernetes. The texts are those of etcd 3.5. */
class HealthProbesTest {
    private final TestPort port = new TestPort();
    private final HttpClient client = HttpClient.newHttpClient();

    @AfterEach
    void close() {
        port.close();
    }

    @Test
    void aWorkingMemberIsLiveAndReady() throws Exception {
        assertThat(get("/livez")).isEqualTo("200 ok\n");
        assertThat(get("/readyz")).isEqualTo("200 ok\n");
        assertThat(get("/livez?verbose")).isEqualTo("200 [+]serializable_read ok\nok\n");
        assertThat(get("/readyz?verbose")).isEqualTo("""
                        200 [+]data_corruption ok
                        [+]serializable_read ok
                        [+]linearizable_read ok
                        [+]non_learner ok
                        ok
                        """);
    }

    @Test
    void aStartedMemberIsReadyAfterItsFirstComparison() throws Exception {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        try {
            port.backend().rebuild().begin(timer).get();
        } finally {
            timer.shutdown();
        }
        assertThat(get("/readyz")).startsWith("503 [-]data_corruption failed: this member still compares");
        assertThat(get("/livez")).isEqualTo("200 ok\n");

        port.backend().rebuild().compared();

        assertThat(get("/readyz")).isEqualTo("200 ok\n");
    }

    @Test
    void aMemberWithCorruptDataIsNotReady() throws Exception {
        AlarmResponse raised = port.client()
                .build(MaintenanceGrpc.MaintenanceBlockingStub.class)
                .alarm(AlarmRequest.newBuilder()
                        .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                        .setAlarm(AlarmType.CORRUPT)
                        .build());
        assertThat(raised.getAlarmsCount()).isEqualTo(1);
        assertThat(get("/readyz/data_corruption")).isEqualTo("503 [-]data_corruption failed: alarm CORRUPT\n");
        assertThat(get("/health")).isEqualTo("503 {\"health\":\"false\",\"reason\":\"ALARM CORRUPT\"}");
        assertThat(get("/health?exclude=CORRUPT")).startsWith("200 ");
    }

    @Test
    void withoutALeaderTheMemberIsLiveButNotReady() throws Exception {
        port.node().lead(NodeId.NONE, 4);
        assertThat(get("/livez")).isEqualTo("200 ok\n");
        assertThat(get("/readyz")).isEqualTo("""
                        503 [+]data_corruption ok
                        [+]serializable_read ok
                        [-]linearizable_read failed: etcdserver: no leader
                        [+]non_learner ok
                        """);
        assertThat(get("/readyz/linearizable_read"))
                .isEqualTo("503 [-]linearizable_read failed: etcdserver: no leader\n");
        assertThat(get("/readyz/serializable_read")).isEqualTo("200 ok\n");
    }

    @Test
    void withoutAMajorityTheMemberIsLiveButNotReady() throws Exception {
        port.node().failNext(new ServerException(Limit.PENDING_REQUESTS));
        assertThat(get("/livez")).isEqualTo("200 ok\n");
        assertThat(get("/readyz?exclude=data_corruption&exclude=serializable_read&exclude=non_learner"))
                .isEqualTo("503 [-]linearizable_read failed: etcdserver: too many requests\n");
        try (TestPort hasty = new TestPort(Duration.ofMillis(100))) {
            hasty.node().hangNext();
            assertThat(get(hasty, "/readyz/linearizable_read"))
                    .isEqualTo("503 [-]linearizable_read failed: etcdserver: request timed out\n");
        }
    }

    @Test
    void aMemberThatLagsReportsItsProgress() throws Exception {
        port.node().lead(NodeId.of(0x22), 4);
        port.node().lagBehind(7);
        port.node().failNext(new ServerException(ServerError.TIMED_OUT));
        long applied = port.node().status().appliedIndex();
        assertThat(get("/readyz/linearizable_read"))
                .isEqualTo("503 [-]linearizable_read failed: etcdserver: request timed out. This member follows a"
                        + " leader, and has applied entry " + applied + " of at least " + (applied + 7) + "\n");
    }

    @Test
    void aFailedNodeIsNotLive() throws Exception {
        port.node().fail(new IOException("disk broken"));
        for (String path : List.of("/livez", "/livez/serializable_read", "/readyz/serializable_read")) {
            assertThat(get(path))
                    .isEqualTo(
                            "503 [-]serializable_read failed: the node has failed: java.io.IOException: disk broken\n");
        }
    }

    @Test
    void aMemberThatLacksEntriesIsNotReady() throws Exception {
        port.node().lose(new Damage(5, 9, Promised.NOTHING, List.of(), List.of()));
        assertThat(get("/livez")).isEqualTo("200 ok\n");
        assertThat(get("/readyz?exclude=linearizable_read"))
                .isEqualTo(
                        "503 [-]data_corruption failed: the log lacks entries 5 to 9, which this member requests from"
                                + " others\n[+]serializable_read ok\n[+]non_learner ok\n");
    }

    @Test
    void aLearnerIsNotReady() throws Exception {
        port.node().become(Membership.ofVoters(NodeId.of(0x22)));
        assertThat(get("/livez")).isEqualTo("200 ok\n");
        assertThat(get("/readyz/non_learner")).isEqualTo("503 [-]non_learner failed: not supported for learner\n");
        assertThat(get("/readyz?exclude=non_learner")).isEqualTo("200 ok\n");
    }

    @Test
    void unknownChecksCanBeExcludedButNotRequested() throws Exception {
        assertThat(get("/readyz?exclude=other&exclude=&verbose=1")).startsWith("200 [+]data_corruption ok\n");
        assertThat(get("/readyz/other")).startsWith("404 ");
        assertThat(get("/livez/non_learner")).startsWith("404 ");
    }

    @Test
    void otherMethodsAreRejected() throws Exception {
        for (String path : List.of("/livez", "/readyz", "/readyz/non_learner")) {
            HttpResponse<String> posted = client.send(
                    request(port, path).POST(BodyPublishers.noBody()).build(), BodyHandlers.ofString());
            assertThat(posted.statusCode()).isEqualTo(405);
            assertThat(posted.headers().firstValue("allow")).hasValue("GET");
        }
    }

    private String get(String path) throws IOException, InterruptedException {
        return get(port, path);
    }

    /** Returns the status and the body. */
    private String get(TestPort server, String path) throws IOException, InterruptedException {
        HttpResponse<String> response = client.send(request(server, path).GET().build(), BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private static HttpRequest.Builder request(TestPort server, String path) {
        return HttpRequest.newBuilder(URI.create("http://" + server.authority() + path));
    }
}
