package io.jangada.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.core.config.Timing;
import io.jangada.core.message.GroupRow;
import io.jangada.core.message.HostHeartbeat;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.node.NoPeers;
import io.jangada.node.SharedTransport;
import io.jangada.seeds.Seeds;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Simulates the heartbeats of two hosts with 10,000 groups. The unit of time is one heartbeat interval. */
class TableBacklogTest {
    private static final NodeId ONE = NodeId.of(1);
    private static final NodeId TWO = NodeId.of(2);
    private static final int TIMEOUT = 10;
    private static final long FIRST = -1_000_000;

    private final PeerHost sender = new PeerHost(TWO, group -> {});
    private final PeerHost receiver = new PeerHost(ONE, group -> {});
    private final Queue<HostHeartbeat> link = new ArrayDeque<>();
    private long version = FIRST;
    private long now;

    private Map<Long, GroupRow> table() {
        Map<Long, GroupRow> table = new HashMap<>();
        GroupRow row = new GroupRow(7, true, version - FIRST, ONE);
        for (long group = 1; group <= 10_000; group++) {
            table.put(group, row);
        }
        return table;
    }

    /** Runs one interval, in which the link carries at most this many tables. */
    private void interval(int tables) {
        receiver.expire(TIMEOUT, ++now);
        sender.received(receiver.next(TWO, ONE, FIRST, Map::of), now);
        link.add(sender.next(ONE, TWO, version, this::table));
        for (int left = tables; !link.isEmpty() && (link.element().table() == null || left-- > 0); ) {
            receiver.received(link.remove(), now);
        }
    }

    private void assertCurrent() {
        assertThat(receiver.row(new GroupId(1))).isEqualTo(new GroupRow(7, true, version - FIRST, ONE));
    }

    /** Votes use the same link, so a growing backlog would let every election time out. */
    @Test
    void aSlowLinkThatLosesMessagesGetsNoBacklogAndTheLastTable() {
        for (int seed = 1; seed <= Seeds.count(10); seed++) {
            Random random = new Random(seed);
            int intervalsPerTable = 2 + random.nextInt(2 * TIMEOUT);
            for (int i = 0; i < 200; i++) {
                version += random.nextInt(2);
                interval(i % intervalsPerTable == 0 ? 1 : 0);
                assertThat(link.stream().filter(sent -> sent.table() != null).count())
                        .as("waiting tables with seed %d", seed)
                        .isLessThanOrEqualTo(2);
                link.removeIf(lost -> random.nextInt(50) == 0);
            }
            for (int i = 0; i < 5 * TIMEOUT; i++) {
                interval(1);
            }
            assertCurrent();
        }
    }

    @Test
    void anAcknowledgedTableDoesNotDelayTheNextOne() {
        for (; version < FIRST + 4; version++) {
            interval(1);
            assertCurrent();
        }
    }

    @Test
    void heartbeatsKeepTheContactWhileTheAcknowledgementIsLate() {
        interval(1);
        for (int i = 0; i < 2 * TIMEOUT; i++) {
            receiver.received(sender.next(ONE, TWO, ++version, this::table), ++now);
            assertThat(receiver.heardAtNanos()).isEqualTo(now);
        }
    }

    @Test
    void aSmallTableIsRepeatedInEachInterval() {
        interval(1);
        sender.received(receiver.next(TWO, ONE, FIRST, Map::of), now);
        for (int i = 0; i < 3; i++) {
            assertThat(sender.next(ONE, TWO, FIRST + 1, Map::of).table()).isNotNull();
        }
    }

    /** The first version of a run is random, so it can be lower than the last version of the previous run. */
    @Test
    void anAcknowledgementForThePreviousRunDoesNotEndTheWait() {
        receiver.received(new HostHeartbeat(ONE, TWO, FIRST + 1_000, 0, Map.of()), now);
        interval(0);
        interval(0);
        assertThat(link.stream().filter(sent -> sent.table() != null).count()).isEqualTo(1);
    }

    /** The leaders of a host that receives nothing step down, so its heartbeats must not confirm the old rows. */
    @Test
    void aSilentReceiverEndsTheWait() {
        sender.received(new HostHeartbeat(TWO, ONE, FIRST, 0, Map.of()), now);
        interval(1);
        for (int i = 0; i < TIMEOUT; i++) {
            sender.expire(TIMEOUT, ++now);
        }
        assertThat(sender.next(ONE, TWO, FIRST + 1, this::table).version()).isEqualTo(FIRST + 1);
    }

    @Test
    void aTableThatTheTransportHasLostIsRepeatedAtOnce() {
        HostedGroups groups = new HostedGroups(SharedTransport.Parts.NONE, () -> 0);
        HostHeartbeats host =
                new HostHeartbeats(ONE, new NoPeers(), Timing.DEFAULT, () -> 0, groups, group -> Membership.NONE, 1);
        host.receive(new HostHeartbeat(TWO, ONE, FIRST, 0, Map.of()));
        PeerHost peer = Objects.requireNonNull(host.peer(TWO));

        host.notSent(peer.next(ONE, TWO, FIRST, this::table));
        assertThat(peer.next(ONE, TWO, FIRST, this::table).table()).isNotNull();
        host.notSent(peer.next(ONE, TWO, FIRST, this::table));
        assertThat(peer.next(ONE, TWO, FIRST, this::table).table()).isNull();
        host.peerConnected(TWO, 1);
        assertThat(peer.next(ONE, TWO, FIRST, this::table).table()).isNotNull();
    }
}
