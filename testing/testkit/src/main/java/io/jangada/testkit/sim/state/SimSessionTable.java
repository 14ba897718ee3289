package io.jangada.testkit.sim.state;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.session.DurableStateMachine;
import io.jangada.session.ResultCodec;
import io.jangada.session.Session;
import io.jangada.session.SessionClock;
import io.jangada.session.SessionLimits;
import io.jangada.session.SessionOptions;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import io.jangada.testkit.check.Digest;
import io.jangada.testkit.check.SafetyViolation;
import io.jangada.testkit.sim.Activity;
import io.jangada.testkit.sim.Deed;
import io.jangada.testkit.sim.SimRandom;
import io.jangada.testkit.sim.world.SimWorld;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongBinaryOperator;

/**
 * The sessions of a {@link SimStateMachine}: the production session table, and the replies of this process. If the
 * state is durable, the table is rebuilt from its records at each start.
 */
public final class SimSessionTable {
    private final SimWorld world;
    private final LongBinaryOperator execute;
    private final DurableExecutor storage = new DurableExecutor();
    private SessionStateMachine<String> table;
    private final Map<Long, SessionReply<String>> replies = new HashMap<>();

    /** @param execute gets the serial number and the index of each command that takes effect, and returns the result */
    SimSessionTable(SimWorld world, LongBinaryOperator execute) {
        this.world = world;
        this.execute = execute;
        StateMachine<String> inner = world.plan().has(Activity.DURABLE_STATE) ? storage : new Executor();
        this.table = new SessionStateMachine<>(inner, ResultCodec.TEXT, limits(world));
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
    public SessionReply<String> replyAt(long index) {
        return Objects.requireNonNull(replies.get(index), "the reply to a session command");
    }

    /**
     * Replaces the table by that of another group, in which a client has had these commands in a session with this id.
     */
    public void replaceByForeign(long id, long commands, SessionClock clock) {
        SessionStateMachine<String> foreign = new SessionStateMachine<>(
                new Executor() {
                    @Override
                    public String apply(long index, long term, byte[] command) {
                        return "0";
                    }
                },
                ResultCodec.TEXT,
                limits(world));
        Session<String> session = Session.<String>open(
                        command -> CompletableFuture.completedFuture(foreign.apply(id, 1, command)),
                        SessionOptions.DEFAULT,
                        clock)
                .join();
        for (long left = commands; left > 0; left--) {
            session.submit(new byte[0]).join();
        }
        table = foreign;
    }

    /** Passes the changes of a batch to the records. */
    void commit(long index, long term) {
        table.batchApplied(index, term);
    }

    void writeTo(DataOutputStream out) throws IOException {
        write(out, snapshot());
    }

    private byte[] snapshot() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StateSnapshot state = table.snapshot().orElseThrow()) {
            state.writeTo(bytes);
        }
        return bytes.toByteArray();
    }

    void readFrom(long index, long term, DataInputStream in) throws IOException {
        table.restore(index, term, new ByteArrayInputStream(read(in)));
    }

    /** Writes the records of the last commit, and the snapshot that they must give. */
    void storeTo(DataOutputStream out) throws IOException {
        out.writeInt(storage.records.size());
        for (Map.Entry<String, byte[]> record : storage.records.entrySet()) {
            out.writeUTF(record.getKey());
            write(out, record.getValue());
        }
        writeTo(out);
    }

    /** Rebuilds the table from the records that {@link #storeTo} has written at this index. */
    void recoverFrom(long index, DataInputStream in) throws IOException {
        storage.committedIndex = index;
        for (int left = in.readInt(); left > 0; left--) {
            storage.records.put(in.readUTF(), read(in));
        }
        table = new SessionStateMachine<>(storage, ResultCodec.TEXT, limits(world));
        if (!Arrays.equals(snapshot(), read(in))) {
            String what = "the stored records differ from the session table at index " + index;
            world.checks().report(new SafetyViolation("DurableSessions", what));
        }
        if (table.sessionCount() > 0) {
            world.stats().deed(Deed.SESSIONS_RECOVERED);
        }
    }

    private static void write(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static byte[] read(DataInputStream in) throws IOException {
        return in.readNBytes(in.readInt());
    }

    /** The state machine inside the sessions. Its state is in the {@link SimStateMachine}. */
    private class Executor implements StateMachine<String>, StateSnapshot {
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

    /** Keeps the records. The {@link StateStore} decides which commit survives a crash. */
    private final class DurableExecutor extends Executor implements DurableStateMachine<String> {
        final Map<String, byte[]> records = new TreeMap<>();
        long committedIndex;

        @Override
        public long lastApplied() {
            return committedIndex;
        }

        @Override
        public Map<String, byte[]> storedSessions() {
            return records;
        }

        @Override
        public void commit(long index, long term, Map<String, byte[]> written, Set<String> deleted) {
            committedIndex = index;
            deleted.forEach(records::remove);
            records.putAll(written);
        }

        @Override
        public void restore(long index, long term, InputStream state, Map<String, byte[]> sessions) {
            records.clear();
            commit(index, term, sessions, Set.of());
        }
    }
}
