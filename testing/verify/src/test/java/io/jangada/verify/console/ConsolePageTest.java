package io.jangada.verify.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.jangada.api.ClusterId;
import io.jangada.core.model.NodeId;
import io.jangada.etcd.auth.Permission;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.AlarmRequest;
import io.jangada.etcd.rpc.AlarmType;
import io.jangada.etcd.rpc.AuthEnableRequest;
import io.jangada.etcd.rpc.AuthGrpc;
import io.jangada.etcd.rpc.AuthRoleAddRequest;
import io.jangada.etcd.rpc.AuthRoleGrantPermissionRequest;
import io.jangada.etcd.rpc.AuthUserAddRequest;
import io.jangada.etcd.rpc.AuthUserGrantRoleRequest;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.etcd.rpc.RequestOp;
import io.jangada.etcd.rpc.StatusRequest;
import io.jangada.etcd.rpc.TxnRequest;
import io.jangada.kv.BackupState;
import io.jangada.kv.KeyValueStore;
import io.jangada.ports.FreePorts;
import io.jangada.server.client.ServerEndpoint;
import io.jangada.server.data.BackupHeader;
import io.jangada.server.data.BackupWriter;
import io.jangada.verify.process.ChildProcess;
import io.jangada.verify.process.HealthProbe;
import io.jangada.verify.process.LocalCommand;
import io.jangada.verify.process.StartScript;
import io.jangada.verify.process.Waiting;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Uses the console of {@code jangada dev} in a real browser, only with the keyboard. The steps share one cluster and
 * one browser, because their starts take most of the time.
 *
 * <p>{@code -Dconsole.pictures=FOLDER} saves screenshots. {@code -Dconsole.keys=1000000} sets the number of keys.
 */
@Tag("release")
class ConsolePageTest {
    private static final int KEYS = Integer.getInteger("console.keys", 5_000);
    private static final long LARGE_REVISION = 1L << 60;
    private static final String SCRIPT = "<script>window.ran=1</script>";
    private static final String IMAGE = "<img src=x onerror='window.ran=1'>";
    private static final String JSON = "{\"replicas\":3,\"id\":12345678901234567890,\"zones\":[\"a\",\"b\"]}";

    private final Path folder;
    private final int port = FreePorts.takeRange(22);
    private final ServerEndpoint server = ServerEndpoint.parse("127.0.0.1:" + port, BrowserTab.LIMIT);

    ConsolePageTest(@TempDir Path folder) {
        this.folder = folder;
    }

    @Test
    void aUserSeesAndChangesTheCluster() throws IOException {
        Path browser = BrowserTab.program();
        String options = "-XX:TieredStopAtLevel=1 -Djangada.password.rounds=5000" + (KEYS > 100_000 ? " -Xmx1g" : "");
        try (ChildProcess dev = ChildProcess.start(
                        StartScript.command(
                                "dev", "--base-port", Integer.toString(port), "--election-timeout", "2000", "--backup"),
                        folder,
                        Map.of("JAVA_HOME", System.getProperty("java.home"), "JANGADA_JAVA_OPTS", options),
                        folder.resolve("dev.log"));
                BrowserTab tab = new BrowserTab(browser, folder)) {
            Waiting.until("dev serves", BrowserTab.LIMIT, () -> dev.log().contains("Ctrl-C stops"), dev::log);
            fill();
            tab.open(dev.log().replaceFirst("(?s).*Console: (\\S+).*", "$1"));
            tab.awaitText(".figures", "3 of 3");
            tab.awaitText("#archive", "up to date");
            tab.awaitText("main", "Restart"); // The states of the processes come in a separate answer.
            tabReachesEachControl(tab);
            browses(tab);
            keysStayText(tab);
            edits(tab);
            new KeySteps(tab, server).run(KEYS);
            showsTheIndex(tab);
            showsLocks(tab);
            showsLoad(tab);
            actsOnTheCluster(tab);
            fitsANarrowWindow(tab);
            showsAFailover(tab);
            new StateSteps(tab, this::node).run();
            createUsers();
            tab.open("http://127.0.0.1:" + port + "/console/?again#keys");
            limitsAUser(tab);
            keepsADraftUntilTheLogout(tab);
            allowsRoot(tab);
            logsInWithoutALeader(tab);
            assertThat(tab.errors()).isEmpty();
            staysOutOfFrames(tab);
        }
    }

