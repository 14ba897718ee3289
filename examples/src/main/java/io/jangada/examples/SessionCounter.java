package io.jangada.examples;

import io.jangada.Jangada;
import io.jangada.MemberList;
import io.jangada.api.RaftNode;
import io.jangada.session.ResultCodec;
import io.jangada.session.Session;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Scanner;

/**
 * A replicated counter that adds each number exactly once.
 *
 * <p>If a leader fails, the outcome of a command can be unknown. {@link Counter} then fails. Here, a {@link Session}
 * repeats the command, and the nodes recognize the repetition and return the first result.
 */
public final class SessionCounter {
    /** The longest time to wait for a majority of the nodes, so that you can start them one after the other. */
    private static final Duration DEADLINE = Duration.ofMinutes(10);

    /** Converts the results that the nodes store for repeated commands. */
    private static final ResultCodec<Long> RESULTS = new ResultCodec<>() {
        @Override
        public byte[] encode(Long result) {
            return bytes(result);
        }

        @Override
        public Long decode(byte[] bytes) {
            return ByteBuffer.wrap(bytes).getLong();
        }
    };

    private SessionCounter() {}

    /**
     * Starts a node. Type numbers to add.
     *
     * @param args this node's address, then all addresses with commas
     */
    public static void main(String[] args) throws Exception {
        String name = args[0].replace(':', '-');
        Jangada<SessionReply<Long>> builder = Jangada.builder(new SessionStateMachine<>(new Counter(), RESULTS))
                .members(MemberList.of(List.of(args[1].split(","))).self(args[0]))
                .directory(Path.of("session-counter-" + name));
        SessionOptions options = SessionOptions.DEFAULT.withDeadline(DEADLINE);
        try (RaftNode<SessionReply<Long>> node = builder.start();
                Session<Long> session = Session.open(node, options).get();
                Scanner in = new Scanner(System.in, StandardCharsets.UTF_8)) {
            while (in.hasNextLong()) {
                System.out.println(session.submit(bytes(in.nextLong())).get());
            }
        }
    }

    private static byte[] bytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
    }
}
