package io.jangada.testkit.conformance;

import static io.jangada.testkit.conformance.OwnParts.onSimulatedDisks;
import static io.jangada.testkit.conformance.OwnParts.replace;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.api.StateSnapshot;
import io.jangada.api.spi.MessageReceiver;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.api.spi.SnapshotStore.Staged;
import io.jangada.api.spi.Storage;
import io.jangada.api.spi.Transport;
import io.jangada.core.message.Message;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.disk.Disk;
import io.jangada.testkit.conformance.OwnParts.Replacement;
import io.jangada.transport.TcpTransport;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;

/** Plants one defect at a time in an implementation that passes, and requires that the right check reports it. */
final class BrokenPartsTest {
    private static final Replacement NOTHING = (arguments, original) -> null;
    private static final Duration SHORT = Duration.ofMillis(100);

    @TestFactory
    List<DynamicTest> logStores() {
        return List.of(
                finds("no fsync", log("sync", NOTHING), "unsynced", "5 of 15"),
                finds(
                        "no vote",
                        batches(b -> new WriteBatch(b.sequence(), null, b.base(), b.truncateAfter(), b.entries())),
                        "term and vote",
                        "recovered()"),
                finds(
                        "no compaction",
                        batches(b -> new WriteBatch(b.sequence(), b.hardState(), b.truncateAfter(), b.entries())),
                        "compaction",
                        "must be []"),
                finds(
                        "no truncation to index 0",
                        batches(b -> b.truncateAfter() == 0
                                ? new WriteBatch(b.sequence(), null, WriteBatch.KEEP_ALL, List.of())
                                : b),
                        "truncation",
                        "must be []"),
                finds(
                        "no acknowledged positions",
                        batches(b ->
                                new WriteBatch(b.sequence(), b.hardState(), b.base(), b.truncateAfter(), b.entries())),
                        "acknowledged",
                        "promised()"),
                finds("no byte limit", log("read", argument(2, limit -> Integer.MAX_VALUE)), "a read", "read(4, 10"),
                finds("an exclusive end", log("read", argument(1, to -> (long) to - 1)), "a read", "read(4, 7"),
                finds(
                        "a constant incarnation",
                        log("incarnation", (arguments, original) -> 7L),
                        "the incarnation",
                        "two stores"));
    }

    @TestFactory
    List<DynamicTest> snapshotStores() {
        ConformanceSuite noFolderSync = ConformanceSuite.forSnapshotStore(
                onSimulatedDisks(disk -> OwnParts.snapshots(replace(Disk.class, disk, "sync", NOTHING))));
        Replacement unverified = (arguments, original) -> {
            Staged staged = (Staged) original.call();
            return staged.outcome() == SnapshotOutcome.REJECTED ? new Staged(SnapshotOutcome.INSTALLED, 0) : staged;
        };
        Replacement trustsOffsets = (arguments, original) -> {
            SnapshotRequest piece = (SnapshotRequest) arguments[0];
            return new Staged(((Staged) original.call()).outcome(), piece.offset() + piece.chunk().length);
        };
        Replacement ignoresErrors =
                argument(3, state -> replace(StateSnapshot.class, (StateSnapshot) state, "writeTo", NOTHING));
        return List.of(
                finds("no fsync of the folder", noFolderSync, "the newest", "Optional.empty"),
                finds("no verification", snapshots("stage", unverified), "a damaged", "must be REJECTED"),
                finds("accepts a gap", snapshots("stage", trustsOffsets), "repeated", "piece at 60000"),
                finds(
                        "keeps a failed snapshot",
                        snapshots(
                                "take",
                                (arguments, original) -> (long) arguments[0] == 20
                                        ? ignoresErrors.call(arguments, original)
                                        : original.call()),
                        "a failed",
                        "take succeeds"),
                finds("ignores the offset", snapshots("read", argument(1, offset -> 0L)), "a read", "differs"),
                finds(
                        "no membership",
                        snapshots("take", argument(2, members -> new MembershipAt(0, Membership.NONE))),
                        "the newest",
                        "the snapshot is"));
    }