    @Test
    void aSingleMemberStopsAndReturnsWithLargeRevisions() throws IOException {
        Path browser = BrowserTab.program();
        String url = "http://127.0.0.1:" + port;
        try (BrowserTab tab = new BrowserTab(browser, folder)) {
            try (ChildProcess member = startAlone("data")) {
                awaitHealth(member);
                tab.open(url + "/console/");
                tab.awaitText(".figures", "1 of 1");
                tab.awaitState("main", "live");
            }
            tab.awaitText("#banner", "The page shows the last known state");
            tab.awaitState("main", "stale");
            assertThat(tab.text("main")).doesNotContain("of 1", "Healthy", "No answer");
            restoreWithALargeRevision("restored");
            try (ChildProcess member = startAlone("restored")) {
                awaitHealth(member);
                showsLargeRevisionsExactly(tab);
                createUsers();
                logIn(tab, "reader");
                tab.awaitText(".figures", "1 of 1");
                tab.press("header", "Log out");
                tab.awaitText("body", "Log in to see the");
                assertThat(tab.text("body")).doesNotContain("of 1", "No answer", url, "There is no leader");
            }
            assertThat(tab.errors()).isEmpty();
        }
    }

    private ChildProcess startAlone(String data) throws IOException {
        String flags = "server --data-dir " + data + " --listen-client-urls http://127.0.0.1:" + port
                + " --listen-peer-urls http://127.0.0.1:" + (port + 1);
        String options = "-XX:TieredStopAtLevel=1 -Djangada.password.rounds=5000";
        return ChildProcess.start(
                StartScript.command(flags.split(" ")),
                folder,
                Map.of("JAVA_HOME", System.getProperty("java.home"), "JANGADA_JAVA_OPTS", options),
                folder.resolve("server.log"));
    }

    private void restoreWithALargeRevision(String data) throws IOException {
        ByteArrayOutputStream state = new ByteArrayOutputStream();
        try (KeyValueStore store = KeyValueStore.inMemory();
                BackupState empty = store.backup()) {
            empty.writeTo(state);
        }
        // The revision and the compact revision end the header (docs/internals/formats/store.md).
        byte[] raised = ByteBuffer.wrap(state.toByteArray())
                .putLong(24, LARGE_REVISION)
                .putLong(32, LARGE_REVISION)
                .array();
        Path backup = folder.resolve("large.backup");
        try (OutputStream out = Files.newOutputStream(backup)) {
            BackupHeader header = new BackupHeader(new ClusterId(1), NodeId.of(1), 0, 0, LARGE_REVISION, 1);
            BackupWriter.write(header, content -> content.write(raised), out);
        }
        ChildProcess.Finished restore = LocalCommand.run(
                "snapshot",
                "restore",
                backup.toString(),
                "--data-dir=" + folder.resolve(data),
                "--listen-peer-urls=http://127.0.0.1:" + (port + 1));
        assertThat(restore.exitCode()).as(restore.output()).isZero();
    }

    private void awaitHealth(ChildProcess member) {
        Waiting.until("health", BrowserTab.LIMIT, () -> HealthProbe.isHealthy("127.0.0.1:" + port), member::log);
    }

