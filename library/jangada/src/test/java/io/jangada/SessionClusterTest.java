package io.jangada;

import static io.jangada.rig.Outcomes.get;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.core.config.SnapshotLimits;
import io.jangada.node.SnapshotPolicy;
import io.jangada.rig.RealRig;
import io.jangada.session.Proposer;
import io.jangada.session.ResultCodec;
import io.jangada.session.Session;
import io.jangada.session.SessionClock;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Sends commands in sessions to three nodes while leaders stop and restart. Every command takes effect exactly once.
 */
@Timeout(120)
class SessionClusterTest {
    /** Code between {@code // [name} and {@code // name]} is on the page docs/library/requests.md. */
    private static final Pattern MARKED = Pattern.compile("// \\[([a-z ]+)\\n(.*?)\\n *// \\1\\]", Pattern.DOTALL);

    private static final int CLIENTS = 3;
    private static final int COMMANDS = 300;

    @RegisterExtension
    final RealRig rig = RealRig.overTcp();

    private final List<Lines> machines = new ArrayList<>();
    private final List<RaftNode<SessionReply<String>>> nodes = new CopyOnWriteArrayList<>();

    @BeforeEach
    void startThree() throws IOException {
        for (int id = 1; id <= 3; id++) {
            machines.add(new Lines());
            nodes.add(startOne(id));
        }
    }

    // [wrap
    static Jangada<SessionReply<String>> builderWithSessions(StateMachine<String> yours) {
        return Jangada.builder(new SessionStateMachine<>(yours, ResultCodec.TEXT));
    }
    // wrap]

    // [session
    static String submitOne(RaftNode<SessionReply<String>> node, byte[] command) {
        try (Session<String> session =
                Session.open(node, SessionOptions.DEFAULT).join()) {
            return session.submit(command).join();
        }
    }
    // session]

    // [any node
    static Proposer<String> inTurn(List<RaftNode<SessionReply<String>>> nodes) {
        AtomicInteger turn = new AtomicInteger();
        return command -> nodes.get(turn.getAndIncrement() % nodes.size()).propose(command);
    }
    // any node]

    private RaftNode<SessionReply<String>> startOne(int id) throws IOException {
        return rig.start(rig.withPeers(rig.connect(builderWithSessions(machines.get(id - 1))), id, 3)
                .self(id, rig.address(id))
                .directory(rig.path("n" + id))
                .snapshots(new SnapshotPolicy(200, 1 << 20))
                .snapshotLimits(new SnapshotLimits(20, 1 << 16, 100 << 20)));
    }

    private int leader() {
        for (int i = 0; i < 3; i++) {
            if (nodes.get(i).status().raft().leads()) {
                return i;
            }
        }
        return 0;
    }

    private void restart(int i) throws IOException {
        machines.set(i, new Lines());
        nodes.set(i, startOne(i + 1));
    }

    @Test
    void everyCommandTakesEffectOnceAlthoughLeadersStop() throws Exception {
        Proposer<String> anyNode = inTurn(nodes);
        List<Session<String>> sessions = new ArrayList<>();
        for (int client = 0; client < CLIENTS; client++) {
            sessions.add(get(Session.open(anyNode, SessionOptions.DEFAULT, SessionClock.system())));
        }
        Map<String, CompletableFuture<String>> results = new LinkedHashMap<>();
        int closed = -1;
        for (int i = 0; i < COMMANDS; i++) {
            for (int client = 0; client < CLIENTS; client++) {
                String line = client + " " + i;
                results.put(line, sessions.get(client).submit(line.getBytes(StandardCharsets.UTF_8)));
                if (i >= 32) {
                    // Keeps many commands in flight, but fewer than SessionOptions.maxInFlight.
                    assertThat(get(results.getOrDefault(client + " " + (i - 32), new CompletableFuture<>())))
                            .isNotEmpty();
                }
            }
            if (i == COMMANDS / 4 || i == COMMANDS * 3 / 4) {
                closed = leader();
                nodes.get(closed).close();
            } else if (i == COMMANDS / 2 || i == COMMANDS - 1) {
                restart(closed);
            }
        }
        Map<String, String> answers = new LinkedHashMap<>();
        for (Map.Entry<String, CompletableFuture<String>> each : results.entrySet()) {
            answers.put(each.getKey(), get(each.getValue()));
        }
        sessions.forEach(Session::close);
        for (int i = 0; i < 3; i++) {
            Lines lines = machines.get(i);
            List<String> all = get(nodes.get(i).read(lines::all));
            assertThat(all).containsExactlyInAnyOrderElementsOf(results.keySet());
            answers.forEach((line, number) ->
                    assertThat(all.get(Integer.parseInt(number) - 1)).isEqualTo(line));
        }
    }

    @Test
    void aSessionOfOneNode() throws Exception {
        RaftNode<SessionReply<String>> node = nodes.get(1);
        assertThat(submitOne(node, "first".getBytes(StandardCharsets.UTF_8))).isEqualTo("1");
        Session<String> session = get(Session.open(node, SessionOptions.DEFAULT));
        CompletableFuture<String> number = session.submit("a line".getBytes(StandardCharsets.UTF_8));
        assertThat(get(number)).isEqualTo("2");
        assertThat(session.isOver()).isFalse();
        session.close();
        assertThat(get(nodes.get(2).read(machines.get(2)::all))).containsExactly("first", "a line");
    }

    @Test
    void thePageShowsThisCode() throws IOException {
        String page = Files.readString(Path.of("../../docs/library/requests.md"));
        Matcher example = MARKED.matcher(Files.readString(Path.of("src/test/java/io/jangada/SessionClusterTest.java")));
        int found = 0;
        while (example.find()) {
            found++;
            assertThat(page).containsIgnoringWhitespaces(example.group(2));
        }
        assertThat(found).isEqualTo(3);
    }
}
