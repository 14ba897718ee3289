package io.jangada.testkit.sim;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionLimits;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import io.jangada.testkit.check.Digest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongBinaryOperator;

/** The sessions of a {@link SimStateMachine}: the production session table, and the replies of this process. */
final class SimSessionTable {
    private final SimWorld world;
    private final SessionStateMachine<String> table;
    private final Map<Long, SessionReply<String>> replies = new HashMap<>();

    /** @param execute gets the serial number and the index of each command that takes effect, and returns the result */
    SimSessionTable(SimWorld world, LongBinaryOperator execute) {
        this.world = world;
        this.table = new SessionStateMachine<>(new Executor(execute), ResultCodec.TEXT, limits(world));
    }

    /** Returns the same limits for all nodes. They are small enough to be reached. */
    private static SessionLimits limits(SimWorld world) {
        SimRandom chance = world.chance().fork("session limits");
        long timeoutMillis = world.plan().timing().electionTimeoutMaxNanos() / 1_000_000;
        return new SessionLimits(
                1 + timeoutMillis * chance.between(2, 20),
                (int) chance.between(2, 10),
                (int) chance.between(2, 16),
                chance.between(100, 1_000));
    }

    /** Applies a command of a session. Returns a digest of the reply, which must be the same on all nodes. */
    long apply(long index, long term, byte[] command) {
        SessionReply<String> reply = table.apply(index, term, command);
        replies.put(index, reply);
        if (reply instanceof SessionReply.Done<String> done && done.duplicate()) {
            world.stats().deed(Deed.SESSION_DUPLICATE);
        } else if (reply instanceof SessionReply.Expired<String>) {
            world.stats().deed(Deed.SESSION_EXPIRED);
        }
        return Digest.of(reply.toString());
    }

    /** Returns the reply to the command at this index, which this process has applied. */
    SessionReply<String> replyAt(long index) {
        return Objects.requireNonNull(replies.get(index), "the reply to a session command");
    }

    void writeTo(DataOutputStream out) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StateSnapshot state = table.snapshot().orElseThrow()) {
            state.writeTo(bytes);
        }
        out.writeInt(bytes.size());
        bytes.writeTo(out);
    }

    void readFrom(long index, long term, DataInputStream in) throws IOException {
        table.restore(index, term, new ByteArrayInputStream(in.readNBytes(in.readInt())));
    }

    /** The state machine inside the sessions. Its state is in the {@link SimStateMachine}. */
    private record Executor(LongBinaryOperator execute) implements StateMachine<String>, StateSnapshot {
        @Override
        public String apply(long index, long term, byte[] command) {
            return Long.toString(execute.applyAsLong(SimCommand.decode(command).serial(), index));
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(this);
        }

        @Override
        public void restore(long index, long term, InputStream state) {}

        @Override
        public void writeTo(OutputStream out) {}

        @Override
        public void close() {}
    }
}