    /** Above 2^53, adjacent revisions can be equal as numbers of JavaScript. */
    private void showsLargeRevisionsExactly(BrowserTab tab) throws IOException {
        tab.evaluate("location.hash = 'keys?prefix=/app/&key=/app/large'");
        tab.awaitState("#changes", "live");
        String revision = "";
        for (String value : List.of("first", "second", "third")) {
            put("/app/large", value);
            assertThat(get("/app/large").get(0).getModRevision()).isGreaterThan(LARGE_REVISION);
            revision = String.format(Locale.US, "%,d", get("/app/large").get(0).getModRevision());
            tab.awaitText("#value", "changed at revision " + revision);
            tab.awaitText("#list", revision);
            tab.awaitText("#changes", revision);
        }
        tab.picture("large-keys");
        tab.press("header", "Cluster");
        tab.awaitText("#revision", revision);
        long applied =
                server.maintenance().status(StatusRequest.getDefaultInstance()).getRaftAppliedIndex();
        tab.awaitText(".indexes", String.format(Locale.US, "%,d", applied));
        tab.picture("large-cluster");
        tab.evaluate("history.back()");
        tab.press("#value", "2");
        tab.awaitText("#value pre", "second");
        tab.press("#value", "Show the current value");
        tab.press("#value", "Edit…");
        tab.type("value", "fourth");
        tab.confirm("Save");
        assertThat(get("/app/large").get(0).getVersion()).isEqualTo(4);
        tab.press("header", "Cluster");
    }

    private ServerEndpoint node(int number) {
        return ServerEndpoint.parse("127.0.0.1:" + (port + 10 * (number - 1)), BrowserTab.LIMIT);
    }

    private void fill() {
        for (int first = 0; first < KEYS; first += 125) {
            TxnRequest.Builder batch = TxnRequest.newBuilder();
            for (int i = first; i < first + 125; i++) {
                batch.addSuccess(RequestOp.newBuilder().setRequestPut(putOf("/jobs/%07d".formatted(i), "queued")));
            }
            var _ = server.kv().txn(batch.build());
        }
        put("/app/config", "first");
        put("/app/config", JSON);
        put("/app/binary", "\0\1\r\n");
        put("/secret/password", "swordfish");
        put(SCRIPT, IMAGE);
        put(IMAGE, SCRIPT);
    }

