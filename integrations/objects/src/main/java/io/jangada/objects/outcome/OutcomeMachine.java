package io.jangada.objects.outcome;

import static java.util.Objects.requireNonNull;

import io.jangada.api.RaftNode;
import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.error.NodeFailedException;
import io.jangada.api.internal.ExecutesAhead;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionReply;
import io.jangada.session.SessionStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a replicated object. It is a function of bytes, and runs no code of the user.
 *
 * <p>A command is {@linkplain CommandRoute handed} to the leader, and gets a number with its outcome. Its session
 * stores only that number. Before the entry {@code UPGRADE}, a command in the log becomes an <i>open request</i> with
 * such a number. The entries of the leader need no session, because a repetition has no effect.
 */
public final class OutcomeMachine implements StateMachine<SessionReply<byte[]>> {
    /** The first byte of requests and of the leader's entries. The commands of sessions start with another one. */
    public static final byte FORMAT = '2';

    public static final byte COMMAND = 'C';

    /** A command that a listener needs to empty the backlog. */
    public static final byte LISTENER_COMMAND = 'L';

    /** The request that removes one event. */
    public static final byte DROP = 'D';

    static final byte OUTCOME = 'O';

    /** An outcome that first applies the {@link StagedChanges}. */
    static final byte SWITCH = 'S';

    /** The entry that removes the events up to an id. */
    static final byte DELIVERED = 'E';

    /** The entries with which release 0.7.0 sets events aside, and that return them to the queue. */
    static final byte ASIDE = 'A';

    static final byte BACK = 'B';

    /** The reply that has the number of a request. */
    static final byte ACCEPTED = '#';

    /** The memory of a session without its results. */
    private static final int SESSION_BYTES = 256;

    private static final SessionReply<byte[]> APPLIED = new SessionReply.Done<>(new byte[] {1}, false);
    private static final SessionReply<byte[]> IGNORED = new SessionReply.Done<>(new byte[] {0}, false);

    private volatile @Nullable Throwable threadError;

    /** Follows the state. All calls are on the thread of the state machine, and must be short. */
    interface Observer {
        default void applied(BatchOutcome outcome) {}

        default void restored() {}

        /** Called after each batch of entries, and after a restore. */
        default void changed() {}
    }

    /** An outcome, and the data after it. */
    record Proposed(BatchOutcome outcome, TableSet data) {}

    final List<Observer> observers = new CopyOnWriteArrayList<>();
    private final Requests requests = new Requests();

    /** Its lock guards its changes, because other threads read the table. */
    private final SessionStateMachine<byte[]> sessions = new SessionStateMachine<>(requests, ResultCodec.BYTES);

    /** The outcomes that this member has proposed, so that it need not compute their data again. */
    final Map<BatchOutcome.Id, Proposed> proposed = new ConcurrentHashMap<>();

    private volatile ObjectVersion version = ObjectVersion.EMPTY;
    private volatile RowMap restoredSchema = RowMap.EMPTY;
    private volatile long sessionBytes;
    private volatile boolean upgraded;

    /** Returns the table with the schema in the latest restored snapshot. Thread-safe. */
    public RowMap restoredSchema() {
        return restoredSchema;
    }

    /** Returns the latest version. Thread-safe. */
    public ObjectVersion version() {
        return version;
    }

    /** Returns the size of the sessions and their results after the latest batch of entries. Thread-safe. */
    long sessionBytes() {
        return sessionBytes;
    }

    /** Returns whether the sessions keep the order, so that the log executes no command. Thread-safe. */
    public boolean isUpgraded() {
        return upgraded;
    }

    /** See {@link ExecutesAhead.Table#replyTo}. Thread-safe. */
    @Nullable
    SessionReply<byte[]> replyTo(HandedRequest.Name name, long acknowledged, long ahead) {
        synchronized (sessions) {
            return (SessionReply<byte[]>)
                    requireNonNull(requests.table).replyTo(name.session(), name.sequence(), acknowledged, ahead);
        }
    }

    /** Runs a short task after each batch of entries, and after a restore. Thread-safe. */
    public void onChange(Runnable task) {
        observers.add(new Observer() {
            @Override
            public void changed() {
                task.run();
            }
        });
    }

