package io.jangada.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.ForwardingNode;
import io.jangada.api.GroupId;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.error.ChangeRefusedException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.NodeId;
import io.jangada.ports.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
@Tag("slow")
final class ShardedStoreTest {
    private static final Pattern OUTPUT = Pattern.compile("Moved shard 1 from host (\\d) to host (\\d)\\R"
            + "Clients sent (\\d+) commands, and the counters grew by (\\d+)\\R");

    @Test
    void aShardMovesAndReturnsAfterARestartWithoutLosingOrDoublingCommands(@TempDir Path folder) throws Exception {
        List<String> addresses = FreePorts.addresses(4);
        Matcher first = run(addresses, folder);
        Matcher second = run(addresses, folder);
        assertThat(first.group(2)).isEqualTo("4");
        assertThat(second.group(2)).isEqualTo(first.group(1));
    }

    @Test
    void aMoveWaitsForAStepThatTookEffectAfterAnUnknownOutcome(@TempDir Path folder) throws Exception {
        List<String> addresses = FreePorts.addresses(3);
        GroupId shard = new GroupId(1);
        try (ShardHost staying = new ShardHost(NodeId.of(1), addresses.get(0), folder.resolve("1"));
                ShardHost from = new ShardHost(NodeId.of(2), addresses.get(1), folder.resolve("2"));
                ShardHost to = new ShardHost(NodeId.of(3), addresses.get(2), folder.resolve("3"))) {
            Map<NodeId, String> members = Map.of(staying.id, staying.address, from.id, from.address);
            staying.create(shard, members);
            from.create(shard, members);
            ShardedStore.move(shard, from, to, withSlowLearner(staying.node(shard)));
            assertThat(from.shards()).isEmpty();
            assertThat(staying.node(shard).status().raft().currentMembership().voters())
                    .containsExactly(staying.id, to.id);
        }
    }

    @Test
    void aMoveDoesNotTrustAMemberThatHasMissedThePreviousMove(@TempDir Path folder) throws Exception {
        List<String> addresses = FreePorts.addresses(3);
        GroupId shard = new GroupId(1);
        try (ShardHost staying = new ShardHost(NodeId.of(1), addresses.get(0), folder.resolve("1"));
                ShardHost first = new ShardHost(NodeId.of(2), addresses.get(1), folder.resolve("2"));
                ShardHost second = new ShardHost(NodeId.of(3), addresses.get(2), folder.resolve("3"))) {
            Map<NodeId, String> members = Map.of(staying.id, staying.address, first.id, first.address);
            staying.create(shard, members);
            first.create(shard, members);
            RaftNode<?> member = staying.node(shard);
            member.barrier(Duration.ofMinutes(1)).join();
            RaftNode<?> lagging = withCurrentStatusUntilRead(member);
            ShardedStore.move(shard, first, second, member);
            ShardedStore.move(shard, second, first, lagging);
            assertThat(member.status().raft().currentMembership().voters()).containsExactly(staying.id, first.id);
        }
    }

    /** Returns a node that misses all further changes, until a read has made it catch up. */
    private static <R> RaftNode<R> withCurrentStatusUntilRead(RaftNode<R> real) {
        NodeStatus old = real.status();
        return new ForwardingNode<>(real) {
            private volatile boolean caughtUp;

            @Override
            public CompletableFuture<Long> readBarrier() {
                return real.readBarrier().whenComplete((index, failure) -> caughtUp |= failure == null);
            }

            @Override
            public NodeStatus status() {
                return caughtUp ? real.status() : old;
            }
        };
    }

    /** Returns a node on which no change succeeds, and on which the step finishes only after many repetitions. */
    private static <R> RaftNode<R> withSlowLearner(RaftNode<R> real) {
        return new ForwardingNode<>(real) {
            private int calls;

            @Override
            public CompletableFuture<MembershipAt> changeMembership(MembershipChange change, Duration timeout) {
                if (++calls > 15) {
                    real.changeMembership(change, timeout);
                }
                return CompletableFuture.failedFuture(
                        calls == 1
                                ? new OutcomeUnknownException("The leader has changed")
                                : new ChangeRefusedException(ChangeRefusal.NOTHING_TO_CHANGE));
            }
        };
    }

    private static Matcher run(List<String> addresses, Path folder) throws Exception {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        ShardedStore.run(addresses, folder, new PrintStream(printed, true, UTF_8));
        Matcher output = OUTPUT.matcher(printed.toString(UTF_8));
        assertThat(output.matches()).as(printed.toString(UTF_8)).isTrue();
        assertThat(Long.parseLong(output.group(3))).isGreaterThan(2_000);
        assertThat(output.group(4)).isEqualTo(output.group(3));
        return output;
    }
}