    @TestFactory
    List<DynamicTest> transports() {
        Replacement alwaysGranted = argument(
                1,
                message -> message instanceof VoteResponse vote
                        ? new VoteResponse(vote.from(), vote.to(), vote.term(), true)
                        : message);
        Replacement throwing = (arguments, original) -> {
            if (((Message) arguments[1]).to().value() > 3) {
                throw new IllegalStateException("unknown peer");
            }
            return original.call();
        };
        Replacement wrongReport = argument(
                1,
                receiver ->
                        replace(MessageReceiver.class, (MessageReceiver) receiver, "receive", (arguments, original) -> {
                            ((MessageReceiver) receiver).notSent((Message) arguments[0]);
                            return original.call();
                        }));
        ConformanceSuite anonymous =
                ConformanceSuite.forTransport(config -> TcpTransport.start(config.withIncarnation(0)));
        return List.of(
                finds("loses a field", transport("send", alwaysGranted), "messages", "was changed"),
                finds("mixes groups", transport("send", argument(0, group -> GroupId.FIRST)), "groups", "arrived at"),
                finds("throws for an unknown peer", transport("send", throwing), "an unreachable", "unknown peer"),
                finds("reports sent messages as not sent", transport("register", wrongReport), "groups", "notSent"),
                finds("no incarnation", anonymous, "each connection", "is 0"));
    }

    @TestFactory
    Stream<DynamicTest> executors() {
        ExecutorService small = Executors.newFixedThreadPool(4);
        ExecutorService callerRuns = new ThreadPoolExecutor(
                5, 5, 0, TimeUnit.SECONDS, new SynchronousQueue<>(), new ThreadPoolExecutor.CallerRunsPolicy());
        Executor twice = task -> {
            task.run();
            task.run();
        };
        return Stream.of(
                        finds("runs on the caller", ConformanceSuite.forExecutor(Runnable::run), "a task", "itself"),
                        finds(
                                "runs on the caller if full",
                                ConformanceSuite.forExecutor(callerRuns),
                                "running",
                                "itself"),
                        finds(
                                "too few threads",
                                ConformanceSuite.forExecutor(small).withTimeout(SHORT),
                                "five",
                                "timed out"),
                        finds(
                                "drops tasks",
                                ConformanceSuite.forExecutor(task -> {}).withTimeout(SHORT),
                                "each",
                                "timed out"),
                        finds("repeats tasks", ConformanceSuite.forExecutor(twice), "each", "twice"))
                .onClose(small::shutdownNow)
                .onClose(callerRuns::shutdownNow);
    }

    @Test
    void aSuiteListsAllFailures() {
        assertThatThrownBy(ConformanceSuite.forExecutor(Runnable::run)::run)
                .hasMessageStartingWith("3 of 4 checks failed:\n  a task never runs inside execute: ");
    }

    private static DynamicTest finds(String defect, ConformanceSuite suite, String checkPrefix, String message) {
        ConformanceCheck check = suite.checks().stream()
                .filter(each -> each.name().startsWith(checkPrefix))
                .findFirst()
                .orElseThrow();
        return DynamicTest.dynamicTest(
                defect,
                () -> assertThatThrownBy(check::run)
                        .isInstanceOf(AssertionError.class)
                        .hasMessageContaining(message));
    }

    private static Replacement argument(int position, UnaryOperator<Object> change) {
        return (arguments, original) -> {
            arguments[position] = change.apply(arguments[position]);
            return original.call();
        };
    }

    private static ConformanceSuite batches(UnaryOperator<WriteBatch> change) {
        return log("write", argument(0, batch -> change.apply((WriteBatch) batch)));
    }

    private static ConformanceSuite log(String method, Replacement defect) {
        return ConformanceSuite.forLogStore(
                onSimulatedDisks(disk -> replace(Storage.class, OwnParts.log(disk), method, defect)));
    }

    private static ConformanceSuite snapshots(String method, Replacement defect) {
        return ConformanceSuite.forSnapshotStore(
                onSimulatedDisks(disk -> replace(SnapshotStore.class, OwnParts.snapshots(disk), method, defect)));
    }

    private static ConformanceSuite transport(String method, Replacement defect) {
        return ConformanceSuite.forTransport(
                config -> replace(Transport.class, TcpTransport.start(config), method, defect));
    }
}
