package io.jangada.verify.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.jangada.etcd.mvcc.KeyValue;
import io.jangada.etcd.rpc.DeleteRangeRequest;
import io.jangada.etcd.rpc.LeaseGrantRequest;
import io.jangada.etcd.rpc.LeaseGrpc;
import io.jangada.etcd.rpc.LeaseRevokeRequest;
import io.jangada.etcd.rpc.PutRequest;
import io.jangada.etcd.rpc.RangeRequest;
import io.jangada.server.client.ServerEndpoint;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;

/**
 * The steps of {@link ConsolePageTest} for stale data, drafts and unknown outcomes.
 *
 * @param nodes returns the endpoint of the node with a number from 1 to 3
 */
record StateSteps(BrowserTab tab, IntFunction<ServerEndpoint> nodes) {
    /** Runs all steps. All nodes run before and after them. */
    void run() throws IOException {
        aSearchShowsItsAge();
        theFocusStaysOnItsKey();
        aDraftStays();
        omittedLocksAreReported();
        keysFollowAnotherNode();
        anUnknownOutcomeIsResolved();
        theTimelineHasEachEventOnce();
    }

    private static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private void put(int node, String key, String value) {
        Objects.requireNonNull(nodes.apply(node)
                .kv()
                .put(PutRequest.newBuilder()
                        .setKey(utf8(key))
                        .setValue(utf8(value))
                        .build()));
    }

    private KeyValue get(String key) {
        return nodes.apply(1)
                .kv()
                .range(RangeRequest.newBuilder().setKey(utf8(key)).build())
                .getKvs(0);
    }

    private void open(String key, String value) {
        put(1, key, value);
        tab.evaluate("location.hash = 'keys?prefix=/state/&key=' + %s", key);
        tab.awaitText("#value pre", value);
        tab.awaitState("#list", "live");
    }

    /** Sends a command to {@code jangada dev}, while the page stays in its view. */
    private void control(int node, String command) {
        assertThat(tab.evaluate("import('./api.js').then(api => api.controlNodes(%s))", "/n" + node + "/" + command))
                .isEqualTo("[object Object]");
    }

    private int nodeInUse() {
        tab.awaitText("header", "Connected to n");
        return Integer.parseInt(tab.text("#session").replaceFirst("(?s).*to n(\\d).*", "$1"));
    }

    private void awaitAnotherLeader(int node) {
        tab.await("import('./members.js').then(({cluster: {leader}}) => !!leader && leader.name !== %s)", "n" + node);
    }

    private void aSearchShowsItsAge() throws IOException {
        open("/state/m", "first");
        KeySteps.search(tab, "/state/", "m");
        tab.awaitText("#list", "Found 1 in");
        tab.awaitState("#list", "live");
        put(1, "/state/m2", "");
        tab.awaitText("#list .state", " s ago · The store has changed since");
        tab.awaitState("#list", "stale");
        tab.picture("stale-search");
        tab.press("#list", "Search again");
        tab.awaitText("#list", "Found 2 in");
        tab.awaitState("#list", "live");
    }

    private void theFocusStaysOnItsKey() {
        open("/state/m", "second");
        tab.focus("#list", "m2");
        put(1, "/state/a", "");
        tab.awaitText("#list", "3 keys");
        assertThat(tab.evaluate("document.activeElement.textContent")).isEqualTo("m2");
        tab.focus("#list", "a");
        Objects.requireNonNull(nodes.apply(1)
                .kv()
                .deleteRange(
                        DeleteRangeRequest.newBuilder().setKey(utf8("/state/a")).build()));
        tab.awaitText("#list", "2 keys");
        assertThat(tab.evaluate("document.activeElement.nodeName")).isEqualTo("BODY");
    }

    private void aDraftStays() throws IOException {
        tab.press("#value", "Edit…");
        tab.type("value", "draft");
        tab.key("Escape", 27, "");
        tab.awaitText("#value", "Unsaved draft");
        tab.press("header", "Cluster");
        open("/state/m", "of another client");
        tab.press("#value", "Edit…");
        tab.press("dialog", "Save");
        tab.awaitText("dialog pre", "of another client");
        assertThat(tab.evaluate("document.querySelector('textarea').value")).isEqualTo("draft");
        assertThat(get("/state/m").getValue()).isEqualTo(utf8("of another client"));
        tab.picture("conflict");
        tab.confirm("Overwrite");
        assertThat(get("/state/m").getValue()).isEqualTo(utf8("draft"));
        tab.awaitText("#value pre", "draft");
        assertThat(tab.text("#value")).doesNotContain("Unsaved");
    }

