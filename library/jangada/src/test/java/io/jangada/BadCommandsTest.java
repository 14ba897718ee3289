package io.jangada;

import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.failure;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.api.Leadership;
import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import io.jangada.api.Timers;
import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.rig.Outcomes;
import io.jangada.rig.StableLeader;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

@Timeout(180)
class BadCommandsTest {
    @RegisterExtension
    final Nodes nodes = new Nodes();

    /** Fails at the end of the batch, as a deferred constraint of a database does. */
    static final class Fragile extends Text {
        @Override
        public void batchApplied(long index) {
            assertThat(value).doesNotContain("!");
        }
    }

    static String settingOf(RaftNode<?> stopped) {
        return failure(stopped.readBarrier()).toString().replaceFirst("(?s).*-Djangada.skipEntries=([\\w,-]+).*", "$1");
    }

    /** Appends these commands with one write, and waits until the last one has failed. */
    static void failAt(RaftNode<String> node, String... commands) {
        node.readBarrier().join();
        var results = node.proposeAll(Stream.of(commands).map(Outcomes::bytes).toList());
        assertThat(failure(results.get(commands.length - 1))).isNotNull();
    }

    @Test
    void noSettingSkipsAnAcknowledgedCommand() throws Exception {
        nodes.restart(new Text()).propose(bytes("!")).join();
        for (String setting : List.of("", "find")) {
            assertThat(failure(restartWith(setting).readBarrier()))
                    .hasMessageContaining("restore the code")
                    .hasMessageNotContaining("skipEntries=");
        }
        assertThat(nodes.restart(new Text()).propose(bytes("a")).join()).isEqualTo("!a");
    }

    @Test
    void eachRouteValidatesBeforeTheLog() throws Exception {
        RaftNode<String> node = nodes.restart(new Text());
        CompletableFuture<Leadership<String>> leadership = new CompletableFuture<>();
        node.whileLeading(leadership::complete);
        leadership.join();
        long before = node.status().raft().lastIndex();
        byte[] bad = {};
        var batch = node.proposeAll(List.of(bytes("a"), bad, bytes("b")));
        assertThat(List.of(
                        batch.get(1),
                        node.propose(bad),
                        node.propose(bad, position -> {}),
                        node.proposeForPosition(bad),
                        leadership.join().propose(bad)))
                .allMatch(each -> failure(each) instanceof CommandRejectedException why
                        && why.hadNoEffect()
                        && !why.safeToRetry());
        assertThat(batch.get(2).join()).isEqualTo("ab");
        assertThat(node.status().raft().lastIndex()).isEqualTo(before + 2);
    }

    private RaftNode<String> restartWith(String setting) throws IOException {
        nodes.stopAll();
        return nodes.start(1, Jangada.builder(new Fragile()).skipEntries(setting));
    }

    @Test
    void theErrorsLeadToASettingThatASnapshotMakesUnnecessary() throws Exception {
        failAt(restartWith(""), "a", "!", "b");
        assertThat(settingOf(restartWith(""))).isEqualTo("find");
        String setting = settingOf(restartWith("find"));
        assertThat(setting).startsWith("find,");
        RaftNode<String> node = restartWith(setting);
        assertThat(node.propose(bytes("c")).join()).isEqualTo("abc");
        node.takeSnapshot().join();
        assertThat(nodes.restart(new Text()).propose(bytes("d")).join()).isEqualTo("abcd");
    }

    @Test
    void theEntryOfATimerCanBeSkipped() throws Exception {
        AtomicLong badIndex = new AtomicLong();
        CompletableFuture<Boolean> fails = new CompletableFuture<>();
        CompletableFuture<Long> ranAt = new CompletableFuture<>();
        Supplier<Text> machines = () -> new Text() {
            @Override
            public long nextTimerMillis() {
                return ranAt.isDone() ? Timers.NEVER : 0;
            }

            @Override
            public void timeReached(long index, long term, long epochMillis) {
                badIndex.compareAndSet(0, index);
                fails.complete(true);
                assertThat(index).isNotEqualTo(badIndex.get());
                ranAt.complete(index);
            }
        };
        RaftNode<String> stopped = nodes.restart(machines.get());
        fails.join();
        assertThat(failure(stopped.readBarrier())).hasMessageContaining("StateMachine.timeReached");
        String setting = settingOf(stopped);
        nodes.stopAll();
        nodes.start(1, Jangada.builder(machines.get()).skipEntries(setting));
        assertThat(ranAt.join()).isGreaterThan(badIndex.get());
    }

