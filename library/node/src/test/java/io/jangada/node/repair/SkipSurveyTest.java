package io.jangada.node.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.StateNotice;
import io.jangada.core.model.NodeId;
import io.jangada.node.Group;
import io.jangada.node.LocalNode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SkipSurveyTest {
    private final Group group = new Group(Group.Setup.of(3));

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

    private String settingOf(LocalNode<String> failed) {
        CompletableFuture<String> error = failed.readBarrier().handle((index, failure) -> String.valueOf(failure));
        group.pass(100);
        assertThat(error.getNow("")).contains("skipEntries=");
        return error.join().replaceFirst("(?s).*skipEntries=([\\w,-]+).*", "$1");
    }
}
