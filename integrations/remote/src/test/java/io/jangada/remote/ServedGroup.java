package io.jangada.remote;

import static io.jangada.rig.Outcomes.MOMENT;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.jangada.api.ReadLevel;
import io.jangada.api.StateMachine;
import io.jangada.rig.RealRig;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import io.jangada.testkit.cluster.TestCluster;
import io.jangada.testkit.net.FaultProxy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Real nodes, each with a server on a port. A command appends a line and returns its number. */
final class ServedGroup extends RealRig {
    /** No attempt times out in a test, unless the test sets a shorter time. */
    static final SessionOptions PATIENT = SessionOptions.DEFAULT
            .withDeadline(Duration.ofSeconds(100))
            .withAttemptTimeout(Duration.ofMinutes(10))
            .withBackoff(Duration.ofMillis(2), Duration.ofMillis(50));

    static final RemoteLimits LIMITS = RemoteLimits.DEFAULT.withIdleTimeout(Duration.ofMinutes(10));

    final TestCluster<SessionReply<String>, SessionStateMachine<String>> cluster;

    /** Gets each line when a node applies it. */
    volatile Consumer<String> onApply = line -> {};

    private final Map<Integer, List<String>> lines = new ConcurrentHashMap<>();

    ServedGroup(int nodes) {
        super(null);
        cluster = own(TestCluster.ofNumbered(nodes, number -> {
            List<String> own = new ArrayList<>();
            lines.put(number, own);
            StateMachine<String> machine = new StateMachine<>() {
                @Override
                public void validateProposal(byte[] command) throws IOException {
                    if (text(command).equals("invalid")) {
                        throw new IOException("no such line");
                    }
                }

                @Override
                public String apply(long index, long term, byte[] command) {
                    own.add(text(command));
                    onApply.accept(text(command));
                    if (text(command).equals("null")) {
                        return Collections.<String>singletonList(null).get(0);
                    }
                    return text(command).equals("large") ? "x".repeat(2_000) : Integer.toString(own.size());
                }
            };
            return new SessionStateMachine<>(machine, ResultCodec.TEXT);
        }));
    }

    static String text(byte[] bytes) {
        return new String(bytes, UTF_8);
    }

    static String address(InetSocketAddress address) {
        return "127.0.0.1:" + address.getPort();
    }

    static String read(RemoteClient<String> client, String query) {
        return text(client.read(bytes(query)).join());
    }

    /** Waits until the reads of a client fail with such a message. No read may succeed meanwhile. */
    static void untilReadsFail(RemoteClient<String> client, Predicate<String> message) {
        until(() -> message.test(String.valueOf(
                failure(client.read(ReadLevel.LOCAL, bytes(""), MOMENT)).getMessage())));
    }

    static RemoteClient.Builder<String> clientOf(InetSocketAddress... servers) {
        return RemoteClient.builder(Stream.of(servers).map(ServedGroup::address).toList(), ResultCodec.TEXT)
                .options(PATIENT);
    }

    /** Returns a builder with the queries "lines", "count", "node", and a number for that many bytes. */
    RemoteServer.Builder<String> serverOf(int node) {
        List<String> own = requireNonNull(lines.get(node));
        return RemoteServer.builder(cluster.node(node).raft(), ResultCodec.TEXT)
                .limits(LIMITS)
                .queries(query -> switch (text(query)) {
                    case "lines" -> bytes(String.join(",", own));
                    case "count" -> bytes(Integer.toString(own.size()));
                    case "node" -> bytes(Integer.toString(node));
                    default -> new byte[Integer.parseInt(text(query))];
                });
    }

    InetSocketAddress serve(RemoteServer.Builder<String> builder) throws IOException {
        return own(builder.start("127.0.0.1:0")).address();
    }

    InetSocketAddress serve(int node) throws IOException {
        return serve(serverOf(node));
    }

    FaultProxy proxy(int node) throws IOException {
        return own(FaultProxy.start(serve(node)));
    }

    RemoteClient<String> connect(InetSocketAddress... servers) throws IOException {
        return own(clientOf(servers).connect());
    }
}