    private RaftNode<String> member(int id, Text text, String setting) throws IOException {
        Jangada<String> builder = Jangada.builder(text).skipEntries(setting);
        return nodes.start(id, nodes.withPeers(builder, id, 3));
    }

    @Test
    void aMinorityCannotSkipWhatTheOthersHaveApplied() throws Exception {
        RaftNode<String> one = member(1, new Text(), "");
        RaftNode<String> two = member(2, new Text(), "");
        RaftNode<String> three = member(3, new Text(), "");
        StableLeader.await(List.of(one, two, three));
        three.close();
        one.propose(bytes("!")).join();
        three = member(3, new Fragile(), "");
        String setting = settingOf(three);
        three.close();
        try (LogLines log = new LogLines("io.jangada")) {
            three = member(3, new Fragile(), setting);
            log.await("cannot skip the command");
        }
        three.reconfigure(settings -> settings.withRequestTimeout(Duration.ofMillis(100)));
        assertThat(failure(three.read(ReadLevel.LOCAL, () -> 1))).isInstanceOf(ReadTimeoutException.class);
        assertThat(two.propose(bytes("a")).join()).isEqualTo("!a");
        three.close();
        Text corrected = new Text();
        assertThat(corrected.readOn(member(3, corrected, ""))).isEqualTo("!a");
    }

    @Test
    void anIndexIsNoCode() {
        assertThatThrownBy(() -> member(1, new Text(), "17")).hasMessageContaining("Copy the value from the error");
    }

    private List<RaftNode<String>> onHosts(List<RaftHost> hosts, int group, String setting) throws IOException {
        List<RaftNode<String>> members = new ArrayList<>();
        for (RaftHost host : hosts) {
            long peer = 3 - host.id().value();
            host.node(new GroupId(group)).ifPresent(RaftNode::close);
            members.add(host.group(new GroupId(group), new Fragile().inFolders())
                    .peer(peer, "n" + peer + ":1")
                    .requestTimeout(Duration.ofMinutes(1))
                    .skipEntries(setting)
                    .start());
        }
        return members;
    }

    @Test
    void aGroupOnHostsSkipsItsCommand() throws Exception {
        try (RaftHost one = nodes.host(1).start();
                RaftHost two = nodes.host(2).start()) {
            List<RaftNode<String>> members = onHosts(List.of(one, two), 7, "");
            members.forEach(each -> each.readBarrier().join());
            members.get(0).propose(bytes("!"));
            members.forEach(Outcomes::untilFailed);
            String setting = settingOf(members.get(0));
            assertThat(setting).startsWith("7-");
            members.forEach(RaftNode::close);
            members = onHosts(List.of(one, two), 7, setting);
            members.forEach(each -> each.readBarrier().join());
            assertThat(members.get(1).propose(bytes("a")).join()).isEqualTo("a");
            assertThat(members.get(1).takeSnapshot().join().inFiles()).isTrue();
        }
    }

    @Test
    void aStateThatIsStoredBetweenTwoBadCommandsSkipsBoth() throws Exception {
        Text durable = new Text() {
            private long stored;

            @Override
            public long lastApplied() {
                return stored;
            }

            @Override
            public String apply(long index, long term, byte[] command) {
                assertThat(command).isNotEqualTo(bytes("!"));
                stored = index;
                return super.apply(index, term, command);
            }
        };
        RaftNode<String> node = nodes.restart(durable);
        failAt(node, "!", "a", "!", "b");
        for (int skips = 0; skips < 2; skips++) {
            String setting = settingOf(node);
            nodes.stopAll();
            node = nodes.start(1, Jangada.builder(durable).skipEntries(setting));
        }

        assertThat(durable.readOn(node)).isEqualTo("ab");
        assertThat(nodes.restart(durable).propose(bytes("c")).join()).isEqualTo("abc");
        assertThat(nodes.restart(durable).propose(bytes("d")).join()).isEqualTo("abcd");
        assertThat(nodes.path("n1")).isDirectoryNotContaining("glob:**SKIPPED*");
    }
}
