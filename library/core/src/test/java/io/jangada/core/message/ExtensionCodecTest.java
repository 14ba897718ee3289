package io.jangada.core.message;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.core.message.FoundingReport.Finding;
import io.jangada.core.message.RemovalReport.Source;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.NodeId;
import io.jangada.core.trace.MessageText;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The base messages here are part of the wire format. The bytes of the heartbeats are from release 0.2.0. */
class ExtensionCodecTest {
    private static final NodeId A = NodeId.of(0x11);
    private static final NodeId B = NodeId.of(0x22);
    private static final String VERSIONS = "0000000000000102 fffffffffffffffd";

    record Sample(ExtensionMessage extension, Message base, String text) {}

    static List<Sample> samples() {
        return List.of(
                new Sample(new RemovalQuery(A, B), new ReadIndexRequest(A, B, 0, 0), "RemovalQuery"),
                new Sample(
                        new RemovalReport(A, B, 7, 9, Source.NON_LEADER),
                        new ChangeResponse(A, B, 7, 0, ForwardOutcome.NOT_LEADER, null, 9),
                        "RemovalReport term 7, not in membership 9, from NON_LEADER"),
                new Sample(
                        new RemovalReport(A, B, 7, 9, Source.LEADER),
                        new ChangeResponse(A, B, 7, 0, ForwardOutcome.REFUSED, ChangeRefusal.NOTHING_TO_CHANGE, 9),
                        "RemovalReport term 7, not in membership 9, from LEADER"),
                new Sample(
                        new RemovalReport(A, B, 7, 9, Source.LEADER_OF_FORMER_MEMBER),
                        new ChangeResponse(A, B, 7, 0, ForwardOutcome.REFUSED, ChangeRefusal.NOT_A_MEMBER, 9),
                        "RemovalReport term 7, not in membership 9, from LEADER_OF_FORMER_MEMBER"),
                new Sample(new FoundingQuery(A, B), new ReadIndexRequest(A, B, 0, -1), "FoundingQuery"),
                new Sample(
                        new FoundingReport(A, B, Finding.NO_GROUP),
                        new ReadIndexResponse(A, B, 0, -1, false, 0),
                        "FoundingReport NO_GROUP"),
                new Sample(
                        new FoundingReport(A, B, Finding.GROUP_EXISTS),
                        new ReadIndexResponse(A, B, 0, -1, true, 0),
                        "FoundingReport GROUP_EXISTS"),
                new Sample(
                        new FoundingReport(A, B, Finding.REJECTED),
                        new ReadIndexResponse(A, B, 0, -1, true, 1),
                        "FoundingReport REJECTED"),
                new Sample(new TransferNotice(A, B), new ReadIndexRequest(A, B, 0, -3), "TransferNotice"),
                stateNotice(),
                movedNotice(),
                new Sample(
                        new HistoryNotice(
                                A, B, HistoryNotice.Stage.SEEDED, new MembershipAt(258, Membership.NONE), true),
                        new ForwardRequest(
                                A,
                                B,
                                0,
                                -3,
                                HexFormat.of()
                                        .parseHex("0100000000000000030000000000000102"
                                                + HexFormat.of().formatHex(MembershipCodec.encode(Membership.NONE)))),
                        "HistoryNotice SEEDED, membership 258, asks"),
                new Sample(new ReplicaNotice(A, B), new ReadIndexRequest(A, B, 0, -2), "ReplicaNotice"),
                new Sample(
                        new HostHeartbeat(A, B, 258, -3, null),
                        heartbeat("00" + VERSIONS),
                        "HostHeartbeat version 258, acknowledges -3"),
                new Sample(
                        new HostHeartbeat(A, B, 258, -3, Map.of()),
                        heartbeat("01" + VERSIONS),
                        "HostHeartbeat version 258, acknowledges -3, groups 0"),
                new Sample(
                        new HostHeartbeat(A, B, 258, -3, Map.of(9L, new GroupRow(-8, true, 7, A))),
                        heartbeat("01" + VERSIONS
                                + "0000000000000009 fffffffffffffff8 01 0000000000000007 0000000000000011"),
                        "HostHeartbeat version 258, acknowledges -3, groups 1"));
    }

