package io.jangada.contract;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.backUp;
import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.restore;
import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.SessionExpiredException;
import io.jangada.contract.ContractNodes.Trio;
import io.jangada.session.Proposer;
import io.jangada.session.ResultCodec;
import io.jangada.session.Session;
import io.jangada.session.SessionClock;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionLimits;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The promises of {@code docs/library/requests.md}. */
@Timeout(180)
final class SessionsContractTest {
    @RegisterExtension
    final ContractNodes nodes = new ContractNodes();

    private static final SessionOptions PATIENT_SESSION =
            SessionOptions.DEFAULT.withDeadline(MINUTE).withAttemptTimeout(MINUTE);

    /** Clients in other languages number their commands from a random number. */
    private static final long FIRST = (1L << 61) + 17;

    private static StateMachine<SessionReply<String>> withSessions() {
        return new SessionStateMachine<>(new WordList(), ResultCodec.TEXT);
    }

    private static long open(RaftNode<SessionReply<String>> node) throws Exception {
        SessionReply<String> reply =
                node.propose(SessionCommand.open(System.currentTimeMillis())).get();
        return ((SessionReply.Opened<String>) reply).sessionId();
    }

    private static SessionReply<String> send(RaftNode<SessionReply<String>> node, long id, long sequence, String word)
            throws Exception {
        return node.propose(SessionCommand.of(id, sequence, FIRST - 1, System.currentTimeMillis(), bytes(word)))
                .get();
    }

    @Test
    void everyNodeAnswersARepetitionWithTheFirstResult() throws Exception {
        Trio<SessionReply<String>> group = nodes.trio(id -> withSessions());
        long id = open(group.follower());
        assertThat(send(group.follower(), id, FIRST, "a")).isEqualTo(new SessionReply.Done<>("a", false));
        assertThat(send(group.leader(), id, FIRST + 1, "b")).isEqualTo(new SessionReply.Done<>("a b", false));
        for (var node : group.all()) {
            assertThat(send(node, id, FIRST, "a")).isEqualTo(new SessionReply.Done<>("a", true));
        }
        assertThat(send(group.third(), id, FIRST + 2, "c")).isEqualTo(new SessionReply.Done<>("a b c", false));
    }

    @Test
    void resultsSurviveARestartInTheSnapshotAndInTheLog(@TempDir Path folder) throws Exception {
        nodes.storeIn(folder);
        long id;
        try (var node = nodes.single(withSessions())) {
            id = open(node);
            send(node, id, FIRST, "a");
            node.takeSnapshot().get();
            send(node, id, FIRST + 1, "b");
        }
        var restarted = nodes.single(withSessions());
        assertThat(send(restarted, id, FIRST, "a")).isEqualTo(new SessionReply.Done<>("a", true));
        assertThat(send(restarted, id, FIRST + 1, "b")).isEqualTo(new SessionReply.Done<>("a b", true));
    }

    @Test
    void aSessionOverSeveralNodesRepeatsLostAnswersAndKeepsTheOrder() throws Exception {
        List<RaftNode<SessionReply<String>>> all =
                nodes.trio(id -> withSessions()).all();
        AtomicInteger turn = new AtomicInteger();
        Proposer<String> losesAnswers = command -> {
            int attempt = turn.getAndIncrement();
            return all.get(attempt % 3)
                    .propose(command)
                    .thenCompose(reply -> attempt % 2 == 0
                            ? CompletableFuture.completedFuture(reply)
                            : CompletableFuture.failedFuture(new OutcomeUnknownException("the answer is lost")));
        };
        try (Session<String> session = Session.open(losesAnswers, PATIENT_SESSION, SessionClock.system())
                .get()) {
            var results = Stream.of("a", "b", "c")
                    .map(word -> session.submit(bytes(word)))
                    .toList();
            assertThat(results.get(2).get()).isEqualTo("a b c");
            assertThat(results.get(0).get()).isEqualTo("a");
        }
    }

    @Test
    void aSessionThatIsNewerThanARestoredBackupExpires() throws Exception {
        var node = nodes.single(withSessions());
        long older = open(node);
        send(node, older, FIRST, "a");
        byte[] backup = backUp(node);
        try (Session<String> newer = Session.open(node, PATIENT_SESSION).get()) {
            assertThat(newer.submit(bytes("b")).get()).isEqualTo("a b");
            restore(node, backup);
            assertThat(failure(SessionExpiredException.class, newer.submit(bytes("c")))
                            .safeToRetry())
                    .isTrue();
        }
        assertThat(send(node, older, FIRST, "a")).isEqualTo(new SessionReply.Done<>("a", true));
        assertThat(send(node, older, FIRST + 1, "d")).isEqualTo(new SessionReply.Done<>("a d", false));
    }

    @Test
    void aCommandChangesTheLimitsOfARunningGroup() throws Exception {
        var node = nodes.single(withSessions());
        SessionLimits one = SessionLimits.DEFAULT.withMaxSessions(1);
        node.propose(SessionCommand.setLimits(one, System.currentTimeMillis())).get();
        open(node);
        assertThat(node.propose(SessionCommand.open(System.currentTimeMillis())).get())
                .isInstanceOf(SessionReply.Refused.class);
    }
}
