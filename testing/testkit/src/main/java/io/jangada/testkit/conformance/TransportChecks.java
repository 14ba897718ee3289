package io.jangada.testkit.conformance;

import static io.jangada.api.GroupId.FIRST;
import static io.jangada.testkit.conformance.Expectations.requireEqual;
import static io.jangada.testkit.conformance.TransportGroup.connect;
import static io.jangada.testkit.conformance.TransportGroup.membership;

import io.jangada.api.GroupId;
import io.jangada.api.spi.Transport;
import io.jangada.core.config.Limits;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.Entry;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.testkit.conformance.TransportGroup.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;

/** The rules of {@link Transport}. Each check also requires that no message is changed or misdirected. */
record TransportChecks(TransportFixture fixture) {
    private static final GroupId SECOND = new GroupId(1L << 40);

    private interface Rule {
        void check(Pair pair) throws Exception;
    }

    List<ConformanceCheck> all() {
        return List.of(
                check("messages of all types and sizes arrive unchanged", Pair::allTypes),
                check("groups are separate", Pair::groups),
                check("each connection is reported with the incarnation", Pair::restart),
                check("a new node can answer before it knows the members", Pair::join),
                check("a member is reached at its new address", Pair::move),
                check("a replaced data folder is detected", Pair::replacedFolder),
                check("an unreachable peer does not block or fail a send", Pair::unreachable),
                check("several threads can send", Pair::concurrentSends));
    }

    private ConformanceCheck check(String name, Rule rule) {
        return new ConformanceCheck(name, scope -> {
            MessageLedger ledger = new MessageLedger();
            TransportGroup group = new TransportGroup(scope, fixture, ledger);
            Pair pair = new Pair(scope, group, ledger, group.start(1), group.start(2));
            connect(FIRST, pair.one(), pair.two());
            pair.one().exchange(FIRST, pair.two());
            rule.check(pair);
            ledger.verify();
        });
    }

    /** Two connected nodes, with which each check starts. */
    private record Pair(CheckScope scope, TransportGroup group, MessageLedger ledger, Node one, Node two) {
        void allTypes() throws InterruptedException {
            int count = SampleMessages.ofEachType(one.id, two.id, 11).size();
            for (int i = 0; i < count; i++) {
                int sample = i;
                one.deliver(
                        FIRST,
                        term -> SampleMessages.ofEachType(one.id, two.id, term).get(sample));
            }
            List<Entry> largest = List.of(Entry.command(1, 1, CheckScope.bytes(1, Limits.DEFAULT.maxCommandBytes())));
            one.deliver(FIRST, term -> new AppendRequest(one.id, two.id, term, 0, 0, largest, 0));
        }

        void groups() throws InterruptedException {
            one.register(SECOND);
            two.register(SECOND);
            connect(SECOND, one, two);
            one.exchange(SECOND, two);
            one.exchange(FIRST, two);
            // Node 2 leaves one group, but the other still needs the connection.
            connect(FIRST, one);
            one.exchange(SECOND, two);
            one.transport.unregister(FIRST);
            one.exchange(SECOND, two);
        }

        void restart() throws Exception {
            requireEqual("the incarnation in peerConnected", one.connections.take(), two.incarnation);
            two.stop();
            one.connections.clear();
            Node restarted = group.start(two.id, two.port, two.incarnation);
            restarted.transport.members(FIRST, membership(one, two));
            one.exchange(FIRST, restarted);
            requireEqual("the incarnation after a restart", one.connections.take(), two.incarnation);
        }

        void join() throws Exception {
            Node joining = group.start(3);
            joining.transport.members(FIRST, Membership.NONE);
            one.transport.members(FIRST, membership(one, two, joining));
            one.exchange(FIRST, joining);
        }

        void move() throws Exception {
            two.stop();
            Node moved = group.start(2);
            connect(FIRST, one, moved);
            one.exchange(FIRST, moved);
        }

        /** A transport may reject the peer, or report its incarnation first, so that the node rejects it. */
        void replacedFolder() throws Exception {
            two.stop();
            Node wiped = group.start(two.id, two.port, two.incarnation + 1);
            one.onMessage = message -> {
                if (message instanceof VoteResponse && !one.connections.contains(wiped.incarnation)) {
                    ledger.violated("a vote of another incarnation arrived before peerConnected reported it");
                }
            };
            wiped.transport.members(FIRST, membership(one, wiped));
            for (int attempt = 0; attempt < 10; attempt++) {
                Message vote = wiped.send(FIRST, term -> new VoteResponse(wiped.id, one.id, term, true));
                ledger.awaitAny(List.of(vote), 20);
            }
        }

        void unreachable() throws Exception {
            Node stopped = group.start(3);
            connect(FIRST, one, two, stopped);
            one.exchange(FIRST, stopped);
            stopped.stop();
            byte[] command = new byte[1024];
            for (int i = 0; i < 20_000; i++) {
                one.send(FIRST, term -> new ForwardRequest(one.id, stopped.id, term, 1, command));
            }
            one.send(FIRST, term -> new TimeoutNow(one.id, NodeId.of(99), term));
            one.exchange(FIRST, two);
        }

        void concurrentSends() throws Exception {
            List<Future<?>> senders = new ArrayList<>();
            for (int thread = 0; thread < 4; thread++) {
                senders.add(scope.inBackground(() -> {
                    for (int i = 0; i < 250; i++) {
                        one.send(
                                FIRST,
                                term -> new ForwardRequest(one.id, two.id, term, 1, CheckScope.bytes(term, 500)));
                    }
                    one.exchange(FIRST, two);
                    return true;
                }));
            }
            for (Future<?> sender : senders) {
                sender.get();
            }
        }
    }
}
