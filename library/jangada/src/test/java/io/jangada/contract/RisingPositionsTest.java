package io.jangada.contract;

import static io.jangada.rig.Outcomes.MINUTE;
import static io.jangada.rig.Outcomes.backUp;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.Jangada;
import io.jangada.MemberList;
import io.jangada.RaftHost;
import io.jangada.api.ClusterId;
import io.jangada.api.ForwardingStateMachine;
import io.jangada.api.GroupId;
import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.error.RaftException;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.rig.Outcomes;
import io.jangada.rig.RealRig;
import io.jangada.session.ResultCodec;
import io.jangada.session.Session;
import io.jangada.session.SessionLimits;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import io.jangada.storage.ForcedMembership;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.NodeFolder;
import io.jangada.storage.PortableSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Conversions, restores and recoveries let neither the index of commands nor the term of jobs go back. */
@Timeout(120)
class RisingPositionsTest {
    private static final NodeId ONE = NodeId.of(1);

    @RegisterExtension
    final RealRig rig = RealRig.local();

    private final Path backup = rig.path("backup");
    private final Path converted = rig.path("converted");

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sessionsAreAddedAtThePositionOfTheBackup(boolean inFolder) throws Exception {
        LogPosition last = loseGroup(inFolder);
        try (InputStream in = Files.newInputStream(backup)) {
            PortableSnapshot.open(in).writeWith(SessionStateMachine.emptyTable(SessionLimits.DEFAULT), converted);
        }
        assertThat(positionOf(converted)).isEqualTo(positionOf(backup));
        RaftNode<SessionReply<String>> node = start(
                "new",
                new SessionStateMachine<>(new NumberedOrders(inFolder), ResultCodec.TEXT),
                builder -> builder.self(1, "n1:1").initialState(converted));
        try (Session<String> session =
                Session.open(node, SessionOptions.DEFAULT).join()) {
            assertThat(numbers(session.submit(new byte[1]).join()))
                    .hasSize(6)
                    .isSorted()
                    .doesNotHaveDuplicates();
        }
        assertThat(tokenOf(node)).isGreaterThan(last.term());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ids", "list", "folder", "host", "files"})
    void eachGroupFromOneBackupIsAboveAllEarlierOnes(String kind) throws Exception {
        boolean inFolder = kind.equals("files");
        LogPosition last = loseGroup(inFolder);
        for (int round = 0; round < 2; round++) {
            RaftNode<String> node = startFrom(backup, kind, "new" + round, inFolder);
            long token = tokenOf(node);
            List<Long> numbers = order(node);
            assertThat(numbers).hasSize(6).isSorted();
            assertThat(numbers.get(5)).isGreaterThan(last.index());
            assertThat(token).isGreaterThan(last.term());
            last = new LogPosition(order(node).get(6), token);
            rig.stopAll();
        }
    }

    @Test
    void onlyTheFirstElectionOfANewGroupSkipsTerms() throws Exception {
        loseGroup(false);
        RaftNode<String> node = startFrom(backup, "ids", "new", false);
        long first = tokenOf(node);
        node.takeSnapshot().join();
        rig.stopAll();
        assertThat(tokenOf(startFrom(backup, "ids", "new", false))).isBetween(first + 1, first + 100);
    }

    @Test
    void aBackupThatIsAheadOfTheClockIsPassedToo() throws Exception {
        LogPosition ahead = new LogPosition(1L << 56, 1L << 55);
        PortableSnapshot.write(StateSnapshot.of("68 70".getBytes(UTF_8)), ahead, backup);
        RaftNode<String> node = startFrom(backup, "ids", "new", false);
        assertThat(order(node).get(2)).isGreaterThan(ahead.index() + 1_000_000_000);
        assertThat(tokenOf(node)).isGreaterThan(ahead.term() + 1_000_000_000);
    }

    @Test
    void aStateMachineWithoutSnapshotsStopsAfterARecoveryUntilItHasThem() throws Exception {
        List<RaftNode<String>> nodes = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            nodes.add(rig.start(rig.member(id, 3, withoutSnapshots())));
        }
        long before = order(nodes.get(0)).get(0);
        rig.stopAll();
        NodeFolder.at(rig.path("n1")).keepOnly(List.of(ONE));
        RaftNode<String> survivor = start("n1", withoutSnapshots(), builder -> builder.self(1, "n1:1"));
        assertThatThrownBy(() -> order(survivor)).hasCauseInstanceOf(RaftException.class);
        Outcomes.untilFailed(survivor);
        assertThat(survivor.status().failure()).hasMessageContaining("Implement snapshot() and restore()");
        rig.stopAll();
        List<Long> numbers = order(startAlone("n1", false));
        assertThat(numbers).hasSize(2).startsWith(before);
        assertThat(numbers.get(1)).isGreaterThan(1_000_000_000);
    }

