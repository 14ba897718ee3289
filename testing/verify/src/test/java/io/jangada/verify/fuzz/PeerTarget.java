package io.jangada.verify.fuzz;

import static io.jangada.verify.fuzz.Samples.ONE;
import static io.jangada.verify.fuzz.Samples.THREE;
import static io.jangada.verify.fuzz.Samples.TWO;

import io.jangada.api.ClusterId;
import io.jangada.api.GroupId;
import io.jangada.api.spi.Storage;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.ChangeRequest;
import io.jangada.core.message.ChangeResponse;
import io.jangada.core.message.CommitNotice;
import io.jangada.core.message.ExtensionCodec;
import io.jangada.core.message.ForwardOutcome;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.ForwardResponse;
import io.jangada.core.message.FoundingQuery;
import io.jangada.core.message.FoundingReport;
import io.jangada.core.message.GroupRow;
import io.jangada.core.message.HeartbeatRequest;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.HostHeartbeat;
import io.jangada.core.message.Message;
import io.jangada.core.message.PreVoteRequest;
import io.jangada.core.message.PreVoteResponse;
import io.jangada.core.message.ReadIndexRequest;
import io.jangada.core.message.ReadIndexResponse;
import io.jangada.core.message.RemovalQuery;
import io.jangada.core.message.RemovalReport;
import io.jangada.core.message.RepairRequest;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.message.SnapshotOutcome;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.message.SnapshotResponse;
import io.jangada.core.message.TimeoutNow;
import io.jangada.core.message.VoteRequest;
import io.jangada.core.message.VoteResponse;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.MembershipStep;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.NodeParsers;
import io.jangada.transport.AddressReader;
import io.jangada.transport.PeerFrames;
import io.jangada.transport.wire.Announcement;
import io.jangada.transport.wire.FrameEncoder;
import io.jangada.transport.wire.FrameLayout;
import io.jangada.transport.wire.Greeting;
import io.jangada.transport.wire.GreetingAnswer;
import io.jangada.transport.wire.MalformedFrameException;
import io.jangada.transport.wire.OutgoingFrame;
import io.jangada.verify.fuzz.Pieces.Piece;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/** The peer protocol: greetings, answers, frames, and the payloads of entries that a node reads itself. */
final class PeerTarget implements FuzzTarget {
    private static final int FRAME = 0;
    private static final int GREETING = 1;
    private static final int ANSWER = 2;
    private static final int KINDS = 3;

    private final Storage emptyLog = Samples.emptyLog();

    @Override
    public List<byte[]> startInputs() {
        List<byte[]> inputs = new ArrayList<>();
        for (Message message : messages()) {
            inputs.add(Pieces.join(Pieces.piece(FRAME, PeerFrames.encode(GroupId.FIRST, message))));
            OutgoingFrame frame = OutgoingFrame.extensible(GroupId.FIRST, message);
            ByteBuffer bytes = ByteBuffer.allocate(Math.toIntExact(frame.size()));
            new FrameEncoder(bytes).encode(frame);
            inputs.add(Pieces.join(Pieces.piece(FRAME, bytes.array())));
        }
        Greeting greeting = new Greeting(0, new ClusterId(7), ONE, TWO, 5, "[::1]:2380");
        inputs.add(Pieces.join(Pieces.piece(GREETING, greeting.encode())));
        GreetingAnswer answer = GreetingAnswer.accepted(5, Announcement.ofThisVersion(Map.of(GroupId.FIRST, 9L)));
        inputs.add(Pieces.join(Pieces.piece(ANSWER, answer.encode())));
        return inputs;
    }

