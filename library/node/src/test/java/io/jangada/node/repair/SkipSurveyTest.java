package io.jangada.node.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.StateNotice;
import io.jangada.core.model.NodeId;
import io.jangada.node.Group;
import io.jangada.node.LocalNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SkipSurveyTest {
    private final Group group = new Group(Group.Setup.of(3));
    private final List<Set<String>> folders =
            Stream.of(1, 2, 3).map(id -> group.addFolder(NodeId.of(id))).toList();

    /** All answers arrive in one turn, before a leader without a failure can try the command. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void noSkipHappensIfOneMemberHasNotFailed(long healthy) {
        List<NodeId> failing = Stream.of(1L, 2L, 3L)
                .filter(id -> id != healthy)
                .map(NodeId::of)
                .toList();
        LocalNode<String> leader = group.elect();
        failing.forEach(id -> group.machine(id).failWith = new AssertionError("I/O error"));
        leader.propose(Group.bytes("paid"));
        group.pass(100);
        assertThat(group.machine(NodeId.of(healthy)).applied).containsExactly("paid");
        String setting = String.join(
                ",",
                failing.stream().map(id -> settingOf(group.node(id.value()))).toList());

        Stream.of(1, 2, 3).forEach(id -> group.restart(NodeId.of(id)).skipEntries(setting));
        group.lost = message -> ExtensionCodec.decode(message) instanceof StateNotice;
        group.elect().propose(Group.bytes("shipped"));
        group.pass(500);
        group.lost = message -> false;
        group.pass(10_000);
        assertThat(failing)
                .allSatisfy(id -> assertThat(group.machine(id).applied).isEmpty());
    }

    /** Lets all members fail at a command, and restarts them with the setting. Returns the leader. */
    private LocalNode<String> restartAfterFailures(Runnable whileStopped) {
        LocalNode<String> leader = group.elect();
        Stream.of(1, 2, 3).forEach(id -> group.machine(NodeId.of(id)).failWith = new AssertionError("a bug"));
        leader.propose(Group.bytes("paid"));
        group.pass(100);
        String setting = settingOf(leader);
        whileStopped.run();
        Stream.of(1, 2, 3).forEach(id -> group.restart(NodeId.of(id)).skipEntries(setting));
        return group.elect();
    }

    /** A run of release 0.7.0 deletes the proof, and can record a failure at a command that it has acknowledged. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aFailureCountsOnlyWithItsProof(boolean proven) {
        restartAfterFailures(() -> folders.get(2).removeIf(name -> !proven && name.startsWith("SKIPPED-")))
                .propose(Group.bytes("shipped"));
        group.pass(1_000);
        assertThat(group.machine(NodeId.of(1)).applied).isEqualTo(proven ? List.of("shipped") : List.of());
    }

    @Test
    void aLeaderOfTheLastReleaseGetsNoConsent() {
        List<StateNotice> answers = new ArrayList<>();
        group.lost = message -> ExtensionCodec.decode(message) instanceof StateNotice notice && answers.add(notice);
        restartAfterFailures(() -> {});
        group.pass(500);
        long index = answers.stream()
                .filter(notice -> notice.kind() == StateNotice.Kind.SKIP_QUERY)
                .findFirst()
                .orElseThrow()
                .id();
        for (int format : List.of(1, 2)) {
            group.redeliver(ExtensionCodec.encode(
                    new StateNotice(NodeId.of(1), NodeId.of(2), StateNotice.Kind.SKIP_QUERY, index, format, 0)));
            group.pass(10);
        }
        assertThat(answers)
                .filteredOn(notice -> notice.kind() == StateNotice.Kind.SKIP)
                .extracting(StateNotice::value)
                .containsExactly(2L, 3L);
    }

    /** After its answer, a member can restart with other code, and acknowledge a retry of the command. */
    @Test
    void anAnswerFromBeforeTheLatestEntryDoesNotCount() {
        group.lost = message -> ExtensionCodec.decode(message) instanceof StateNotice;
        LocalNode<String> leader = restartAfterFailures(() -> {});
        NodeId early = NodeId.of(leader.status().raft().self().value() % 3 + 1);
        NodeId late = NodeId.of(early.value() % 3 + 1);
        loseNoticesOf(List.of(late));
        group.pass(300);
        loseNoticesOf(List.of(early, late));
        CompletableFuture<String> retry = group.restart(early).propose(Group.bytes("retry"));
        while (!retry.isDone()) {
            group.pass(1);
        }
        assertThat(retry.join()).isEqualTo("retry#2");
        long lastIndex = leader.status().raft().lastIndex();
        loseNoticesOf(List.of(early));
        group.pass(2_000);
        assertThat(leader.status().raft().lastIndex()).isEqualTo(lastIndex);
    }

    private void loseNoticesOf(List<NodeId> senders) {
        group.lost =
                message -> ExtensionCodec.decode(message) instanceof StateNotice && senders.contains(message.from());
    }

    private String settingOf(LocalNode<String> failed) {
        CompletableFuture<String> error = failed.readBarrier().handle((index, failure) -> String.valueOf(failure));
        group.pass(100);
        assertThat(error.getNow("")).contains("skipEntries=");
        return error.join().replaceFirst("(?s).*skipEntries=([\\w,-]+).*", "$1");
    }
}
