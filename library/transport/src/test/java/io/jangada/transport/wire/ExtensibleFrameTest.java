package io.jangada.transport.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.ExtensionMessage;
import io.jangada.core.message.FoundingQuery;
import io.jangada.core.message.FoundingReport;
import io.jangada.core.message.FoundingReport.Finding;
import io.jangada.core.message.GroupRow;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.HistoryNotice;
import io.jangada.core.message.HostHeartbeat;
import io.jangada.core.message.Message;
import io.jangada.core.message.MovedNotice;
import io.jangada.core.message.RemovalQuery;
import io.jangada.core.message.RemovalReport;
import io.jangada.core.message.RemovalReport.Source;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.message.ReplicaNotice;
import io.jangada.core.message.StateNotice;
import io.jangada.core.message.TransferNotice;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.NodeId;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The types and bodies here are part of the wire format. */
class ExtensibleFrameTest {
    private static final byte[] NO_MEMBERS = MembershipCodec.encode(Membership.NONE);
    private static final NodeId A = NodeId.of(17);
    private static final NodeId B = NodeId.of(34);
    private static final String VERSIONS = "0000000000000102 fffffffffffffffd";

    record Sample(Message message, int type, String body) {}

    static List<Sample> samples() {
        return List.of(
                new Sample(new RemovalQuery(A, B), 23, ""),
                new Sample(new RemovalReport(A, B, 7, 9, Source.NON_LEADER), 24, "0000000000000009 00"),
                new Sample(new RemovalReport(A, B, 7, 9, Source.LEADER), 24, "0000000000000009 01"),
                new Sample(new RemovalReport(A, B, 7, 9, Source.LEADER_OF_FORMER_MEMBER), 24, "0000000000000009 02"),
                new Sample(new FoundingQuery(A, B), 25, ""),
                new Sample(new FoundingReport(A, B, Finding.NO_GROUP), 26, "00"),
                new Sample(new FoundingReport(A, B, Finding.GROUP_EXISTS), 26, "01"),
                new Sample(new FoundingReport(A, B, Finding.REJECTED), 26, "02"),
                new Sample(new ReplicaNotice(A, B), 27, ""),
                new Sample(new TransferNotice(A, B), 28, ""),
                new Sample(
                        new StateNotice(A, B, StateNotice.Kind.DIGEST, 258, 3, -2),
                        32,
                        "05 0000000000000102 00000003 fffffffffffffffe"),
                new Sample(
                        new HistoryNotice(
                                A, B, HistoryNotice.Stage.SEEDED, new MembershipAt(258, Membership.NONE), true),
                        31,
                        "01 03 0000000000000102 %08x".formatted(NO_MEMBERS.length)
                                + HexFormat.of().formatHex(NO_MEMBERS)),
                new Sample(
                        new MovedNotice(A, B, Membership.NONE),
                        30,
                        "%08x".formatted(NO_MEMBERS.length) + HexFormat.of().formatHex(NO_MEMBERS)),
                new Sample(new HostHeartbeat(A, B, 258, -3, null), 29, VERSIONS + "00 00000000"),
                new Sample(new HostHeartbeat(A, B, 258, -3, Map.of()), 29, VERSIONS + "01 00000000"),
                new Sample(
                        new HostHeartbeat(A, B, 258, -3, Map.of(9L, new GroupRow(-8, true, 7, A))),
                        29,
                        VERSIONS + "01 00000001"
                                + "0000000000000009 fffffffffffffff8 01 0000000000000007 0000000000000011"),
                new Sample(
                        new ReplicaMessage(new ReplicaNotice(A, B), 5, 6),
                        128 + 27,
                        "0000000000000005 0000000000000006"));
    }

    @Test
    void thereIsASampleOfEachExtensionMessage() {
        assertThat(samples())
                .<Class<?>>map(sample -> sample.message().getClass())
                .contains(ExtensionMessage.class.getPermittedSubclasses());
    }

    @ParameterizedTest
    @MethodSource("samples")
    void eachMessageHasItsOwnType(Sample sample) throws Exception {
        byte[] frame = batch(22, part(sample.type(), sample.message().term(), hex(sample.body())));

        assertThat(encode(sample.message())).isEqualTo(frame);
        assertThat(decode(frame)).containsExactly(sample.message());
    }

    @Test
    void unknownTypesAndFieldsOfALaterVersionAreSkipped() throws Exception {
        SplittableRandom random = new SplittableRandom(1);
        List<Message> messages = new ArrayList<>();
        samples().forEach(sample -> messages.add(sample.message()));
        for (int i = 0; i < 1_000; i++) {
            messages.add(Frames.randomMessage(random, A, B));
        }
        for (Message message : messages) {
            byte[] unknown = part(random.nextInt(64, 128) + 128 * random.nextInt(2), 0, Frames.bytes(random, 40));
            byte[] longer = withFields(message, Frames.bytes(random, random.nextInt(1, 40)));

            assertThat(decode(batch(22, unknown, longer, unknown, longer))).containsExactly(message, message);
        }
    }