    private static List<Message> messages() {
        LogPosition position = new LogPosition(4, 2);
        MemberInfo info = MemberInfo.at("c:3");
        MembershipChange change = MembershipChange.of(
                new MembershipStep.Replace(THREE, info, TWO),
                new MembershipStep.AddLearner(NodeId.of(4), info),
                new MembershipStep.Demote(ONE));
        SnapshotMeta snapshot = new SnapshotMeta(4, 2, new MembershipAt(3, Samples.MEMBERSHIP), 9, 1, 2);
        return List.of(
                new PreVoteRequest(ONE, TWO, 3, 4, 2),
                new PreVoteResponse(ONE, TWO, 3, 2, true),
                new VoteRequest(ONE, TWO, 3, 4, 2, true),
                new VoteResponse(ONE, TWO, 3, true),
                new AppendRequest(ONE, TWO, 3, 4, 2, Samples.entries(5, 3), 4),
                new AppendResponse(ONE, TWO, 3, false, 4, 2, 1, false),
                new HeartbeatRequest(ONE, TWO, 3, 1, 4),
                new HeartbeatResponse(ONE, TWO, 3, 1, 4),
                new ReadIndexRequest(ONE, TWO, 3, 1),
                new ReadIndexResponse(ONE, TWO, 3, 1, true, 4),
                new ForwardRequest(ONE, TWO, 3, 1, new byte[3]),
                new HostHeartbeat(ONE, TWO, 1, 2, Map.of(1L, new GroupRow(3, true, 4, ONE))),
                new RemovalQuery(ONE, TWO),
                new RemovalReport(ONE, TWO, 3, 4, RemovalReport.Source.LEADER),
                new FoundingQuery(ONE, TWO),
                new FoundingReport(ONE, TWO, FoundingReport.Finding.REJECTED),
                new ForwardResponse(ONE, TWO, 3, 1, ForwardOutcome.ofCode(0), 4, 2),
                new CommitNotice(ONE, TWO, 3, 4),
                new TimeoutNow(ONE, TWO, 3),
                new SnapshotRequest(ONE, TWO, 3, snapshot, 0, new byte[3]),
                new SnapshotResponse(ONE, TWO, 3, 4, 1, SnapshotOutcome.WANTS_MORE, 3),
                new ChangeRequest(ONE, TWO, 3, 1, change),
                new ChangeResponse(ONE, TWO, 3, 1, ForwardOutcome.ofCode(3), ChangeRefusal.ofCode(1), 4),
                new RepairRequest(ONE, TWO, 3, position, 8, position, position),
                new RepairResponse(ONE, TWO, 3, position, position, Samples.entries(5, 3)));
    }

    @Override
    public boolean accepts(byte[] input) throws Exception {
        boolean accepted = true;
        for (Piece piece : Pieces.split(input)) {
            accepted &= switch (piece.kind() % KINDS) {
                case FRAME -> Rejection.passes(IOException.class, () -> readFrame(piece));
                case GREETING -> Rejection.passes(MalformedFrameException.class, () -> readGreeting(piece));
                default -> Rejection.passes(MalformedFrameException.class, () -> readAnswer(piece));
            };
            if (!accepted) {
                break;
            }
        }
        return accepted;
    }

    private void readFrame(Piece piece) throws IOException {
        if (piece.length() >= FrameLayout.LENGTH_BYTES && piece.kind() == FRAME) {
            piece.content().putInt(0, piece.length() - FrameLayout.LENGTH_BYTES);
        }
        Message message = PeerFrames.decode(ONE, TWO, Pieces.withChecksum(piece.bytes()));
        Message decoded = ExtensionCodec.decode(message);
        if (!ExtensionCodec.decode(ExtensionCodec.encode(decoded)).equals(decoded)) {
            throw new AssertionError("Encoding and decoding changes " + decoded);
        }
        if (message instanceof AppendRequest append) {
            append.entries().forEach(entry -> NodeParsers.readPayload(entry, emptyLog));
        } else if (message instanceof RepairResponse repair) {
            repair.entries().forEach(entry -> NodeParsers.readPayload(entry, emptyLog));
        }
        // An ordinary frame has no field for the applied index.
        Message expected = message instanceof HeartbeatResponse beat
                ? new HeartbeatResponse(beat.from(), beat.to(), beat.term(), beat.round(), beat.lastLogIndex())
                : message;
        if (!PeerFrames.decode(ONE, TWO, PeerFrames.encode(GroupId.FIRST, message))
                .equals(expected)) {
            throw new AssertionError("Encoding and decoding changes " + message);
        }
    }

    /** A connection waits until the announced bytes have arrived, so zeros replace those that the piece lacks. */
    private static void readGreeting(Piece piece) throws MalformedFrameException {
        ByteBuffer start = ByteBuffer.wrap(Arrays.copyOf(piece.bytes(), Greeting.MIN_BYTES));
        Greeting.versionOf(start);
        byte[] whole = Arrays.copyOf(piece.bytes(), Greeting.sizeOf(start));
        AddressReader.HOST_AND_PORT.read(
                Greeting.decode(ByteBuffer.wrap(Pieces.withChecksum(whole))).address());
    }

    private static void readAnswer(Piece piece) throws MalformedFrameException {
        ByteBuffer start = ByteBuffer.wrap(Arrays.copyOf(piece.bytes(), GreetingAnswer.MIN_BYTES));
        byte[] whole = Arrays.copyOf(piece.bytes(), GreetingAnswer.sizeOf(start));
        GreetingAnswer.decode(ByteBuffer.wrap(Pieces.withChecksum(whole))).announcement();
    }

    @Override
    public void close() throws IOException {
        emptyLog.close();
    }
}
