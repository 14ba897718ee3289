package io.jangada.remote.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.jangada.api.GroupId;
import io.jangada.api.ReadLevel;
import io.jangada.api.error.CommandTooLargeException;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.error.OverloadedException;
import io.jangada.api.error.RaftException;
import io.jangada.core.model.NodeId;
import io.jangada.session.SessionReply;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.net.ProtocolException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FramesTest {
    private static final Payload AB = new Payload(new byte[] {(byte) 0xab});

    /** The type and the body of each message. Released programs depend on these bytes. */
    private static final List<Map.Entry<FrameBody, String>> GOLDEN = List.of(
            Map.entry(new FrameBody.Hello(1, 2, "g"), "01 01 02 000167"),
            Map.entry(new FrameBody.Ping(), "02"),
            Map.entry(new FrameBody.Command(5, AB), "03 00000005 ab"),
            Map.entry(new FrameBody.Query(ReadLevel.LINEARIZABLE, AB), "04 00 0000000000000000 ab"),
            Map.entry(new FrameBody.Query(ReadLevel.LEASE, AB), "04 01 0000000000000000 ab"),
            Map.entry(new FrameBody.Query(ReadLevel.LOCAL, AB), "04 02 0000000000000000 ab"),
            Map.entry(
                    new FrameBody.Query(ReadLevel.boundedStale(Duration.ofNanos(9)), AB), "04 03 0000000000000009 ab"),
            Map.entry(new FrameBody.Welcome(1, NodeId.of(2), 3), "05 01 0000000000000002 00000003"),
            Map.entry(new FrameBody.Refusal("g"), "06 000167"),
            Map.entry(
                    new FrameBody.View(1, NodeId.of(2), List.of("g:1")),
                    "07 0000000000000001 0000000000000002 01 0003673a31"),
            Map.entry(
                    new FrameBody.View(1, NodeId.of(2), List.of(), 9),
                    "07 0000000000000001 0000000000000002 00 0000000000000009"),
            Map.entry(new FrameBody.Result(AB), "08 ab"),
            Map.entry(session(new SessionReply.Opened<>(1, 2)), "09 00 0000000000000001 0000000000000002"),
            Map.entry(session(new SessionReply.Alive<>()), "09 01 0000000000000000 0000000000000000"),
            Map.entry(session(new SessionReply.Closed<>()), "09 02 0000000000000000 0000000000000000"),
            Map.entry(session(new SessionReply.Expired<>(1)), "09 03 0000000000000001 0000000000000000"),
            Map.entry(new FrameBody.Failure(FailureKind.UNKNOWN, "g"), "0a 05 000167"),
            Map.entry(new FrameBody.Select(new GroupId(9)), "0b 0000000000000009"),
            Map.entry(new FrameBody.Watch(new GroupId(9)), "0c 0000000000000009"),
            Map.entry(
                    new FrameBody.GroupView(
                            new GroupId(9), NodeId.of(3), new FrameBody.View(1, NodeId.of(2), List.of("g:1"))),
                    "0d 0000000000000009 0000000000000003 0000000000000001 0000000000000002 01 0003673a31"),
            Map.entry(new FrameBody.GroupLeft(new GroupId(9)), "0e 0000000000000009"),
            Map.entry(new FrameBody.GroupCommand(9, new FrameBody.Command(5, AB)), "0f 0000000000000009 00000005 ab"),
            Map.entry(
                    new FrameBody.GroupSession(9, new FrameBody.SessionStatus(new SessionReply.Opened<>(1, 2))),
                    "10 0000000000000009 00 0000000000000001 0000000000000002"));

    private static FrameBody session(SessionReply<FrameBody> reply) {
        return new FrameBody.SessionStatus(reply);
    }

    private static ByteBuf stream() {
        ByteBuf out = FrameWriter.preface(Unpooled.buffer());
        GOLDEN.forEach(each -> FrameWriter.frame(out, 7, each.getKey()));
        return out;
    }

    private static List<FrameBody> decode(ByteBuf in, int pieceBytes) throws ProtocolException {
        List<FrameBody> messages = new ArrayList<>();
        FrameReader reader = new FrameReader();
        FrameReader.Receiver receiver = new FrameReader.Receiver() {
            @Override
            public boolean admit(FrameType type, long request, int bodyBytes) {
                return bodyBytes < 1_000;
            }

            @Override
            public void receive(long request, FrameBody message) {
                messages.add(message);
            }
        };
        while (in.isReadable()) {
            reader.read(in.readSlice(Math.min(pieceBytes, in.readableBytes())), receiver);
        }
        return messages;
    }

    @Test
    void theBytesDoNotChange() {
        StringBuilder expected = new StringBuilder("4a475243");
        for (Map.Entry<FrameBody, String> each : GOLDEN) {
            String hex = each.getValue().replace(" ", "");
            expected.append("%s%016x%08x%s".formatted(hex.substring(0, 2), 7, hex.length() / 2 - 1, hex.substring(2)));
        }
        assertThat(ByteBufUtil.hexDump(stream())).isEqualTo(expected.toString());
    }

    @Test
    void framesCanArriveInPiecesOfAnySize() throws ProtocolException {
        for (int pieceBytes = 1; pieceBytes < 50; pieceBytes++) {
            assertThat(decode(stream(), pieceBytes))
                    .isEqualTo(GOLDEN.stream().map(Map.Entry::getKey).toList());
        }
    }

    @Test
    void damagedBytesCauseOnlyProtocolExceptions() {
        Random random = new Random(1);
        int rejected = 0;
        for (int run = 0; run < 2_000; run++) {
            ByteBuf in = stream();
            try {
                decode(in.setByte(random.nextInt(in.readableBytes()), random.nextInt(256)), 64);
            } catch (ProtocolException e) {
                rejected++;
            }
        }
        assertThat(rejected).isGreaterThan(200);
    }

    @Test
    void aFailureKeepsItsGuaranteeOnTheWay() {
        for (RaftException sent : List.of(
                new NotLeaderException(""),
                new NodeClosedException(""),
                new OverloadedException(OverloadedException.Limit.SPACE, ""),
                new CommandTooLargeException(""),
                new OutcomeUnknownException(""))) {
            RaftException received = FailureKind.of(sent).toException("");
            assertThat(received.safeToRetry()).isEqualTo(sent.safeToRetry());
            assertThat(received.hadNoEffect()).isEqualTo(sent.hadNoEffect());
        }
        assertThat(FailureKind.of(new IllegalStateException())).isEqualTo(FailureKind.UNKNOWN);
    }
}