    @Test
    void onlyAnExtensibleFrameHasTheOrigins() throws Exception {
        Message append = new AppendRequest(
                A, B, 3, 0, 0, List.of(Entry.noOp(1, 3), new Entry(2, 3, EntryType.COMMAND, new byte[1], -7)), 0);

        assertThat(((AppendRequest) decode(encode(append)).get(0)).entries())
                .map(Entry::origin)
                .containsExactly(0L, -7L);
        assertThat(((AppendRequest) decode(Frames.encode(GroupId.FIRST, append)).get(0)).entries())
                .map(Entry::origin)
                .containsExactly(0L, 0L);
    }

    @Test
    void onlyAnExtensibleFrameHasTheAppliedIndexAndTheDelay() throws Exception {
        Message response = new HeartbeatResponse(A, B, 3, 1, 9, 7, 5);
        Message withoutIndex = new HeartbeatResponse(A, B, 3, 1, 9);
        String base = "0000000000000001 0000000000000009";

        assertThat(encode(response)).isEqualTo(batch(22, part(8, 3, hex(base + "0000000000000007 0000000000000005"))));
        assertThat(decode(batch(22, part(8, 3, hex(base + "0000000000000007")))))
                .containsExactly(new HeartbeatResponse(A, B, 3, 1, 9, 7));
        assertThat(decode(encode(response))).containsExactly(response);
        assertThat(decode(batch(22, part(8, 3, hex(base))))).containsExactly(withoutIndex);
        assertThat(decode(Frames.encode(GroupId.FIRST, response))).containsExactly(withoutIndex);
    }

    @Test
    void anOrdinaryBatchHasNeitherNewTypesNorFurtherFields() {
        assertThatThrownBy(() -> decode(batch(21, part(23, 0, new byte[0])))).hasMessageContaining("message type 23");
        assertThatThrownBy(() -> decode(batch(21, part(14, 0, new byte[1]))))
                .hasMessageContaining("TIMEOUT_NOW with 1 bytes after its end");
    }

    @Test
    void aKnownMessageMustBeValid() {
        assertThatThrownBy(() -> decode(batch(22, part(24, 0, new byte[8]))))
                .hasMessageContaining("REMOVAL_REPORT with a body of 8 bytes");
        assertThatThrownBy(() -> decode(batch(22, part(26, 0, hex("03")))))
                .hasMessageContaining("finding with value 3");
        assertThatThrownBy(() -> decode(batch(22, part(29, 0, hex(VERSIONS + "01 7fffffff")))))
                .hasMessageContaining("heartbeat with 2147483647 rows in 0 bytes");
    }

    private static byte[] hex(String text) {
        return HexFormat.of().parseHex(text.replace(" ", ""));
    }

    private static byte[] encode(Message message) {
        OutgoingFrame frame = OutgoingFrame.extensible(GroupId.FIRST, message);
        ByteBuffer target = ByteBuffer.allocate(Math.toIntExact(frame.size()));
        new FrameEncoder(target).encode(frame);
        return target.array();
    }

    private static List<Message> decode(byte[] frame) throws MalformedFrameException {
        List<Frame> messages = new ArrayList<>();
        new FrameDecoder(A, B).decodeAll(ByteBuffer.wrap(frame), messages);
        return messages.stream().map(Frame::message).toList();
    }

    /** Returns a message in a batch, with these bytes after its body. */
    private static byte[] withFields(Message message, byte[] fields) {
        byte[] frame = encode(message);
        byte[] rest = Arrays.copyOfRange(frame, 43, frame.length - 4 + fields.length);
        System.arraycopy(fields, 0, rest, rest.length - fields.length, fields.length);
        return part(frame[22] & 0xff, message.term(), rest);
    }

    /** Returns a message in a batch. If the type says so, the rest starts with the replicas. */
    private static byte[] part(int type, long term, byte[] rest) {
        return ByteBuffer.allocate(21 + rest.length)
                .put((byte) type)
                .putInt(rest.length - (type < 128 ? 0 : 16))
                .putLong(GroupId.FIRST.value())
                .putLong(term)
                .put(rest)
                .array();
    }

    private static byte[] batch(int type, byte[]... parts) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(all::writeBytes);
        return Frames.withChecksum(ByteBuffer.allocate(26 + all.size())
                .putInt(22 + all.size())
                .put((byte) 3)
                .put((byte) type)
                .putLong(A.value())
                .putLong(B.value())
                .put(all.toByteArray())
                .array());
    }
}