    /** Runs a short task after a restore or a migration, before those of {@link #onChange}. Thread-safe. */
    public void onRestore(Runnable task) {
        observers.add(new Observer() {
            @Override
            public void restored() {
                task.run();
            }
        });
    }

    /** Returns a request or entry that has only numbers. */
    public static byte[] numbered(byte kind, long... numbers) {
        ByteBuffer entry = ByteBuffer.allocate(2 + numbers.length * Long.BYTES);
        entry.put(FORMAT).put(kind);
        for (long number : numbers) {
            entry.putLong(number);
        }
        return entry.array();
    }

    static long numberIn(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong(2);
    }

    static int kindOf(byte[] bytes) {
        return bytes.length >= 2 && bytes[0] == FORMAT ? bytes[1] : 0;
    }

    /** Returns whether the request at this offset is one that the leader runs. */
    static boolean isCommand(byte[] bytes, int at) {
        return bytes.length >= at + 2
                && bytes[at] == FORMAT
                && (bytes[at + 1] == COMMAND || bytes[at + 1] == LISTENER_COMMAND);
    }

    private static boolean isOutcome(byte[] entry) {
        return kindOf(entry) == OUTCOME || kindOf(entry) == SWITCH;
    }

    private static boolean isForEvents(byte[] entry) {
        return kindOf(entry) == DELIVERED || kindOf(entry) == ASIDE || kindOf(entry) == BACK;
    }

    static boolean wasApplied(SessionReply<byte[]> reply) {
        return reply instanceof SessionReply.Done<byte[]> done && done.result()[0] == 1;
    }

    private static IllegalStateException otherFormat() {
        return new IllegalStateException("The entry is not from a replicated object in format 2. Use the program that"
                + " wrote it, and skip no entry");
    }

    @Override
    public void validateProposal(byte[] entry) throws Exception {
        if (!isOutcome(entry) && !isForEvents(entry)) {
            sessions.validateProposal(entry);
        }
    }

    @Override
    public boolean freesSpace(byte[] entry) {
        return isForEvents(entry) || (!isOutcome(entry) && sessions.freesSpace(entry));
    }

    /** Makes the next entry fail the node, after an error in another thread of the member. Needs no memory. */
    void fail(Throwable cause) {
        threadError = cause;
    }

    /** Fails the node at the next entry, and proposes one, because an idle group has none. */
    public void failNow(RaftNode<?> node, Throwable cause) {
        fail(cause);
        node.propose(numbered(DELIVERED, -1));
    }

    @Override
    public SessionReply<byte[]> apply(long index, long term, byte[] entry) {
        Throwable error = threadError;
        if (error instanceof NodeFailedException refusal) {
            throw refusal;
        } else if (error != null) {
            throw new NodeFailedException("A thread of this object had an error. Restart the process", error);
        }
        return switch (kindOf(entry)) {
            case 0 -> applyToSessions(index, term, entry);
            case OUTCOME, SWITCH -> applyOutcome(entry);
            case DELIVERED -> removeEventsUpTo(numberIn(entry));
            case ASIDE, BACK -> moveEvents(entry);
            default -> throw otherFormat();
        };
    }

    private SessionReply<byte[]> applyToSessions(long index, long term, byte[] entry) {
        synchronized (sessions) {
            return sessions.apply(index, term, entry);
        }
    }

    private SessionReply<byte[]> applyOutcome(byte[] entry) {
        Proposed own = proposed.get(BatchOutcome.idIn(entry));
        BatchOutcome outcome = own == null ? BatchOutcome.decode(entry) : own.outcome;
        if (!outcome.previous().equals(version.head.id())) {
            return IGNORED;
        }
        ObjectVersion before = kindOf(entry) == SWITCH ? StagedChanges.switched(version) : version;
        ObjectVersion next = before.after(outcome, own == null ? before.data().with(outcome.changes()) : own.data);
        // A thread that sees a command in the sessions must see its reply, and the reverse.
        synchronized (sessions) {
            ExecutesAhead.Table<byte[]> table = requireNonNull(requests.table);
            long nowMillis = outcome.head().timeMillis();
            long number = next.requests.last() - outcome.answers().size();
            for (BatchOutcome.Answer answer : outcome.answers()) {
                byte[] result = numbered(ACCEPTED, ++number);
                table.record(nowMillis, answer.name.session(), answer.name.sequence(), answer.acknowledged, result);
            }
            version = next;
        }
        observers.forEach(kindOf(entry) == SWITCH ? Observer::restored : observer -> observer.applied(outcome));
        return APPLIED;
    }