    /** The record of a skip would follow the jump, so no member would ever apply it. */
    @Test
    void aFailureAtTheStartOfAnEpochOffersNoSkip() throws Exception {
        PortableSnapshot.write(StateSnapshot.of("68 70".getBytes(UTF_8)), backup);
        StateMachine<String> failing = new ForwardingStateMachine<>(new NumberedOrders(false)) {
            @Override
            public String apply(long index, long term, byte[] command) {
                return "";
            }

            @Override
            public void epochStarted(long index, long term, long start) {
                throw new IllegalStateException("a bug");
            }
        };
        RaftNode<String> node =
                start("new", failing, builder -> builder.self(1, "n1:1").initialState(backup));
        Outcomes.untilFailed(node);
        assertThatThrownBy(() -> order(node)).hasMessageContaining("A skip is impossible");
        rig.stopAll();
        assertThat(order(startFrom(backup, "ids", "new", false))).hasSize(3);
    }

    private static StateMachine<String> withoutSnapshots() {
        NumberedOrders orders = new NumberedOrders(false);
        return (index, term, command) -> orders.apply(index, term, command);
    }

    @Test
    void aWrittenStateStartsAfterItsPosition() throws Exception {
        PortableSnapshot.write(StateSnapshot.of("68 70".getBytes(UTF_8)), new LogPosition(70, 7), backup);
        assertThat(order(startFrom(backup, "host", "new", false)))
                .hasSize(3)
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void aRollbackContinuesTheIndexesAndTheTerm() throws Exception {
        LogPosition last = loseGroup(false);
        RaftNode<String> node = startAlone("old", false);
        assertThat(tokenOf(node)).isGreaterThan(last.term());
        restore(node, backup);
        assertThat(order(node)).hasSize(6).anyMatch(number -> number > last.index());
    }

    @ParameterizedTest
    @ValueSource(longs = {70, 20_000})
    void aRunningGroupContinuesAfterABackupFromALongerLog(long index) throws Exception {
        RaftNode<String> node = startAlone("new", false);
        order(node);
        saveWithIndex(node, index);
        restore(node, backup);
        assertThat(order(node)).hasSize(2).anyMatch(number -> number > index);
    }

    @Test
    void aBackupFromAMuchLongerLogIsRejected() throws Exception {
        RaftNode<String> node = startAlone("new", false);
        order(node);
        saveWithIndex(node, 987_654_321);
        order(node);
        assertThatThrownBy(() -> restore(node, backup)).hasMessageContainingAll("987654321", "initialState");
        assertThat(order(node)).hasSize(3);
    }

    /** Writes a backup that is ahead of its own group, as after the recovery of a member that lagged. */
    private void saveWithIndex(RaftNode<?> node, long index) throws Exception {
        ByteBuffer bytes = ByteBuffer.wrap(backUp(node)).putLong(16, index);
        int checksumAt = bytes.getInt(12) - Integer.BYTES;
        CRC32C checksum = new CRC32C();
        checksum.update(bytes.array(), 0, checksumAt);
        Files.write(backup, bytes.putInt(checksumAt, (int) checksum.getValue()).array());
    }

    @ParameterizedTest
    @ValueSource(strings = {"append", "keepOnly", "keepOnly twice"})
    void aSurvivorThatMissedElectionsRepeatsNoNumber(String recovery) throws Exception {
        List<RaftNode<String>> nodes = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            nodes.add(rig.start(rig.member(id, 3, new NumberedOrders(false))));
        }
        order(nodes.get(0));
        nodes.get(0).close();
        long lost = 0;
        long lostIndex = 0;
        for (int round = 0; round < 4; round++) {
            RaftNode<String> next = nodes.get(1 + round % 2);
            lostIndex = order(next).get(round + 1);
            if (!next.status().raft().leads()) {
                nodes.get(2 - round % 2)
                        .transferLeadership(next.status().raft().self(), MINUTE)
                        .handle((done, failure) -> "either outcome raises the term")
                        .join();
            }
            lost = Math.max(lost, next.status().raft().term());
        }
        rig.stopAll();
        NodeFolder survivor = NodeFolder.at(rig.path("n1"));
        ForcedMembership.Survivor log = survivor.describe();
        if (recovery.equals("append")) {
            Membership alone =
                    ForcedMembership.only(requireNonNull(log.membership()).membership(), List.of(ONE));
            ForcedMembership.append(rig.path("n1"), alone, log.nextTerm());
        } else {
            survivor.keepOnly(List.of(ONE));
        }
        if (recovery.endsWith("twice")) {
            survivor.keepOnly(List.of(ONE));
        }
        RaftNode<String> recovered = startAlone("n1", false);
        long first = tokenOf(recovered);
        assertThat(first).isGreaterThan(lost);
        assertThat(order(recovered).get(1)).isGreaterThan(lostIndex);
        rig.stopAll();
        assertThat(tokenOf(startAlone("n1", false))).isBetween(first + 1, first + 100);
    }