    private void omittedLocksAreReported() {
        LeaseGrpc.LeaseBlockingStub leases =
                LeaseGrpc.newBlockingStub(nodes.apply(1).channel());
        for (long id = 1; id <= 40; id++) {
            Objects.requireNonNull(leases.leaseGrant(
                    LeaseGrantRequest.newBuilder().setID(id).setTTL(3600).build()));
            Objects.requireNonNull(nodes.apply(1)
                    .kv()
                    .put(PutRequest.newBuilder()
                            .setKey(utf8("/held/" + id + "/" + Long.toHexString(id)))
                            .setLease(id)
                            .build()));
        }
        tab.press("header", "Leases");
        tab.awaitText("#omitted", "only the locks of 25 of 42 leases. The next page");
        tab.press("main", "Next page");
        tab.awaitText("#omitted", "only the locks of 17 of 42 leases.");
        assertThat(tab.text("main")).contains("/held/");
        for (long id = 1; id <= 40; id++) {
            Objects.requireNonNull(
                    leases.leaseRevoke(LeaseRevokeRequest.newBuilder().setID(id).build()));
        }
    }

    private void keysFollowAnotherNode() {
        open("/state/m", "before the pause");
        tab.awaitState("#changes", "live");
        int paused = nodeInUse();
        int other = paused % 3 + 1;
        control(paused, "pause");
        tab.await("!document.getElementById('session').innerText.includes(%s)", "n" + paused);
        awaitAnotherLeader(paused);
        put(other, "/state/m", "during the pause");
        put(other, "/state/new", "");
        tab.awaitText("#list", "new");
        tab.awaitText("#value pre", "during the pause");
        tab.awaitText("#changes", "/state/new");
        tab.awaitState("#changes", "live");
        assertThat(tab.text("#changes .state")).doesNotContain("n" + paused);
        control(paused, "resume");
    }

    /** The leader appends the write while both followers are down, and commits it after their return. */
    private void anUnknownOutcomeIsResolved() throws IOException {
        tab.press("header", "Cluster");
        tab.awaitText(".figures", "3 of 3");
        int leader = nodeInUse();
        ConsolePageTest.makeLeader(tab, "n" + leader);
        open("/state/m", "before the outage");
        long version = get("/state/m").getVersion();
        List<Integer> followers = List.of(leader % 3 + 1, (leader + 1) % 3 + 1);
        tab.press("#value", "Edit…");
        tab.type("value", "during the outage");
        // The page stops the followers just before it sends the write, while the leader still trusts its quorum.
        tab.evaluate(
                "import('./api.js').then(api => (window.real = fetch, window.fetch = async (url, options) => {"
                        + " if (url.endsWith('txn')) await Promise.all([%s, %s].map(api.controlNodes));"
                        + " return real(url, options); }))",
                "/n" + followers.get(0) + "/stop", "/n" + followers.get(1) + "/stop");
        tab.press("dialog", "Save");
        tab.awaitText("dialog", "The outcome is unknown");
        tab.evaluate("window.fetch = real");
        tab.awaitState("#value", "stale");
        tab.awaitText("#list .state", "has no leader");
        tab.picture("unknown-outcome");
        control(followers.get(0), "restart");
        tab.awaitText("#notice", "/state/m is saved");
        control(followers.get(1), "restart");
        tab.awaitText("#value pre", "during the outage");
        tab.awaitState("#value", "live");
        tab.press("header", "Cluster");
        tab.awaitText(".figures", "3 of 3");

        // The response is lost, and so are the reads with which the dialog would find the result.
        open("/state/m", "before the loss");
        tab.press("#value", "Edit…");
        tab.type("value", "without a response");
        tab.evaluate("(window.real = fetch, window.fetch = (url, options) => real(url, options).then(answer =>"
                + " /txn$|range$/.test(url) ? Promise.reject() : answer))");
        tab.press("dialog", "Save");
        tab.awaitText("dialog", "The outcome is unknown");
        tab.evaluate("window.fetch = (url, options) => url.endsWith('range') ? Promise.reject() : real(url, options)");
        tab.confirm("Save");
        tab.evaluate("window.fetch = real");
        assertThat(get("/state/m").getVersion()).isEqualTo(version + 3);
    }

    /** The page has used a node that was paused, and moves to one that has restarted. */
    private void theTimelineHasEachEventOnce() throws IOException {
        tab.press("header", "Cluster");
        int stopped = nodeInUse();
        String row = "[data-name=n" + stopped + "]";
        tab.press(row, "Stop");
        tab.confirm("Stop");
        tab.evaluate(
                "new MutationObserver(() => window.wasHealthy ||="
                        + " /Healthy/.test(document.querySelector(%s)?.innerText))"
                        + ".observe(document.body, {subtree: true, childList: true, characterData: true})",
                row);
        awaitAnotherLeader(stopped);
        tab.awaitText(".figures", "2 of 3");
        assertThat(tab.evaluate("window.wasHealthy")).isEqualTo("false");
        List<String> events = tab.evaluate(
                        "[...document.querySelectorAll('.timeline li')].map(event => event.lastChild.data).join('\\n')")
                .lines()
                .toList();
        assertThat(events).doesNotHaveDuplicates();
        assertThat(events.stream()
                        .filter(event -> event.contains("term"))
                        .map(event -> -Long.parseLong(event.replaceFirst(".*term (\\d+).*", "$1"))))
                .hasSizeGreaterThan(4)
                .isSorted();
        tab.picture("timeline");
        tab.press(row, "Start");
        tab.confirm("Start");
        tab.awaitText(".figures", "3 of 3");
    }
}
