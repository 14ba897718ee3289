package io.jangada.session;

import io.jangada.api.StateFile;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.internal.ExecutesAhead;
import io.jangada.api.internal.FolderState;
import io.jangada.api.internal.NoSessionException;
import io.jangada.api.internal.SessionListener;
import io.jangada.core.model.Membership;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Wraps a state machine, so that the commands of a {@link Session} take effect exactly once (Raft thesis, §6.3).
 *
 * <pre>{@code
 * SessionStateMachine<String> machine = new SessionStateMachine<>(yourStateMachine, ResultCodec.TEXT);
 * RaftNode<SessionReply<String>> node = Jangada.builder(machine)....start();
 * }</pre>
 *
 * <p>Each command has the identity of its session and a sequence number. The session table stores the results of
 * executed commands. If a command arrives again, it is not executed again, and the reply has the stored result. The
 * table is a part of the replicated state and of each snapshot. Sessions that are not used for
 * {@link SessionLimits#timeToLiveMillis} expire.
 *
 * <ul>
 *   <li>Wrap the state machine on all nodes, with equal limits, and before the first command of the group.
 *   <li>A state machine with durable storage of its own must be a {@link DurableStateMachine}, which stores the session
 *       table with its data. For any other, {@link StateMachine#lastApplied} must return 0.
 *   <li>A {@link io.jangada.api.BatchingStateMachine} gets one command at a time, because the size of each result
 *       decides whether the next command is executed.
 *   <li>The node calls the methods of {@link StateMachine} on one thread. Call the other methods on the same thread,
 *       with {@link io.jangada.api.RaftNode#read}.
 * </ul>
 *
 * @param <R> the result of a command of the wrapped state machine
 */
public final class SessionStateMachine<R extends @Nullable Object> implements StateMachine<SessionReply<R>> {
    private final StateMachine<R> inner;
    private final ResultCodec<R> codec;
    private final SessionLimits initialLimits;
    private final @Nullable DurableStateMachine<R> durable;
    private SessionTable table;

    /** The changes of the table since the previous commit; null if the state is in memory. */
    private @Nullable SessionRecords changes;

    private boolean knownToBeInMemory;

    /** Wraps a state machine, with {@link SessionLimits#DEFAULT}. */
    public SessionStateMachine(StateMachine<R> inner, ResultCodec<R> codec) {
        this(inner, codec, SessionLimits.DEFAULT);
    }

    /**
     * Wraps a state machine.
     *
     * @param limits the initial limits of the group: the same on all nodes and in all releases of your program. To
     *     change the limits of a running group, propose {@link SessionCommand#setLimits}
     * @throws IllegalArgumentException if the state machine has durable storage of its own, but is no
     *     {@link DurableStateMachine}
     * @throws UncheckedIOException if the stored session table is unreadable or does not fit the stored data
     */
    public SessionStateMachine(StateMachine<R> inner, ResultCodec<R> codec, SessionLimits limits) {
        this.inner = inner;
        this.codec = codec;
        this.initialLimits = limits;
        this.durable = inner instanceof DurableStateMachine<R> storage ? storage : null;
        long stored = inner.lastApplied();
        if (durable != null) {
            this.table = storedTable(durable, stored, limits);
            this.changes = table.recordChanges();
        } else if (stored == 0) {
            this.table = new SessionTable(limits, 0);
        } else {
            throw new IllegalArgumentException(cannotStoreSessions(inner, stored));
        }
        if (inner instanceof ExecutesAhead<R> leader) {
            leader.connect(new Ahead());
        }
    }

    private static SessionTable storedTable(DurableStateMachine<?> storage, long stored, SessionLimits limits) {
        try {
            return SessionRecordsReader.read(storage.storedSessions(), stored, limits);
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "Cannot load the sessions of " + storage.getClass().getName() + ". " + e.getMessage(), e);
        }
    }

    private static String cannotStoreSessions(StateMachine<?> inner, long stored) {
        return "Cannot use sessions with " + inner.getClass().getName() + ": it has durable storage of its own"
                + " (lastApplied() is " + stored + "), but does not store the session table, which would be lost at a"
                + " restart. Keep the state in memory, with snapshots, or implement DurableStateMachine";
    }

    @Override
    public long lastApplied() {
        announce();
        agreeOnOrder();
        return durable == null ? 0 : durable.lastApplied();
    }

    @Override
    public long lastAppliedTerm() {
        return durable == null ? 0 : durable.lastAppliedTerm();
    }

    /**
     * Returns true also for all commands that manage sessions: clients need sessions to free space, and they are small.
     */
    @Override
    public boolean freesSpace(byte[] command) {
        try {
            return !(SessionCommand.decode(command) instanceof SessionCommand.Execute execute)
                    || inner.freesSpace(execute.payload());
        } catch (SessionFormatException e) {
            return false;
        }
    }

    @Override
    public void validateProposal(byte[] command) throws Exception {
        SessionCommand decoded;
        try {
            decoded = SessionCommand.decode(command);
        } catch (SessionFormatException e) {
            throw new NoSessionException(e);
        }
        if (decoded instanceof SessionCommand.Execute execute) {
            inner.validateProposal(execute.payload());
        }
    }

    @Override
    public boolean sharesSnapshotFiles() {
        return inner.sharesSnapshotFiles();
    }

    @Override
    public SessionReply<R> apply(long index, long term, byte[] command) {
        agreeOnOrder();
        SessionReply<R> reply = decodeAndApply(index, term, command);
        announce();
        return reply;
    }

    private void agreeOnOrder() {
        table.keepsOrder = SessionListener.Current.get().agreeOnOrder(table.keepsOrder);
    }

    private void announce() {
        long expiryMillis = table.size() == 0
                ? 0
                : logTimeMillis() + Math.min(limits().timeToLiveMillis(), Long.MAX_VALUE - logTimeMillis());
        SessionListener.Current.get().timeChanged(logTimeMillis(), expiryMillis);
    }

    private SessionReply<R> decodeAndApply(long index, long term, byte[] command) {
        SessionCommand decoded;
        try {
            decoded = SessionCommand.decode(command);
        } catch (SessionFormatException e) {
            // Releases up to 0.5.0 have logged such commands, and their members continue.
            SessionListener.Current.get().refused();
            return new SessionReply.Refused<>(SessionReply.Reason.MALFORMED, String.valueOf(e.getMessage()));
        }
        table.advanceTo(decoded.nowMillis());
        if (decoded instanceof SessionCommand.Execute execute) {
            return execute(index, term, execute);
        }
        if (decoded instanceof SessionCommand.KeepAlive keepAlive) {
            return keepAlive(keepAlive);
        }
        if (decoded instanceof SessionCommand.Open) {
            return open(index);
        }
        if (decoded instanceof SessionCommand.Close close) {
            table.close(close.sessionId());
            return new SessionReply.Closed<>();
        }
        table.setLimits(((SessionCommand.SetLimits) decoded).limits());
        return new SessionReply.LimitsSet<>();
    }

    private SessionReply<R> open(long index) {
        if (table.isFull()) {
            return new SessionReply.Refused<>(
                    SessionReply.Reason.TOO_MANY_SESSIONS,
                    "The group has " + table.size() + " sessions, and maxSessions is "
                            + table.limits().maxSessions()
                            + ". Close unused sessions, wait until they expire, or raise the limit with"
                            + " SessionCommand.setLimits");
        }
        table.open(index);
        return new SessionReply.Opened<>(index, table.limits().timeToLiveMillis());
    }

    private SessionReply<R> keepAlive(SessionCommand.KeepAlive command) {
        SessionState session = table.use(command.sessionId());
        if (session == null) {
            return new SessionReply.Expired<>(command.sessionId());
        }
        table.acknowledge(command.sessionId(), session, command.acknowledged());
        return new SessionReply.Alive<>();
    }

    private SessionReply<R> execute(long index, long term, SessionCommand.Execute command) {
        SessionState session = table.use(command.sessionId());
        if (session == null) {
            return new SessionReply.Expired<>(command.sessionId());
        }
        table.acknowledge(command.sessionId(), session, command.acknowledged());
        // Checked before the command is executed: afterwards, its result must be stored.
        SessionReply<R> known = replyTo(command.sessionId(), session, command.sequence(), command.acknowledged(), 0);
        if (known != null) {
            return known;
        } else if (isOrdered(command.sequence())
                && inner instanceof ExecutesAhead<?> leader
                && leader.executesAhead(command.payload())) {
            return new SessionReply.Refused<>(
                    SessionReply.Reason.OUT_OF_ORDER, "The leader has not accepted the command yet. Repeat it");
        }
        R result = inner.apply(index, term, command.payload());
        table.store(command.sessionId(), session, command.sequence(), StoredResults.encode(codec, result));
        SessionListener.Current.get().executed();
        return new SessionReply.Done<>(result, false);
    }

    private boolean isOrdered(long sequence) {
        return table.keepsOrder && sequence >= SessionCommand.FIRST_ORDERED_SEQUENCE;
    }

    /**
     * Returns the reply to a repeated command, or a rejection if a limit is reached or the command would overtake an
     * earlier one. Returns null if the command can be executed.
     *
     * <p>The oldest command without a reply is always within {@code maxResultsPerSession}. If the session has stored
     * results, {@code maxResultBytes} does not apply to that command either, because the client can acknowledge these
     * results only after its reply.
     *
     * @param unrecorded the latest command that was executed, if the table lacks it
     */
    private @Nullable SessionReply<R> replyTo(
            long sessionId, SessionState session, long sequence, long acknowledged, long unrecorded) {
        if (sequence <= session.acknowledged()) {
            return new SessionReply.Stale<>(sequence, session.acknowledged());
        }
        int position = session.find(sequence);
        if (position >= 0) {
            return StoredResults.reply(codec, session.resultAt(position));
        }
        SessionLimits limits = table.limits();
        long ahead = sequence - Math.max(acknowledged, session.acknowledged());
        if (ahead > limits.maxResultsPerSession()) {
            return new SessionReply.Refused<>(
                    SessionReply.Reason.TOO_MANY_RESULTS,
                    "Sequence " + sequence + " of session " + sessionId + " is " + ahead
                            + " ahead of the acknowledged one, and maxResultsPerSession is "
                            + limits.maxResultsPerSession()
                            + ". Acknowledge results, or have fewer commands in progress"
                            + " (SessionOptions.maxInFlight)");
        }
        if (isOrdered(sequence) && ahead > 1 && sequence - 1 != unrecorded && session.find(sequence - 1) < 0) {
            return new SessionReply.Refused<>(
                    SessionReply.Reason.OUT_OF_ORDER,
                    "The previous command of session " + sessionId + " has not been executed, so this one"
                            + " had no effect. Repeat it after the previous one");
        }
        boolean releasesOthers = ahead == 1 && session.count() > 0;
        if (table.resultBytes() >= limits.maxResultBytes() && !releasesOthers) {
            return new SessionReply.Refused<>(
                    SessionReply.Reason.TOO_MANY_RESULT_BYTES,
                    "Results without acknowledgement have " + table.resultBytes()
                            + " bytes, and maxResultBytes is " + limits.maxResultBytes()
                            + ". Wait until clients acknowledge results, or raise the limit with"
                            + " SessionCommand.setLimits");
        }
        return null;
    }

    private final class Ahead implements ExecutesAhead.Table<R> {
        @Override
        public @Nullable SessionReply<R> replyTo(long sessionId, long sequence, long acknowledged, long ahead) {
            SessionState session = table.find(sessionId);
            return session == null
                    ? new SessionReply.Expired<>(sessionId)
                    : SessionStateMachine.this.replyTo(sessionId, session, sequence, acknowledged, ahead);
        }

        @Override
        public void record(long nowMillis, long sessionId, long sequence, long acknowledged, R result) {
            if (nowMillis > table.logTimeMillis()) {
                table.advanceTo(nowMillis);
                announce();
            }
            SessionState session = table.use(sessionId);
            if (session != null && sequence > session.acknowledged()) {
                table.acknowledge(sessionId, session, acknowledged);
                table.store(sessionId, session, sequence, StoredResults.encode(codec, result));
            }
        }
    }

    @Override
    public void membershipApplied(long index, long term, Membership membership) {
        inner.membershipApplied(index, term, membership);
    }

    @Override
    public void groupRecovered(long index, long term) {
        inner.groupRecovered(index, term);
    }

    @Override
    public void epochStarted(long index, long term, long start) {
        inner.epochStarted(index, term, start);
    }

    @Override
    public long nextTimerMillis() {
        return inner.nextTimerMillis();
    }

    @Override
    public void timeReached(long index, long term, long epochMillis) {
        inner.timeReached(index, term, epochMillis);
    }

    @Override
    public void batchApplied(long index) {
        if (durable != null) {
            batchApplied(index, 0);
        } else {
            inner.batchApplied(index);
            requireInMemory();
        }
    }

    @Override
    public void batchApplied(long index, long term) {
        agreeOnOrder();
        SessionRecords batch = changes;
        if (durable == null || batch == null) {
            inner.batchApplied(index, term);
            requireInMemory();
            return;
        }
        changes = table.recordChanges();
        batch.finish(index, initialLimits, table);
        try {
            durable.commit(index, term, batch.written, batch.deleted);
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot commit the state at index " + index, e);
        }
    }

    private void requireInMemory() {
        if (!knownToBeInMemory) {
            // Durable storage that was empty at the start shows only now.
            long stored = inner.lastApplied();
            if (stored != 0) {
                throw new IllegalStateException(cannotStoreSessions(inner, stored));
            }
            knownToBeInMemory = true;
        }
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        agreeOnOrder();
        return inner.snapshot()
                .map(state -> new SessionSnapshot(
                        initialLimits, table, state, durable != null || state instanceof FolderState));
    }

    /**
     * Returns that of the wrapped state machine. If it has one, the node also compares the session table, except for
     * the stored results, whose texts may differ.
     */
    @Override
    public Optional<StateSnapshot> stateForDigest() {
        SessionListener.Current.get().tableDigest(table.digest());
        return inner.stateForDigest();
    }

    @Override
    public int digestFormat() {
        return inner.digestFormat();
    }

    @Override
    public int stateMachineVersion() {
        return inner.stateMachineVersion();
    }

    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        BufferedInputStream buffered = new BufferedInputStream(state);
        SessionTable restored = new SessionSnapshotReader(initialLimits, buffered).read();
        if (durable == null) {
            inner.restore(index, term, buffered);
        } else {
            durable.restore(index, term, buffered, recordsOf(restored, index));
        }
        replaceTable(restored);
    }

    @Override
    public void restoreFiles(long index, long term, List<StateFile> files) throws IOException {
        Map<Boolean, List<StateFile>> byOwner = files.stream()
                .collect(Collectors.partitioningBy(file -> file.name().equals(SessionSnapshot.TABLE_FILE)));
        List<StateFile> tables = byOwner.getOrDefault(true, List.of());
        List<StateFile> data = byOwner.getOrDefault(false, List.of());
        if (tables.isEmpty()) {
            throw new SessionFormatException(SessionSnapshotReader.NO_TABLE);
        }
        SessionTable restored;
        try (InputStream in = new BufferedInputStream(tables.get(0).open())) {
            restored = new SessionSnapshotReader(initialLimits, in).read();
        }
        if (durable == null) {
            inner.restoreFiles(index, term, data);
        } else {
            durable.restoreFiles(index, term, data, recordsOf(restored, index));
        }
        replaceTable(restored);
    }

    private Map<String, byte[]> recordsOf(SessionTable restored, long index) {
        SessionRecords all = SessionRecords.of(restored);
        all.finish(index, initialLimits, restored);
        return all.written;
    }

    private void replaceTable(SessionTable restored) {
        table = restored;
        changes = durable == null ? null : restored.recordChanges();
        agreeOnOrder();
        announce();
    }

    /** Returns the state machine that executes the commands, for queries and for invariants in tests. */
    public StateMachine<R> wrapped() {
        return inner;
    }

    /** Returns the codec of the results. */
    public ResultCodec<R> codec() {
        return codec;
    }

    /**
     * Returns the first state of a new group: no sessions, and this state of the wrapped state machine.
     *
     * @param state is written as a stream. The caller closes it
     * @param limits the initial limits of that group
     */
    public static StateSnapshot withoutSessions(StateSnapshot state, SessionLimits limits) {
        Objects.requireNonNull(state, "state");
        Objects.requireNonNull(limits, "limits");
        StateSnapshot borrowed = new StateSnapshot() {
            @Override
            public boolean isFrozen() {
                return state.isFrozen();
            }

            @Override
            public void writeTo(OutputStream out) throws IOException {
                state.writeTo(out);
            }

            @Override
            public void close() {}
        };
        return new SessionSnapshot(limits, new SessionTable(limits, 0), borrowed, true);
    }

    /**
     * Returns a table without sessions. {@code PortableSnapshot.writeWith} adds it to the backup of a state machine
     * that has run without sessions.
     *
     * @param limits the initial limits of the group that starts from that backup
     */
    public static StateFile emptyTable(SessionLimits limits) throws IOException {
        ByteArrayOutputStream table = new ByteArrayOutputStream();
        withoutSessions(StateSnapshot.of(new byte[0]), limits).writeTo(table);
        return StateFile.of(SessionSnapshot.TABLE_FILE, table.toByteArray());
    }

    /** Returns the number of sessions. */
    public int sessionCount() {
        return table.size();
    }

    /** Returns the size of all stored results, which {@link SessionLimits#maxResultBytes} limits. */
    public long resultBytes() {
        return table.resultBytes();
    }

    /** Returns the current limits. */
    public SessionLimits limits() {
        return table.limits();
    }

    /** Returns the log time: the latest clock value in any command, in milliseconds since 1970; 0 before the first. */
    public long logTimeMillis() {
        return table.logTimeMillis();
    }

    /** Returns whether the sessions keep the order of their commands. They do from the entry UPGRADE on. */
    public boolean keepsOrder() {
        return table.keepsOrder;
    }
}