    /** Saves a backup with five orders. Returns the position after further orders and elections. */
    private LogPosition loseGroup(boolean inFolder) throws Exception {
        LogPosition last = new LogPosition(0, 0);
        for (int run = 0; run < 4; run++) {
            RaftNode<String> node = startAlone("old", inFolder);
            for (int left = 2 + run % 2; left > 0; left--) {
                order(node);
            }
            if (run == 1) {
                Files.write(backup, backUp(node));
            }
            last = new LogPosition(node.status().raft().lastIndex(), tokenOf(node));
            rig.stopAll();
        }
        return last;
    }

    private RaftNode<String> startFrom(Path file, String kind, String name, boolean inFolder) throws IOException {
        NumberedOrders orders = new NumberedOrders(inFolder);
        if (kind.equals("folder")) {
            try (InputStream in = Files.newInputStream(file)) {
                NodeFolder.at(rig.path(name))
                        .create(new LogIdentity(new ClusterId(1), ONE), Membership.ofVoters(ONE), in);
            }
            return startAlone(name, inFolder);
        } else if (kind.equals("host")) {
            RaftHost host = rig.start(rig.host(1).directory(rig.path(name)));
            return RealRig.group(host, new GroupId(7), orders)
                    .initialState(file)
                    .start();
        }
        MemberList list = MemberList.of(List.of("n1:1")).self("n1:1");
        return start(
                name,
                orders,
                builder -> (kind.equals("list") ? builder.members(list) : builder.self(1, "n1:1")).initialState(file));
    }

    private RaftNode<String> startAlone(String name, boolean inFolder) throws IOException {
        return start(name, new NumberedOrders(inFolder), builder -> builder.self(1, "n1:1"));
    }

    private <R> RaftNode<R> start(String name, StateMachine<R> machine, UnaryOperator<Jangada<R>> members)
            throws IOException {
        return rig.start(members.apply(rig.connect(Jangada.builder(machine))).directory(rig.path(name)));
    }

    private static void restore(RaftNode<?> leader, Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            leader.rollBack(in, MINUTE);
        }
    }

    private static LogPosition positionOf(Path file) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            var meta = PortableSnapshot.open(in).meta();
            return new LogPosition(meta.index(), meta.term());
        }
    }

    private static long tokenOf(RaftNode<?> onlyVoter) {
        CompletableFuture<Long> token = new CompletableFuture<>();
        var job = onlyVoter.whileLeading(leadership -> token.complete(leadership.term()));
        try (job) {
            return token.join();
        }
    }

    private static List<Long> order(RaftNode<String> node) {
        return numbers(node.propose(new byte[1]).join());
    }

    private static List<Long> numbers(String text) {
        return Arrays.stream(text.split(" ")).map(Long::valueOf).toList();
    }
}
