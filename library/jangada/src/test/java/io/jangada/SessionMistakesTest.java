package io.jangada;

import static io.jangada.rig.Outcomes.bytes;
import static io.jangada.rig.Outcomes.failure;
import static io.jangada.rig.Outcomes.until;
import static io.jangada.rig.Outcomes.untilFailed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.error.CommandRejectedException;
import io.jangada.api.error.OverloadedException;
import io.jangada.core.config.Limits;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.session.ResultCodec;
import io.jangada.session.Session;
import io.jangada.session.SessionClock;
import io.jangada.session.SessionCommand;
import io.jangada.session.SessionLimits;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import io.jangada.storage.PortableSnapshot;
import java.io.InputStream;
import java.lang.reflect.GenericDeclaration;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(180)
class SessionMistakesTest {
    @RegisterExtension
    final Nodes nodes = new Nodes();

    private static SessionStateMachine<String> wrap(Text text) {
        return new SessionStateMachine<>(text, ResultCodec.TEXT);
    }

    private static Session<String> open(RaftNode<SessionReply<String>> node) {
        return Session.open(
                        node,
                        SessionOptions.DEFAULT
                                .withDeadline(Duration.ofMinutes(2))
                                .withAttemptTimeout(Duration.ofMinutes(2))
                                .withMaxInFlight(1)
                                .withWaiting(true))
                .join();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void laterSessionsAreRefusedAndTheMigrationKeepsTheData(boolean inFolders) throws Exception {
        nodes.restart(new Text()).propose(bytes("data")).join();
        assertThatThrownBy(() -> nodes.restart(wrap(new Text())))
                .hasMessageContaining("SessionStateMachine.emptyTable");

        RaftNode<String> previous = nodes.restart(inFolders ? new Text().inFolders() : new Text());
        previous.readBarrier().join();
        Path migrated = nodes.path("migrated");
        try (InputStream in = Files.newInputStream(nodes.export(previous))) {
            PortableSnapshot.open(in).writeWith(SessionStateMachine.emptyTable(SessionLimits.DEFAULT), migrated);
        }
        assertThat(failure(nodes.restart(wrap(new Text())).readBarrier()))
                .hasMessageContainingAll("StateMachine.restore", "SessionStateMachine.emptyTable");
        var node = nodes.start(2, Jangada.builder(wrap(new Text())).initialState(migrated));
        assertThat(open(node).submit(bytes("!")).join()).isEqualTo("data!");
    }

    @Test
    void aLogWithRefusedCommandsStillOpens() throws Exception {
        // Without validation, as up to release 0.5.0.
        RaftNode<SessionReply<String>> old = nodes.restart(hidden());
        open(old).submit(bytes("a")).join();
        assertThat(old.propose(bytes("last")).join()).isInstanceOf(SessionReply.Refused.class);
        nodes.stopAll();
        Files.deleteIfExists(nodes.path("n1/SESSIONS"));

        var node = nodes.restart(wrap(new Text()));
        assertThat(open(node).submit(bytes("b")).join()).isEqualTo("ab");
        assertThat(failure(node.propose(bytes("plain"))))
                .isInstanceOf(CommandRejectedException.class)
                .hasMessageContaining("through a Session");
    }

    /** Returns sessions inside a wrapper that passes on only the commands. */
    private static StateMachine<SessionReply<String>> hidden() {
        var sessions = wrap(new Text());
        return (index, term, command) -> sessions.apply(index, term, command);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void neitherAWrapperNorAnOpenedSessionHidesPlainData(int positionOfOpen) throws Exception {
        List<byte[]> commands = new ArrayList<>(List.of(bytes("a"), bytes("b")));
        commands.add(positionOfOpen, SessionCommand.open(0));
        nodes.restart(new Text()).proposeAll(commands).forEach(CompletableFuture::join);

        assertThat(failure(nodes.restart(hidden()).readBarrier())).hasMessageContaining("2 commands in the log");
        assertThatThrownBy(() -> nodes.restart(wrap(new Text()))).hasMessageContaining("2 commands in the log");
        assertThat(nodes.restart(new Text()).propose(bytes("c")).join()).contains("a", "b", "c");
    }

    /** Releases up to 0.5.0 write this log if sessions are added, and also if they refuse a first command. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLogThatCannotBeJudgedNeedsAConfirmation(boolean isWrapped) throws Exception {
        nodes.restart(new Text());
        Path withoutSessions = Files.createFile(nodes.path("n1/NO_SESSIONS"));
        RaftNode<String> old = nodes.restart(new Text());
        old.propose(bytes("plain")).join();
        long id =
                old.proposeForPosition(SessionCommand.open(0)).join().position().index();
        old.propose(SessionCommand.of(id, 1, 0, 0, bytes("a"))).join();
        Files.delete(withoutSessions);

        assertThatThrownBy(() -> nodes.restart(isWrapped ? hidden() : wrap(new Text()))
                        .readBarrier()
                        .join())
                .hasMessageContaining("create the file SESSIONS");
        Files.createFile(nodes.path("n1/SESSIONS"));
        assertThat(open(nodes.restart(wrap(new Text()))).submit(bytes("b")).join())
                .isEqualTo("ab");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewMemberThatDiffersFromItsGroupStops(boolean groupHasSessions) throws Exception {
        RaftNode<?> first;
        if (groupHasSessions) {
            var node = nodes.restart(wrap(new Text()));
            open(node).submit(bytes("a")).join();
            first = node;
        } else {
            first = nodes.restart(new Text());
            first.propose(bytes("a")).join();
        }
        RaftNode<?> second = groupHasSessions
                ? nodes.start(nodes.node(2, new Text()).join())
                : nodes.start(nodes.node(2, hidden()).join());
        MembershipStep add = new MembershipStep.AddLearner(NodeId.of(2), nodes.info(2));
        first.changeMembership(MembershipChange.of(add), Duration.ofMinutes(1)).join();

        untilFailed(second);
        assertThat(second.status().failure())
                .hasMessageContaining(groupHasSessions ? "the file NO_SESSIONS" : "the file SESSIONS");
    }

    @Test
    void aClientCannotStopAGroupWithTheBytesOfASession() throws Exception {
        RaftNode<String> node = nodes.restart(new Text());
        node.propose(bytes("a")).join();

        assertThat(failure(node.propose(SessionCommand.of(1, 1, 0, 0, bytes("x")))))
                .isInstanceOf(CommandRejectedException.class);
        assertThat(node.propose(bytes("b")).join()).isEqualTo("ab");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void removedSessionsAreRefused(boolean hasSnapshot) throws Exception {
        var node = nodes.restart(wrap(new Text()));
        open(node).submit(bytes("a")).join();
        if (hasSnapshot) {
            node.takeSnapshot().join();
        }

        assertThat(failure(nodes.restart(new Text()).readBarrier())).hasMessageContaining("the file NO_SESSIONS");
        assertThat(open(nodes.restart(wrap(new Text()))).submit(bytes("b")).join())
                .isEqualTo("ab");
        Files.createFile(nodes.path("n1/NO_SESSIONS"));
        assertThat(nodes.restart(new Text()).propose(bytes("c")).join()).endsWith("c");
        assertThat(failure(nodes.restart(wrap(new Text())).readBarrier()))
                .hasMessageContaining("delete the file NO_SESSIONS");
    }

    @Test
    void theClockLimitPassesAWrapper() throws Exception {
        var node = nodes.restart(hidden());
        Session<String> session = open(node);
        node.propose(SessionCommand.open(SessionCommand.MAX_NOW_MILLIS)).join();

        assertThat(session.submit(bytes("a")).join()).isEqualTo("a");
    }

    @ParameterizedTest
    @ValueSource(longs = {7_200_000, -7_200_000})
    void theOnlySessionGetsTheTimeOfTheGroupThroughAWrapper(long errorMillis) throws Exception {
        var sessions = wrap(new Text());
        StateMachine<SessionReply<String>> hiding = (index, term, command) -> sessions.apply(index, term, command);
        var node = nodes.restart(hiding);
        SessionClock wrong = new SessionClock() {
            @Override
            public long epochMillis() {
                return System.currentTimeMillis() + errorMillis;
            }

            @Override
            public long nanoTime() {
                return System.nanoTime();
            }

            @Override
            public void after(long delayNanos, Runnable task) {
                SessionClock.system().after(delayNanos, task);
            }
        };
        long startMillis = System.currentTimeMillis();

        try (Session<String> session =
                Session.open(node, SessionOptions.DEFAULT, wrong).join()) {
            assertThat(node.read(sessions::logTimeMillis).join()).isBetween(startMillis, System.currentTimeMillis());
            assertThat(session.submit(bytes("a")).join()).isEqualTo("a");
        }
    }

    /** Returns sessions inside a wrapper through which no argument, result or exception shows them. */
    private static StateMachine<String> converted() {
        var sessions = wrap(new Text());
        return (index, term, command) ->
                sessions.apply(index, term, command) instanceof SessionReply.Done<String> done ? done.result() : "";
    }

    @Test
    void aWrapperThatConvertsTheResultsKeepsItsSessions() throws Exception {
        RaftNode<String> node = nodes.restart(converted());
        long id = node.proposeForPosition(SessionCommand.open(System.currentTimeMillis()))
                .join()
                .position()
                .index();
        node.propose(SessionCommand.open(SessionCommand.MAX_NOW_MILLIS)).join();
        assertThat(node.propose(SessionCommand.of(id, 1, 0, 0, bytes("a"))).join())
                .isEqualTo("a");

        node = nodes.restart(converted());
        assertThat(node.propose(SessionCommand.of(id, 2, 1, 0, bytes("b"))).join())
                .isEqualTo("ab");
    }

    @Test
    void theFirstExecutedCommandRecordsTheSessions() throws Exception {
        Path mark = nodes.path("n1/SESSIONS");
        open(nodes.restart(wrap(new Text())));
        nodes.stopAll();
        assertThat(mark).doesNotExist();

        open(nodes.restart(wrap(new Text()))).submit(bytes("a")).join();
        // The node writes the file in the background, and does not wait for that when it closes.
        until(() -> Files.exists(mark));
        nodes.stopAll();

        // Releases up to 0.6.0 leave such a folder.
        Files.delete(mark);
        assertThat(open(nodes.restart(wrap(new Text()))).submit(bytes("b")).join())
                .isEqualTo("ab");
        // The node writes the file in the background, and does not wait for that when it closes.
        until(() -> Files.exists(mark));
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void aCopiedFolderWithSessionsBecomesPrivate() throws Exception {
        open(nodes.restart(wrap(new Text()))).submit(bytes("a")).join();
        Path folder = nodes.path("n1");
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxr-xr-x"));

        nodes.restart(wrap(new Text()));
        assertThat(Files.getPosixFilePermissions(folder)).isEqualTo(PosixFilePermissions.fromString("rwx------"));
    }

    private static Text blockedUntil(CompletableFuture<?> released) {
        return new Text() {
            @Override
            public String apply(long index, long term, byte[] command) {
                released.join();
                return super.apply(index, term, command);
            }
        };
    }

    @Test
    void aCallbackCannotWaitForItsSession() throws Exception {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        var node = nodes.restart(wrap(blockedUntil(released)));
        Session<String> session = open(node);
        var second = session.submit(bytes("a"))
                .thenApply(result -> session.submit(bytes("b")).join());
        released.complete(true);
        assertThat(failure(second)).hasMessageContaining("cannot wait for its node");
        assertThat(failure(node.read(() -> open(node)))).hasMessageContaining("cannot wait for its node");
    }

    @Test
    void commandsWaitInOrderWithinTheirDeadlineAndTheMemory() throws Exception {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        Session<String> session = open(nodes.restart(wrap(blockedUntil(released))));
        session.submit(bytes("a"));
        var rejected = IntStream.range(0, 5_000)
                .mapToObj(i -> session.submit(new byte[0]))
                .toList();
        session.submit(bytes("b"));
        Throwable late = failure(session.submit(bytes("late"), Duration.ofMillis(1)));
        var last = session.submit(bytes("c"));
        byte[] large = new byte[Limits.DEFAULT.maxCommandBytes()];
        var excess = Stream.generate(() -> session.submit(large))
                .filter(CompletableFuture::isDone)
                .findFirst();
        session.close();
        released.complete(true);
        assertThat(late).isInstanceOf(OverloadedException.class).hasMessageContaining("has waited");
        assertThat(failure(excess.orElseThrow())).hasMessageContaining("-Xmx");
        assertThat(last.join()).isEqualTo("abc");
        assertThat(rejected).allMatch(each -> failure(each) instanceof CommandRejectedException);
    }

    private static SessionStateMachine<String> withBrokenCodec() {
        return new SessionStateMachine<>(new Text(), new ResultCodec<String>() {
            @Override
            public byte[] encode(String result) {
                throw new AssertionError();
            }

            @Override
            public String decode(byte[] bytes) {
                return "wrong";
            }
        });
    }

    @Test
    void theExceptionOfACodecIsLogged() throws Exception {
        try (LogLines log = new LogLines("io.jangada")) {
            assertThat(open(nodes.restart(withBrokenCodec())).submit(bytes("a")).join())
                    .isEqualTo("a");
            log.await("the ResultCodec has failed");
        }
    }

    @Test
    void aRepetitionReportsAResultThatTheCodecHasLost() {
        var machine = withBrokenCodec();
        machine.apply(1, 1, SessionCommand.open(0));
        byte[] command = SessionCommand.of(1, 1, 0, 0, bytes("a"));
        assertThat(machine.apply(2, 1, command)).isEqualTo(new SessionReply.Done<>("a", false));
        assertThat(machine.apply(3, 1, command)).isInstanceOf(SessionReply.ResultLost.class);
    }

    @Test
    void kotlinMayUseNullableResults() throws NoSuchMethodException {
        assertThat(List.<GenericDeclaration>of(
                        StateMachine.class,
                        RaftNode.class,
                        Session.class,
                        SessionReply.Done.class,
                        RaftNode.class.getMethod("read", Supplier.class),
                        Jangada.class.getMethod("builder", StateMachine.class)))
                .allMatch(each ->
                        each.getTypeParameters()[0].getAnnotatedBounds()[0].isAnnotationPresent(Nullable.class));
    }
}
