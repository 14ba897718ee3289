package io.jangada;

import static io.jangada.rig.Outcomes.MINUTE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.api.MetricsListener;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.error.RaftException;
import io.jangada.api.spi.Storage;
import io.jangada.core.config.Timing;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.rig.RealRig;
import io.jangada.session.ResultCodec;
import io.jangada.session.Session;
import io.jangada.session.SessionLimits;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The log lines and exceptions of a node on a host name its group. */
@Timeout(120)
@Isolated
class GroupNamesTest {
    private static final GroupId GROUP = new GroupId(77);
    private static final String PREFIX = "group " + GROUP + ": ";
    private static final List<String> MODULES = List.of(
            "library/api",
            "library/jangada",
            "library/node",
            "library/session",
            "library/storage",
            "library/transport",
            "integrations/remote");

    /** The classes with lines about a whole process, its shared log or its connections. */
    private static final List<String> ABOUT_ALL_GROUPS = List.of(
            "BulkLink",
            "GuardedExecutor",
            "HostedGroups",
            "OwnAddress",
            "NamedListener",
            "PeerSurvey",
            "Router",
            "IncomingConnection",
            "IncomingConnections",
            "MemberDirectory",
            "NetThreads",
            "OutgoingConnection",
            "PeerLink",
            "Peers",
            "PeriodicWorker",
            "CommitNotices",
            "CallsInProgress",
            "LoopQueue",
            "RemoteServer",
            "ServerContext",
            "ServerLink",
            "SharedLog",
            "TcpTransport",
            "WatchedCredentials",
            "WorkerThread");

    @RegisterExtension
    final RealRig rig = RealRig.local().inMemory();

    private RaftHost host() throws IOException {
        return rig.host(1).start();
    }

    @Test
    void logLinesNameTheGroup() throws IOException {
        try (LogLines log = new LogLines("io.jangada.node")) {
            try (RaftHost host = host()) {
                RaftNode<String> node = host.group(GROUP, new Lines()).start();
                node.reconfigure(settings -> settings.withRequestTimeout(Duration.ofMinutes(1)));
                node.propose(new byte[1]).join();
                node.takeSnapshot().join();
            }
            assertThat(log.all()).allMatch(line -> line.startsWith(PREFIX));
            assertThat(String.join("\n", log.all())).contains("LEADER", "took a snapshot", "requestTimeout");
        }
    }

    @Test
    void aLineOfTheSharedJournalNamesTheGroup() throws Exception {
        try (LogLines log = new LogLines("io.jangada.node");
                RaftHost host = host()) {
            RaftNode<String> node = start(host, new Lines());
            node.addMetricsListener(proxy(MetricsListener.class, (self, method, arguments) -> {
                if (method.getName().equals("entriesWritten")) {
                    throw new IllegalStateException("broken on purpose");
                }
                return method.getName().equals("equals") ? true : null;
            }));
            // A write that began before the listener was added is not reported.
            node.barrier(Duration.ofMinutes(1)).join();
            node.propose(new byte[1]).join();
            assertThat(log.await("the metrics listener")).startsWith(PREFIX);
        }
    }

    @Test
    void aLineOfTheLastCheckpointNamesTheGroup(@TempDir Path folder) throws IOException {
        StoreFactory<Storage> failsAtClose = owner -> {
            Storage real = SegmentedLog.open(
                    folder,
                    new LogIdentity(owner.cluster(), owner.node()),
                    LogOptions.DEFAULT.withSegmentBytes(64 << 10));
            return proxy(Storage.class, (self, method, arguments) -> {
                if (Thread.currentThread().getName().endsWith("-checkpoint")) {
                    throw new IllegalStateException("broken on purpose");
                }
                return method.invoke(real, arguments);
            });
        };
        try (LogLines log = new LogLines("io.jangada.node");
                RaftHost host = host()) {
            // Only a node that closes soon after a command has a last checkpoint to write.
            while (log.with("last checkpoint").isEmpty()) {
                try (RaftNode<String> node = host.group(GROUP, new Lines())
                        .logStore(failsAtClose)
                        .requestTimeout(MINUTE)
                        .start()) {
                    node.propose(new byte[1]).join();
                }
            }
            assertThat(log.with("last checkpoint")).allMatch(line -> line.startsWith(PREFIX));
        }
    }