    private SessionReply<byte[]> removeEventsUpTo(long id) {
        ObjectVersion.Series events = version.events;
        // An unknown id can be from before a restore.
        while (events.has(id)) {
            events = events.minus(RowMap.numberOf(events.map().rows().first().getKey()));
        }
        version = version.withEvents(events);
        return APPLIED;
    }

    private SessionReply<byte[]> moveEvents(byte[] entry) {
        long nowMillis = numberIn(entry);
        for (int at = 2 + Long.BYTES; at < entry.length; at += Long.BYTES) {
            long id = ByteBuffer.wrap(entry).getLong(at);
            version = kindOf(entry) == ASIDE ? version.withEventAside(id) : version.withEventBack(id, nowMillis);
        }
        return APPLIED;
    }

    @Override
    public void epochStarted(long index, long term, long start) {
        version = version.inEpoch(start, sessions.logTimeMillis());
    }

    @Override
    public void batchApplied(long index, long term) {
        // Only this form lets the sessions learn of an entry UPGRADE, for which the commands wait.
        sessions.batchApplied(index, term);
        changed();
    }

    private void changed() {
        sessionBytes = (long) SESSION_BYTES * sessions.sessionCount() + sessions.resultBytes();
        upgraded = sessions.keepsOrder();
        observers.forEach(Observer::changed);
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        return sessions.snapshot();
    }

    @Override
    public Optional<StateSnapshot> stateForDigest() {
        return sessions.stateForDigest();
    }

    @Override
    public int digestFormat() {
        return 2;
    }

    @Override
    public void restore(long index, long term, InputStream snapshot) throws IOException {
        synchronized (sessions) {
            sessions.restore(index, term, snapshot);
        }
        observers.forEach(Observer::restored);
        changed();
    }

    /** The part inside the sessions. */
    private final class Requests implements ExecutesAhead<byte[]> {
        private @Nullable Table<byte[]> table;

        @Override
        public void connect(Table<byte[]> ofSessions) {
            table = ofSessions;
        }

        @Override
        public boolean executesAhead(byte[] request) {
            return isCommand(request, 0);
        }

        @Override
        public Optional<StateSnapshot> stateForDigest() {
            return Optional.of(version);
        }

        @Override
        public boolean freesSpace(byte[] request) {
            return kindOf(request) == DROP;
        }

        @Override
        public byte[] apply(long index, long term, byte[] request) {
            int kind = kindOf(request);
            if (kind == DROP) {
                boolean exists = version.hasEvent(numberIn(request));
                version = version.withoutEvent(numberIn(request));
                return RequestCodec.Reply.RESULT.withText(Boolean.toString(exists));
            } else if (!isCommand(request, 0)) {
                throw otherFormat();
            } else if (version.requests.map().bytes() >= StateLimit.maxRequestBytes(version)) {
                // The sessions count the length of this text, so it must be the same in all releases.
                return RequestCodec.Reply.OVERLOADED.withText(
                        "Too many commands wait for the leader, and this call had no effect. Send fewer at once");
            }
            long perMilli = ObjectVersion.NUMBERS_PER_MILLI;
            version = version.withRequests(
                    version.requests.plus(sessions.logTimeMillis() * perMilli + index % perMilli, request));
            return numbered(ACCEPTED, version.requests.last());
        }

        @Override
        public Optional<StateSnapshot> snapshot() {
            return Optional.of(version);
        }

        @Override
        public void restore(long index, long term, InputStream snapshot) throws IOException {
            version = ObjectVersion.readFrom(snapshot);
            restoredSchema = version.data().table(TableSet.SCHEMA);
        }
    }
}
