package io.jangada.transport.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.jangada.api.GroupId;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.ForwardOutcome;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.MessageHandler;
import io.jangada.core.message.ReplicaMessage;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.Entry;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FrameRoundTripTest {
    private static final int DAMAGED_FRAMES = Boolean.getBoolean("jangada.long") ? 1_000_000 : 100_000;

    private static final NodeId FROM = NodeId.of(0xA1);
    private static final NodeId TO = NodeId.of(-2);

    @Test
    void everyMessageComesBackEqual() throws MalformedFrameException {
        SplittableRandom random = new SplittableRandom(1);
        Set<Class<?>> types = new HashSet<>();
        for (int i = 0; i < 20_000; i++) {
            Message message = Frames.randomMessage(random, FROM, TO);
            GroupId group = new GroupId(random.nextLong());
            Frame frame = Frames.decode(FROM, TO, Frames.encode(group, message));
            assertThat(frame).isEqualTo(new Frame(group.value(), message));
            types.add(message.getClass());
        }
        assertThat(types).hasSize(MessageHandler.class.getMethods().length);
    }

    @Test
    void severalFramesShareABuffer() throws MalformedFrameException {
        SplittableRandom random = new SplittableRandom(2);
        ByteBuffer target = ByteBuffer.allocateDirect(1 << 16);
        FrameEncoder encoder = new FrameEncoder(target);
        List<Message> messages = List.of(
                Frames.randomMessage(random, FROM, TO),
                Frames.randomMessage(random, FROM, TO),
                Frames.randomMessage(random, FROM, TO));
        for (Message message : messages) {
            encoder.encode(OutgoingFrame.of(GroupId.FIRST, message));
        }
        target.flip();
        for (Message message : messages) {
            int size = FrameLayout.sizeOf(target.getInt(target.position()), 1 << 16);
            ByteBuffer one = target.duplicate().limit(target.position() + size);
            assertThat(new FrameDecoder(FROM, TO).decode(one).message()).isEqualTo(message);
            target.position(target.position() + size);
        }
        assertThat(target.hasRemaining()).isFalse();
    }

    private static List<Frame> randomBatch(SplittableRandom random) {
        List<Frame> messages = new ArrayList<>();
        for (int left = 2 + random.nextInt(5); left > 0; left--) {
            Message message = Frames.randomMessage(random, FROM, TO);
            messages.add(new Frame(
                    random.nextLong(),
                    random.nextBoolean()
                            ? message
                            : new ReplicaMessage(message, random.nextLong(), random.nextLong())));
        }
        return messages;
    }

    /** The buffer has the size that the send queue allocates. */
    private static byte[] encodeBatch(List<Frame> messages) {
        List<OutgoingFrame> frames = messages.stream()
                .map(frame -> OutgoingFrame.of(new GroupId(frame.group()), frame.message()))
                .toList();
        ByteBuffer target = ByteBuffer.allocate(
                Math.toIntExact(frames.stream().mapToLong(OutgoingFrame::size).sum()));
        new FrameEncoder(target).encodeBatch(frames);
        return Arrays.copyOf(target.array(), target.position());
    }

    private static List<Frame> decodeBatch(byte[] bytes) throws MalformedFrameException {
        List<Frame> decoded = new ArrayList<>();
        new FrameDecoder(FROM, TO).decodeAll(ByteBuffer.wrap(bytes), decoded);
        return decoded;
    }

    @Test
    void everyBatchComesBackEqual() throws MalformedFrameException {
        SplittableRandom random = new SplittableRandom(5);
        for (int i = 0; i < 2_000; i++) {
            List<Frame> messages = randomBatch(random);
            byte[] bytes = encodeBatch(messages);
            assertThat(FrameLayout.sizeOf(ByteBuffer.wrap(bytes).getInt(), 1 << 20))
                    .isEqualTo(bytes.length);
            assertThat(decodeBatch(bytes)).isEqualTo(messages);

            Frame first = messages.get(0);
            assertThat(Frames.decode(FROM, TO, Frames.encode(new GroupId(first.group()), first.message())))
                    .isEqualTo(first);
        }
    }

    @Test
    void aBatchHasTheDocumentedLayout() {
        Message plain = new TimeoutNow(FROM, TO, 7);
        byte[] bytes = encodeBatch(List.of(new Frame(1, plain), new Frame(2, new ReplicaMessage(plain, 3, 4))));

        assertThat(HexFormat.of().formatHex(bytes, 0, bytes.length - 4))
                .isEqualTo(("00000050 03 15 00000000000000a1 fffffffffffffffe"
                                + "0e 00000000 0000000000000001 0000000000000007"
                                + "8e 00000000 0000000000000002 0000000000000007 0000000000000003 0000000000000004")
                        .replace(" ", ""));
    }

    @Test
    void damagedBatchesAreRefusedWithAReasonAndNothingElse() {
        SplittableRandom random = new SplittableRandom(6);
        int refusedWithValidChecksum = 0;
        for (int i = 0; i < DAMAGED_FRAMES / 5; i++) {
            byte[] damaged = Frames.mutate(random, encodeBatch(randomBatch(random)), encodeBatch(randomBatch(random)));
            try {
                if (damaged.length >= FrameLayout.OVERHEAD_BYTES) {
                    decodeBatch(Frames.withChecksum(damaged));
                }
            } catch (MalformedFrameException e) {
                refusedWithValidChecksum++;
            }
        }
        assertThat(refusedWithValidChecksum).isGreaterThan(DAMAGED_FRAMES / 20);
    }

    @Test
    void largeMessagesComeBackEqual() throws MalformedFrameException {
        SplittableRandom random = new SplittableRandom(3);
        Entry large = Entry.command(8, 3, Frames.bytes(random, 2 << 20));
        Message append = new AppendRequest(FROM, TO, 3, 7, 2, List.of(large), 5);
        Message forward = new ForwardRequest(FROM, TO, 3, 9, Frames.bytes(random, 2 << 20));
        SnapshotMeta meta = new SnapshotMeta(
                9, 3, new MembershipAt(4, Membership.ofVoters(FROM, TO)), Long.MAX_VALUE, random.nextLong());
        Message chunk = new SnapshotRequest(FROM, TO, 3, meta, 7L << 50, Frames.bytes(random, 2 << 20));
        for (Message message : List.of(append, forward, chunk)) {
            assertThat(Frames.decode(FROM, TO, Frames.encode(GroupId.FIRST, message))
                            .message())
                    .isEqualTo(message);
        }
    }

    /** Passes ten times as many damaged frames as {@code PeerFuzzTest} directly to the decoder. */
    @Test
    void damagedFramesAreRefusedWithAReasonAndNothingElse() {
        SplittableRandom random = new SplittableRandom(4);
        int accepted = 0;
        int refused = 0;
        for (int i = 0; i < DAMAGED_FRAMES; i++) {
            byte[] frame = Frames.encode(GroupId.FIRST, Frames.randomMessage(random, FROM, TO));
            byte[] other = Frames.encode(GroupId.FIRST, Frames.randomMessage(random, FROM, TO));
            byte[] damaged = Frames.mutate(random, frame, other);
            if (damaged.length < FrameLayout.OVERHEAD_BYTES
                    || ByteBuffer.wrap(damaged).getInt(0) != damaged.length - FrameLayout.LENGTH_BYTES) {
                continue;
            }
            try {
                Frames.decode(FROM, TO, damaged);
                accepted++;
            } catch (MalformedFrameException e) {
                assertThat(e).message().isNotBlank();
                refused++;
            }
        }
        assertThat(accepted).isGreaterThan(DAMAGED_FRAMES / 10);
        assertThat(refused).isGreaterThan(DAMAGED_FRAMES / 10);
    }

    /**
     * The position of each field in a request whose membership has 59 bytes and whose chunk has 4; what is put there;
     * and what the refusal says.
     */
    @ParameterizedTest
    @CsvSource({
        "38, -1, negative index",
        "38, 0, snapshot request: not a snapshot: index 0",
        "46, -1, negative term",
        "46, 0, snapshot request: not a snapshot: index 9",
        "54, -1, negative size",
        "54, 6, chunk of 4 bytes at offset 3 of a snapshot of 6 bytes",
        "54, 2, chunk of 4 bytes at offset 3 of a snapshot of 2 bytes",
        "70, 34359738368, '7 bytes, 8 of them a manifest'",
        "70, -4294967296, '7 bytes, -1 of them a manifest'",
        "74, -1, negative index",
        "74, 10, membership of index 10",
        "82, -1, negative offset",
        "82, 9223372036854775807, chunk of 4 bytes at offset 9223372036854775807",
        "90, 0, a membership is cut short",
        "90, 9223372036854775807, membership that claims a length of 2147483647",
        "94, 0, 'snapshot request: membership has format 0'"
    })
    void snapshotRequestsThatMakeNoSenseAreRefused(int at, long value, String text) {
        Membership membership = Membership.ofVoters(FROM, TO);
        SnapshotMeta meta = new SnapshotMeta(9, 3, new MembershipAt(4, membership), 7, 1);
        byte[] frame = Frames.encode(GroupId.FIRST, new SnapshotRequest(FROM, TO, 3, meta, 3, new byte[] {1, 2, 3, 4}));
        ByteBuffer.wrap(frame).putLong(at, value);
        assertThatThrownBy(() -> Frames.decode(FROM, TO, Frames.withChecksum(frame)))
                .isInstanceOf(MalformedFrameException.class)
                .hasMessageContaining(text);
    }

    @Test
    void unknownCodesAndBrokenChangesAreRefused() {
        refused(
                new SnapshotResponse(FROM, TO, 3, 9, 1, SnapshotOutcome.REJECTED, 0),
                54,
                4,
                "unknown snapshot outcome 4");
        refused(new SnapshotResponse(FROM, TO, 3, 9, 1, SnapshotOutcome.REJECTED, 0), 55, 0x80, "negative offset");
        Message change = new ChangeResponse(FROM, TO, 3, 9, ForwardOutcome.REFUSED, ChangeRefusal.CHANGE_OPEN, 0);
        refused(change, 46, 5, "unknown forward outcome 5");
        refused(change, 47, 99, "unknown reason 99 for rejecting");
        refused(change, 48, 0x80, "negative index");
        Message wanted =
                new ChangeRequest(FROM, TO, 3, 9, MembershipChange.of(new MembershipStep.Remove(NodeId.of(5))));
        refused(wanted, 49, 1, "a membership change is cut short");
        refused(wanted, 50, 2, "change request: membership change has format 2");
        refused(wanted, 62, 77, "change request: unknown step 77");
        refused(new VoteRequest(FROM, TO, 3, 9, 1, true), 54, 2, "flag with value 2");
    }

    private static void refused(Message message, int at, int value, String text) {
        byte[] frame = Frames.encode(GroupId.FIRST, message);
        frame[at] = (byte) value;
        assertThatThrownBy(() -> Frames.decode(FROM, TO, Frames.withChecksum(frame)))
                .as(message + " with " + value + " at " + at)
                .isInstanceOf(MalformedFrameException.class)
                .hasMessageContaining(text);
    }

    @Test
    void handshakesComeBackEqual() {
        assertThatCode(() -> {
                    SplittableRandom random = new SplittableRandom(5);
                    for (int i = 0; i < 2_000; i++) {
                        Greeting greeting = new Greeting(
                                random.nextInt(256),
                                new io.jangada.api.ClusterId(random.nextLong()),
                                new NodeId(random.nextLong()),
                                new NodeId(random.nextLong()),
                                random.nextLong(),
                                "é".repeat(i % 151));
                        assertThat(Greeting.decode(ByteBuffer.wrap(greeting.encode())))
                                .isEqualTo(greeting);
                        GreetingAnswer reply = new GreetingAnswer(
                                random.nextInt(256), random.nextInt(256), random.nextLong(), "x".repeat(i % 501));
                        assertThat(GreetingAnswer.decode(ByteBuffer.wrap(reply.encode())))
                                .isEqualTo(reply);
                    }
                })
                .doesNotThrowAnyException();
    }
}