    private static <T> T proxy(Class<T> type, InvocationHandler calls) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
    }

    private static <R> RaftNode<R> start(RaftHost host, StateMachine<R> machine) throws IOException {
        return RealRig.group(host, GROUP, machine).start();
    }

    @Test
    void eachLogStatementAboutOneGroupCanNameIt() throws IOException {
        // A format may consist of several literals.
        Pattern unnamed = Pattern.compile("LOG\\.(info|warn|error)\\(\\s*+(?!inGroup\\(|\"[^;]*?[Gg]roup \\{})");
        List<String> found = new ArrayList<>();
        for (String module : MODULES) {
            try (Stream<Path> files = Files.walk(Path.of("../..", module, "src/main/java"))) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".java")).toList()) {
                    if (unnamed.matcher(Files.readString(file)).find()) {
                        found.add(file.getFileName().toString().replace(".java", ""));
                    }
                }
            }
        }
        assertThat(found).containsExactlyInAnyOrderElementsOf(ABOUT_ALL_GROUPS);
    }

    @Test
    void aWaitInACallbackNamesTheGroup() throws IOException {
        try (RaftHost host = host()) {
            RaftNode<String> node = start(host, new Lines());
            assertNamedCause(node.read(() -> node.readBarrier().join()));
            assertNamedCause(node.read(
                    () -> node.readBarrier().thenApply(String::valueOf).join()));
        }
    }

    @Test
    void exceptionsOfASessionNameTheGroup() throws IOException {
        try (RaftHost host = host()) {
            RaftNode<SessionReply<String>> node =
                    start(host, new SessionStateMachine<>(new Lines(), ResultCodec.TEXT, SessionLimits.DEFAULT));
            Session<String> session = Session.open(
                            node, SessionOptions.DEFAULT.withMaxInFlight(1).withDeadline(MINUTE))
                    .join();
            assertThatThrownBy(() -> session.submit(new byte[1], Duration.ZERO)).hasMessageStartingWith(PREFIX);
            Semaphore blocked = new Semaphore(0);
            CompletableFuture<Boolean> release = new CompletableFuture<>();
            CompletableFuture<Boolean> query = node.read(() -> {
                blocked.release();
                return release.join();
            });
            blocked.acquireUninterruptibly();
            try {
                assertNamed(session.submit(new byte[1], Duration.ofMillis(100)));
                CompletableFuture<String> _ = session.submit(new byte[1]);
                assertNamed(session.submit(new byte[1]));
            } finally {
                release.complete(true);
            }
            query.join();
            session.close();
            assertNamed(session.submit(new byte[1]));
        }
    }

    @Test
    void exceptionsOfCallsNameTheGroup() throws IOException {
        try (RaftHost host = host()) {
            assertThatThrownBy(host.group(GROUP, new Lines()).logStore(owner -> {
                        throw new IOException("broken on purpose");
                    })::start)
                    .isInstanceOf(IOException.class)
                    .hasMessageStartingWith(PREFIX);
            RaftNode<String> node = start(host, new Lines());
            node.readBarrier().join();
            assertThatThrownBy(() -> node.rollBack(new ByteArrayInputStream(new byte[100]), MINUTE))
                    .isInstanceOf(IOException.class)
                    .hasMessageStartingWith(PREFIX);
            InputStream outdated = node.openBackup().join();
            for (int newer = 0; newer < 3; newer++) {
                node.propose(new byte[1]).join();
                node.takeSnapshot().join();
            }
            assertThatThrownBy(outdated::readAllBytes).hasMessageStartingWith(PREFIX);
            List<ThrowingCallable> invalid = List.of(
                    () -> node.barrier(Duration.ZERO).join(),
                    () -> add(node, NodeId.of(2), "0.0.0.0:1"),
                    () -> add(node, NodeId.NONE, "n2:1"),
                    () -> node.reconfigure(settings -> settings.withRequestTimeout(Duration.ZERO)));
            assertThat(invalid)
                    .allSatisfy(call -> assertThatThrownBy(call)
                            .isInstanceOf(IllegalArgumentException.class)
                            .hasMessageStartingWith(PREFIX));
        }
    }

    @Test
    void exceptionsOfTheBuilderNameTheGroup() throws IOException {
        try (RaftHost host = host()) {
            Jangada<String> builder = host.group(GROUP, new Lines());
            List<ThrowingCallable> invalid = List.of(
                    () -> builder.peer(0, "n2:1"),
                    () -> builder.peer(2, "n2"),
                    () -> builder.peer(3, "n3:0"),
                    () -> builder.diskReserve(-1),
                    () -> builder.requestTimeout(Duration.ZERO),
                    () -> builder.clockDriftPercent(51),
                    () -> builder.retainedSnapshots(0));
            assertThat(invalid)
                    .allSatisfy(call -> assertThatThrownBy(call)
                            .isInstanceOf(IllegalArgumentException.class)
                            .hasMessageStartingWith(PREFIX));
            assertThatThrownBy(builder::inMemory).hasMessageStartingWith(PREFIX);
        }
    }

    private static void add(RaftNode<?> node, NodeId id, String address) {
        node.changeMembership(MembershipChange.of(new MembershipStep.AddLearner(id, MemberInfo.at(address))), MINUTE)
                .join();
    }

    private static void assertNamedCause(CompletableFuture<?> request) {
        assertThatThrownBy(request::join).cause().hasMessageStartingWith(PREFIX);
    }

    @Test
    void exceptionsNameTheGroup() throws IOException {
        try (RaftHost host = host()) {
            RaftNode<String> node = host.group(GROUP, new Lines())
                    .join()
                    .requestTimeout(Duration.ofMillis(50))
                    .start();
            assertNamed(node.propose(new byte[3 << 20]));
            assertNamed(node.propose(new byte[1]));
            assertNamed(node.readBarrier());
            assertThatThrownBy(() -> node.reconfigure(settings -> settings.withTiming(Timing.ofMillis(7, 300, 600))))
                    .hasMessageStartingWith(PREFIX);
            node.close();
            assertNamed(node.propose(new byte[1]));
            assertNamed(node.proposeAll(List.of(new byte[1])).get(0));
            assertNamed(node.stepDown());
            assertNamed(node.takeSnapshot());
        }
    }

    private static void assertNamed(CompletableFuture<?> request) {
        assertThatThrownBy(request::join)
                .cause()
                .hasMessageStartingWith(PREFIX)
                .isInstanceOfSatisfying(
                        RaftException.class,
                        failure -> assertThat(failure.group()).contains(GROUP));
    }
}