    private static PutRequest.Builder putOf(String key, String value) {
        return PutRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)).setValue(ByteString.copyFromUtf8(value));
    }

    private void put(String key, String value) {
        var _ = server.kv().put(putOf(key, value).build());
    }

    private List<KeyValue> get(String key) {
        return server.kv()
                .range(RangeRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8(key))
                        .build())
                .getKvsList();
    }

    /** The view is updated twice a second, which must not move the focus. */
    private static void tabReachesEachControl(BrowserTab tab) {
        String controls = "[...document.querySelectorAll('a, button, [tabindex=\"0\"]')]";
        int count = Integer.parseInt(tab.evaluate(controls + ".length"));
        assertThat(count).isGreaterThan(15);
        for (int i = 0; i < count; i++) {
            tab.key("Tab", 9, "");
            assertThat(tab.evaluate(controls + ".indexOf(document.activeElement)"))
                    .isEqualTo(Integer.toString(i));
            if (i == 4) {
                tab.evaluate("import('./members.js').then(members => new Promise(updated =>"
                        + " members.clusterEvents.addEventListener('change', updated)))");
            }
        }
    }

    /** A page of the same origin can read its frames, unless the browser has blocked them. */
    private void staysOutOfFrames(BrowserTab tab) {
        tab.open("http://127.0.0.1:" + port + "/version");
        tab.awaitText("body", "etcdserver");
        String isShown = "new Promise(done => document.body.append(Object.assign(document.createElement('iframe'),"
                + " {src: %s, onload: event => done(event.target.contentDocument !== null)})))";
        assertThat(tab.evaluate(isShown, "/health")).isEqualTo("true");
        assertThat(tab.evaluate(isShown, "/console/")).isEqualTo("false");
    }

    private void browses(BrowserTab tab) throws IOException {
        tab.press("header", "Keys");
        tab.awaitText("#list", "/jobs/\t" + String.format(Locale.US, "%,d keys", KEYS));
        tab.press("#list", "/jobs/");
        tab.press("#list", "Next page");
        tab.awaitText("#list", "0000099");
        assertThat(tab.text("#list")).contains("0000050").doesNotContain("0000049", "0000100");
        tab.type("prefix", "/app/");
        tab.key("Enter", 13, "\r");
        tab.press("#list", "config");
        tab.awaitText("#value pre", "\n  \"id\": 12345678901234567890,\n");
        put("/app/new", "x");
        tab.awaitText("#changes", "/app/new");
        tab.awaitText("#list", "new");
        tab.picture("keys");
        tab.press("#value", "1");
        tab.awaitText("#value pre", "first");
        tab.press("#value", "Hex");
        tab.awaitText("#value pre", "66 69 72 73 74");
    }

    private void keysStayText(BrowserTab tab) {
        tab.press("#list", "all keys");
        tab.press("#list", IMAGE);
        tab.awaitText("#value pre", SCRIPT);
        tab.press("#list", "<script>window.ran=1</");
        tab.press("#list", "script>");
        tab.awaitText("#value h2", SCRIPT);
        tab.awaitText("#value pre", IMAGE);
        assertThat(tab.evaluate("[window.ran, document.querySelectorAll('main :is(script, img)').length]"))
                .isEqualTo(",0");
    }

    private void edits(BrowserTab tab) throws IOException {
        tab.evaluate("location.hash = 'keys?prefix=/app/&key=/app/new'");
        tab.awaitText("#value h2", "/app/new");
        tab.press("#value", "Edit…");
        tab.type("value", "canceled");
        tab.key("Escape", 27, "");
        tab.press("#value", "Edit…");
        tab.confirm("Discard draft");
        tab.await("!document.getElementById('value').innerText.includes('Unsaved')");
        tab.press("#value", "Edit…");
        tab.type("value", "mine");
        put("/app/new", "of another client");
        tab.press("dialog", "Save");
        tab.awaitText("dialog", "another client has changed the key");
        tab.picture("dialog");
        tab.press("dialog", "Cancel");
        tab.awaitText("#value pre", "of another client");
        tab.press("#value", "Edit…");
        tab.type("value", "olá");
        tab.confirm("Overwrite");
        assertThat(get("/app/new").get(0).getValue().toStringUtf8()).isEqualTo("olá");
        assertThat(get("/app/new").get(0).getVersion()).isEqualTo(3);
        tab.awaitText("#value pre", "olá");
        tab.press("#value", "Delete…");
        tab.confirm("Delete");
        assertThat(get("/app/new")).isEmpty();

        tab.press("#list", "binary");
        tab.awaitText("#value pre", "00 01 0d 0a");
        tab.press("#value", "Edit…");
        tab.confirm("Save");
        assertThat(get("/app/binary").get(0).getValue().toStringUtf8()).isEqualTo("\0\1\r\n");
        tab.press("main", "New key…");
        tab.type("key", "/app/\\x00a");
        tab.confirm("Save");
        assertThat(get("/app/\0a")).hasSize(1);
        tab.awaitText("#value h2", "/app/\\x00a");
    }

    /** The page gets a smaller limit, because filling the index would take long. */
    private static void showsTheIndex(BrowserTab tab) throws IOException {
        tab.press("header", "Cluster");
        tab.awaitText("#index", " %");
        tab.await("Promise.all([import('./members.js'), fetch('/metrics').then(answer => answer.text())])"
                + ".then(([{cluster: {index}}, text]) => [index.bytes, index.limitBytes].join() ==="
                + " ['live', 'memory_limit']"
                + ".map(name => Number(text.match(`\\njangada_index_${name}_bytes (.*)`)[1])).join())");
        assertThat(tab.text("#banner")).isEmpty();
        tab.evaluate("(window.real = fetch, window.fetch = (url, options) => real(url, options).then(async answer =>"
                + " url.endsWith('/cluster')"
                + " ? Response.json({...await answer.json(), index: {bytes: 85e6, limitBytes: 1e8}}) : answer))");
        tab.awaitText("#index", "85 %");
        assertThat(tab.text("#banner")).contains("85 %", "Delete keys", "JANGADA_MEMORY");
        tab.picture("index");
        tab.evaluate("window.fetch = real");
    }

    private void showsLocks(BrowserTab tab) throws IOException {
        // The second lease has the lower key, but the first one has waited longer.
        for (long id : new long[] {0x7fff_0000_0000_00b1L, 0x7fff_0000_0000_00a1L}) {
            var lease = LeaseGrpc.newBlockingStub(server.channel())
                    .leaseGrant(LeaseGrantRequest.newBuilder()
                            .setID(id)
                            .setTTL(3600)
                            .build());
            var _ = server.kv()
                    .put(putOf("/locks/deploy/" + Long.toHexString(id), "")
                            .setLease(lease.getID())
                            .build());
        }
        tab.press("header", "Leases");
        tab.awaitText("main", "2 leases");
        assertThat(tab.text("tbody")).containsSubsequence("/locks/deploy", "7fff0000000000b1", "7fff0000000000a1");
        tab.picture("leases");
    }

    private void showsLoad(BrowserTab tab) throws IOException {
        tab.show(1280, 1000, "light");
        tab.press("header", "Load");
        tab.awaitText("#usage", "/jobs/");
        tab.await("fetch('api/load', {method: 'POST'}).then(r => r.json()).then(h => h.writes.some(rate => rate > 0))");
        tab.awaitText(".charts .panel:last-child .u-legend", "B");
        tab.picture("load");
        tab.show(1280, 760, "light");
    }

    private void actsOnTheCluster(BrowserTab tab) throws IOException {
        tab.press("header", "Cluster");
        // The page uses n1, so the transfers begin both at a follower and at the leader.
        for (String name : List.of("n2", "n1", "n3", "n1")) {
            tab.awaitText(".figures", "3 of 3");
            makeLeader(tab, name);
        }
        for (AlarmRequest.AlarmAction action :
                List.of(AlarmRequest.AlarmAction.ACTIVATE, AlarmRequest.AlarmAction.DEACTIVATE)) {
            var _ = server.maintenance()
                    .alarm(AlarmRequest.newBuilder()
                            .setAction(action)
                            .setAlarm(AlarmType.NOSPACE)
                            .build());
            tab.awaitText(".timeline", action == AlarmRequest.AlarmAction.ACTIVATE ? "is raised" : "is cleared");
        }
        tab.press("main", "Compact…");
        tab.confirm("Compact");
        tab.press("main", "Download backup…");
        tab.confirm("Download");
        Path backup = folder.resolve("downloads").resolve(tab.text("#notice").replaceFirst(".* (\\S+backup) .*", "$1"));
        Waiting.until("the download", BrowserTab.LIMIT, () -> Files.exists(backup), backup::toString);
        ChildProcess.Finished status = ChildProcess.run(
                StartScript.command("snapshot", "status", backup.toString()), folder, "", BrowserTab.LIMIT);
        assertThat(status.exitCode()).as(status.output()).isZero();
        tab.evaluate("location.hash = 'keys?key=/app/config'");
        tab.awaitText("#value", "Older ones are compacted");
    }

    private static String leaderOf(BrowserTab tab) {
        String name = "import('./members.js').then(({cluster}) => cluster.leader?.name)";
        tab.await(name + ".then(Boolean)");
        return tab.evaluate(name);
    }

    static void makeLeader(BrowserTab tab, String name) {
        if (!leaderOf(tab).equals(name)) {
            tab.press(member(name), "Make leader");
            tab.confirm("Transfer leadership");
            tab.awaitText("#leader", name);
        }
    }

    private static String member(String name) {
        return "[data-name=" + name + "]";
    }

    private void fitsANarrowWindow(BrowserTab tab) throws IOException {
        tab.show(375, 1100, "dark");
        for (String view : List.of("Load", "Keys", "Leases", "Cluster")) {
            tab.press("header", view);
            tab.awaitText("main", view.equals("Cluster") ? "Timeline" : view.equals("Leases") ? "/locks/" : "/jobs/");
            tab.picture("narrow-" + view);
            // A chart gets its new width in the next frame.
            tab.await("[...document.querySelectorAll('html, .scroll')]"
                    + ".every(each => each.scrollWidth <= each.clientWidth)");
        }
        assertThat(tab.evaluate("getComputedStyle(document.body).backgroundColor"))
                .isEqualTo("rgb(16, 22, 27)");
        tab.show(1280, 760, "dark");
        tab.picture("dark");
        tab.show(1280, 760, "light");
    }

    private static void command(BrowserTab tab, String name, String verb) {
        tab.press(member(name), verb);
        tab.confirm(verb);
    }

    /** Stops the node that has served the page, and then pauses another one, so that there is no majority. */
    private void showsAFailover(BrowserTab tab) throws IOException {
        command(tab, "n1", "Stop");
        tab.awaitText(member("n1"), "Stopped");
        assertThat(tab.evaluate("document.activeElement.dataset.name")).isEqualTo("n1");
        tab.await("/^n[23]$/.test(document.getElementById('leader').innerText)");
        String leader = leaderOf(tab);
        tab.awaitText(".timeline", leader + " is the leader of term " + tab.text(".figures :nth-child(2) dd"));
        ServerEndpoint survivor = node(2);
        for (int i = 0; i < 12; i++) {
            var _ = survivor.kv().put(putOf("/app/count", "" + i).build());
        }
        tab.await("document.querySelectorAll('[data-name=n1] .cells .missing').length >= 12");
        tab.picture("cluster");

        command(tab, leader, "Pause");
        tab.awaitText("#banner", "There is no leader");
        assertThat(tab.text("#banner")).doesNotContain("log in", "login");
        tab.picture("no-leader");
        tab.evaluate("location.hash = 'keys?key=/secret/password'");
        tab.awaitText("#value pre", "swordfish");
        ServerEndpoint last =
                ServerEndpoint.parse("127.0.0.1:" + (port + (leader.equals("n2") ? 20 : 10)), Duration.ofSeconds(2));
        RangeRequest needsLeader = RangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8(SCRIPT))
                .build();
        assertThatThrownBy(() -> last.kv().range(needsLeader)).isInstanceOf(StatusRuntimeException.class);
        tab.press("header", "Load");
        tab.awaitText("#slow", SCRIPT);
        tab.awaitText("#usage", "/jobs/");
        tab.evaluate("document.getElementById('slow').scrollIntoView()");
        tab.picture("slow");
        tab.press("header", "Cluster");
        command(tab, leader, "Resume");
        command(tab, "n1", "Start");
        tab.awaitText(".figures", "3 of 3");
        tab.await("!document.querySelector('.cells .missing') && !document.getElementById('banner').innerText");
    }

    private void createUsers() {
        AuthGrpc.AuthBlockingStub auth = AuthGrpc.newBlockingStub(server.channel());
        for (String name : List.of("root", "guest", "reader")) {
            Objects.requireNonNull(auth.userAdd(AuthUserAddRequest.newBuilder()
                    .setName(name)
                    .setPassword(name + "-password")
                    .build()));
            Objects.requireNonNull(
                    auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build()));
            Objects.requireNonNull(auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                    .setUser(name)
                    .setRole(name)
                    .build()));
        }
        Objects.requireNonNull(auth.roleGrantPermission(AuthRoleGrantPermissionRequest.newBuilder()
                .setName("reader")
                .setPerm(Permission.newBuilder()
                        .setPermType(Permission.Type.READWRITE)
                        .setKey(ByteString.copyFromUtf8("/app/"))
                        .setRangeEnd(ByteString.copyFromUtf8("/app0")))
                .build()));
        Objects.requireNonNull(auth.authEnable(AuthEnableRequest.getDefaultInstance()));
    }

    static void logIn(BrowserTab tab, String user) {
        tab.press("header", "Log in");
        tab.type("user", user);
        tab.type("password", user + "-password");
        tab.confirm("Log in");
        tab.awaitText("header", " as " + user);
    }

    private void limitsAUser(BrowserTab tab) throws IOException {
        tab.awaitText("main", "Log in to see keys");
        tab.press("main", "Log in");
        tab.type("user", "guest");
        tab.type("password", "wrong");
        tab.key("Enter", 13, "\r");
        tab.awaitText("dialog", "invalid user ID or password");
        tab.press("dialog", "Cancel");
        logIn(tab, "guest");
        tab.evaluate("location.hash = 'keys?key=/secret/password'");
        tab.awaitText("#list", "Your roles may read no keys");
        tab.awaitText("#value", "Permission denied");
        tab.awaitText("#changes", "ermission denied");
        assertThat(tab.text("main")).doesNotContain("/jobs", "swordfish");
        tab.await("!document.querySelector('main').innerText.includes('New key')");
        tab.press("header", "Leases");
        tab.awaitText("main", "Permission denied");
        assertThat(tab.text("main")).doesNotContain("/locks");
        tab.press("header", "Load");
        tab.awaitText("#usage", "Permission denied");
        tab.awaitText("#slow", "Only users with the role root");
        tab.press("header", "Cluster");
        tab.awaitText("main", "Timeline");
        assertThat(tab.text("main")).doesNotContain("Make leader", "Compact", "Download", "Stop", "Pause");
        assertThat(tab.evaluate("import('./api.js').then(api => Object.keys(api.session))"))
                .contains("user")
                .doesNotContain("secret");

        tab.press("header", "Log out");
        logIn(tab, "reader");
        tab.press("header", "Keys");
        KeySteps.search(tab, "", "o");
        tab.awaitText("#list", "keys that your roles may read. The search has reached the end.");
        assertThat(tab.text("#list")).contains("/app/config").doesNotContain("/jobs", "/secret");
        tab.press("#list", "all keys");
        tab.press("#list", "/app/");
        tab.press("#list", "config");
        tab.press("#value", "Edit…");
        tab.type("value", "draft");
        tab.confirm("Cancel");
    }

    private static void keepsADraftUntilTheLogout(BrowserTab tab) {
        tab.press("#value", "Edit…");
        tab.evaluate("sessionStorage.setItem('token', 'expired')");
        tab.awaitText("main", "Log in to see keys");
        logIn(tab, "reader");
        tab.press("#value", "Edit…");
        assertThat(tab.evaluate("document.querySelector('textarea').value")).isEqualTo("draft");
        tab.press("dialog", "Cancel");

        tab.press("#list", "binary");
        tab.awaitText("#value h2", "/app/binary");
        tab.press("header", "Log out");
        tab.awaitText("main", "Log in to see keys");
        assertThat(tab.evaluate("location.hash + document.body.textContent")).doesNotContain("app", "binary");
        tab.evaluate("new Promise(done => (addEventListener('popstate', () => setTimeout(done)), history.back()))");
        tab.await("location.hash === '#keys'");
        logIn(tab, "reader");
        tab.evaluate("location.hash = 'keys?prefix=/app/&key=/app/config'");
        tab.awaitText("#value pre", "replicas");
        assertThat(tab.text("#value")).doesNotContain("Unsaved");
        tab.press("header", "Log out");
    }

    private void allowsRoot(BrowserTab tab) {
        logIn(tab, "root");
        tab.press("#list", "all keys");
        tab.awaitText("#list", "/secret/");
        tab.press("header", "Cluster");
        for (String name : List.of("n2", "n3")) {
            makeLeader(tab, name);
        }
        tab.awaitText(member("n1"), "Pause");
    }

    private static void logsInWithoutALeader(BrowserTab tab) {
        command(tab, "n2", "Stop");
        command(tab, "n3", "Stop");
        tab.awaitText("#banner", "There is no leader");
        tab.press("header", "Log out");
        tab.awaitText("#banner", "You can log in");
        tab.press("header", "Log in");
        tab.type("user", "reader");
        tab.type("password", "wrong");
        tab.press("dialog", "Log in");
        tab.awaitText("dialog", "has not accepted the user and password. There is no leader");
        tab.press("dialog", "Cancel");
        logIn(tab, "reader");
    }
}
