package io.jangada.contract.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.StateNotice;
import io.jangada.node.LocalNode;
import io.jangada.session.ResultCodec;
import io.jangada.session.Session;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A transport reports all features, but the peers ignore newer messages, as older releases do. */
class OverstatedFeaturesTest {
    private static final ResultCodec<byte[]> BYTES = new ResultCodec<>() {
        @Override
        public byte[] encode(byte[] result) {
            return result;
        }

        @Override
        public byte[] decode(byte[] bytes) {
            return bytes;
        }
    };

    private static boolean isNew(Message message) {
        Message content = ExtensionCodec.decode(message);
        return content instanceof StateNotice || (content instanceof ForwardRequest && content.term() == 0);
    }

    @Test
    void aFollowerExecutesEachCommandOnceAndInOrder(@TempDir Path folder) {
        try (var members = new SteppedMembers<Long>(folder, () -> (index, term, command) -> index)) {
            members.lost = OverstatedFeaturesTest::isNew;
            long last = members.leader().status().raft().lastIndex();
            List<CompletableFuture<Long>> results =
                    members.followers().get(0).proposeAll(Collections.nCopies(3, new byte[1]));
            members.pass(3_000);
            assertThat(results).extracting(result -> result.getNow(0L)).containsExactly(last + 1, last + 2, last + 3);
            assertThat(members.leader().status().raft().lastIndex()).isEqualTo(last + 3);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberOpensASession(boolean leads, @TempDir Path folder) {
        try (var members = new SteppedMembers<SessionReply<byte[]>>(
                folder, () -> new SessionStateMachine<>((index, term, command) -> command, BYTES))) {
            members.lost = OverstatedFeaturesTest::isNew;
            LocalNode<SessionReply<byte[]>> node =
                    leads ? members.leader() : members.followers().get(0);
            var session = Session.open(node, SessionOptions.DEFAULT);
            members.pass(3_000);
            assertThat(session).isCompleted();
        }
    }

    @Test
    void theQuestionForTheVersionsEnds(@TempDir Path folder) {
        try (var members = new SteppedMembers<Long>(folder, () -> (index, term, command) -> index)) {
            members.lost = OverstatedFeaturesTest::isNew;
            var versions = members.leader().stateMachineVersions();
            members.passUntil(versions::isDone);
            assertThat(versions).isCompleted();
        }
    }
}