    private static Message heartbeat(String hex) {
        return new ForwardRequest(A, B, 0, 0, HexFormat.of().parseHex(hex.replace(" ", "")));
    }

    @Test
    void thereIsASampleOfEachExtensionMessage() {
        assertThat(samples())
                .<Class<?>>map(sample -> sample.extension().getClass())
                .containsAll(Stream.of(ExtensionMessage.class.getPermittedSubclasses())
                        .filter(type -> type != ReplicaMessage.class)
                        .toList());
    }

    @Test
    void anEnvelopeStaysAroundItsConvertedContent() {
        Message extension = new ReplicaMessage(new RemovalQuery(A, B), 5, 6);
        Message base = new ReplicaMessage(new ReadIndexRequest(A, B, 0, 0), 5, 6);

        assertThat(ExtensionCodec.encode(extension)).isEqualTo(base);
        assertThat(ExtensionCodec.decode(base)).isEqualTo(extension);
    }

    @ParameterizedTest
    @MethodSource("samples")
    void anExtensionMessageTravelsAsItsBaseMessage(Sample sample) {
        assertThat(ExtensionCodec.encode(sample.extension())).isEqualTo(sample.base());
        assertThat(ExtensionCodec.decode(sample.base())).isEqualTo(sample.extension());
        assertThat(ExtensionCodec.encode(sample.base())).isSameAs(sample.base());
        assertThat(ExtensionCodec.decode(sample.extension())).isSameAs(sample.extension());
    }

    @ParameterizedTest
    @MethodSource("samples")
    void aHandlerReceivesTheBaseMessage(Sample sample) {
        List<Object> handled = new ArrayList<>();
        Object handler = Proxy.newProxyInstance(
                MessageHandler.class.getClassLoader(),
                new Class<?>[] {MessageHandler.class},
                (proxy, method, arguments) -> handled.add(arguments[0]));
        sample.extension().accept((MessageHandler) handler);
        assertThat(handled).containsExactly(sample.base());
    }

    @ParameterizedTest
    @MethodSource("samples")
    void tracesShowTheMeaningOfBothForms(Sample sample) {
        assertThat(MessageText.of(sample.extension())).isEqualTo(sample.text());
        assertThat(MessageText.of(sample.base())).isEqualTo(sample.text());
    }

    @Test
    void theRejectionOfAReleasedNodeMeansNoGroup() {
        assertThat(ExtensionCodec.decode(new ReadIndexResponse(A, B, 7, -1, false, 0)))
                .isEqualTo(new FoundingReport(A, B, Finding.NO_GROUP));
    }

    @Test
    void realRequestsAreNoExtensionMessages() {
        for (Message message : List.of(
                new ReadIndexRequest(A, B, 7, 0),
                new ReadIndexRequest(A, B, 0, 5),
                new ReadIndexResponse(A, B, 7, 5, true, 1),
                new ChangeResponse(A, B, 7, 5, ForwardOutcome.NOT_LEADER, null, 0),
                new ForwardRequest(A, B, 7, 0, new byte[17]),
                new ForwardRequest(A, B, 0, 5, new byte[17]))) {
            assertThat(ExtensionCodec.decode(message)).isSameAs(message);
        }
    }

    @Test
    void anInvalidHeartbeatIsNotDecoded() {
        for (byte[] bytes : List.of(new byte[0], new byte[18], Arrays.copyOf(new byte[] {2}, 17))) {
            Message message = new ForwardRequest(A, B, 0, 0, bytes);
            assertThat(ExtensionCodec.decode(message)).isSameAs(message);
        }
    }

    private static Sample stateNotice() {
        return new Sample(
                new StateNotice(A, B, StateNotice.Kind.DIGEST, 258, -3, 7),
                new ForwardRequest(
                        A,
                        B,
                        0,
                        -4,
                        ByteBuffer.allocate(32)
                                .putLong(5)
                                .putLong(258)
                                .putLong(-3)
                                .putLong(7)
                                .array()),
                "StateNotice DIGEST 258: 7");
    }

    private static Sample movedNotice() {
        return new Sample(
                new MovedNotice(A, B, Membership.ofVoters(NodeId.of(3))),
                new ForwardRequest(A, B, 0, -1, MembershipCodec.encode(Membership.ofVoters(NodeId.of(3)))),
                "MovedNotice [3]");
    }
}
