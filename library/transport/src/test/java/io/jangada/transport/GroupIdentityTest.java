package io.jangada.transport;

import static io.jangada.transport.Net.N1;
import static io.jangada.transport.Net.N2;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.Message;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.transport.address.AddressText;
import io.jangada.transport.wire.Announcement;
import io.jangada.transport.wire.GreetingAnswer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes of groups with different histories never exchange messages, even if their configurations match. */
@Timeout(120)
class GroupIdentityTest {
    private static final GroupId GROUP = GroupId.FIRST;

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final Recorder at1 = new Recorder();
    private final Recorder at2 = new Recorder();
    private Map<NodeId, InetSocketAddress> addresses = Map.of();

    @BeforeEach
    void chooseAddresses() throws IOException {
        addresses = Net.freeAddresses(N1, N2);
    }

    private TcpTransport start(NodeId self) throws IOException {
        return TcpTransport.start(Net.config(self, addresses));
    }

    private static Membership of(long identity) {
        return new Membership(List.of(N1, N2), List.of(), List.of(), new TreeMap<>(), new TreeMap<>(), identity);
    }

    @Test
    void theIdentityOfAPeerIsReportedWhileItIsReachable() throws Exception {
        BlockingQueue<Boolean> reports = new LinkedBlockingQueue<>();
        try (TcpTransport t1 =
                TcpTransport.start(Net.config(N1, Map.of(N1, Objects.requireNonNull(addresses.get(N1)))))) {
            t1.register(GROUP, new MessageReceiver() {
                @Override
                public void receive(Message message) {}

                @Override
                public void peerConnected(NodeId peer, long incarnation) {}

                @Override
                public void peerKnowsGroup(NodeId peer, boolean knows) {
                    reports.add(knows);
                }
            });
            try (TcpTransport t2 =
                    TcpTransport.start(Net.config(N2, Map.of(N2, Objects.requireNonNull(addresses.get(N2)))))) {
                t2.members(GROUP, of(0xBBBB));
                String address = AddressText.of(t2.localAddress());
                t1.members(GROUP, Membership.ofVoters(Map.of(N2, MemberInfo.at(address))));
                assertThat(reports.take()).isTrue();
            }
            assertThat(reports.take()).isFalse();
        }
    }

    @Test
    void nodesOfDifferentGroupsDoNotConnect() throws Exception {
        try (TcpTransport t1 = start(N1);
                TcpTransport t2 = start(N2)) {
            t1.members(GROUP, of(0xAAAA));
            t2.members(GROUP, of(0xBBBB));
            t1.register(GROUP, at1);
            t2.register(GROUP, at2);
            log.awaitAny("node 2 and node 1 belong to different groups (bbbb and aaaa)", "start it with an empty one");
            log.awaitAny("node 1 and node 2 belong to different groups (aaaa and bbbb)", "cannot connect to node 1");
            t1.send(GROUP, new HeartbeatRequest(N1, N2, 1, 1, 0));
            assertThat(t1.stats().droppedNotConnected()).isEqualTo(1);
        }
    }

    @Test
    void nodesOfOneGroupConnectAndReportThatTheyReadIdentities() throws Exception {
        try (TcpTransport t1 = start(N1);
                TcpTransport t2 = start(N2)) {
            t1.members(GROUP, of(0xAAAA));
            t1.register(GROUP, at1);
            t2.register(GROUP, at2);
            assertThat(at1.nextConnected()).isEqualTo(N2);
            // The new node gets the identity with its log.
            t2.members(GROUP, of(0xAAAA));
            t1.send(GROUP, new HeartbeatRequest(N1, N2, 1, 1, 0));
            assertThat(at2.nextMessage()).isEqualTo(new HeartbeatRequest(N1, N2, 1, 1, 0));
        }
    }

    /** The port opens before the log is read, so the first connections begin without an identity. */
    @Test
    void aConnectionWithoutAnIdentityIsReplaced() throws Exception {
        try (TcpTransport t1 = start(N1);
                TcpTransport t2 = start(N2)) {
            t1.members(GROUP, of(0xAAAA));
            t1.register(GROUP, at1);
            assertThat(at1.nextConnected()).isEqualTo(N2);
            t2.members(GROUP, of(0xBBBB));
            t2.register(GROUP, at2);
            log.awaitAny("node 2 and node 1 belong to different groups", "cannot connect to node 2");
        }
    }

    @Test
    void theTextOfAnAnswerHasAsManyGroupsAsFit() {
        Map<GroupId, Long> many = new HashMap<>();
        for (long group = 1; group <= 100; group++) {
            many.put(new GroupId(group), -group);
        }
        Announcement read =
                GreetingAnswer.accepted(1, Announcement.ofThisVersion(many)).announcement();
        assertThat(read.identities()).hasSizeGreaterThan(14);
        assertThat(many).containsAllEntriesOf(read.identities());
    }
}
