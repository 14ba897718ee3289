package io.jangada.objects;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.objects.json.JsonOut;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.ModeCheck;
import io.jangada.session.ResultCodec;
import io.jangada.session.SessionStateMachine;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state machine of a replicated object.
 *
 * <p>The log decides which lines of the schema are <em>enabled</em>. Commands, events, snapshots and digests have only
 * those, so members with different releases agree. A member stops if it does not know an enabled line.
 */
final class ObjectMachine<S> implements StateMachine<byte[]> {
    private static final Logger LOG = LoggerFactory.getLogger(Replicated.class);
    private static final byte[] DONE = RequestCodec.ofText(ObjectReplies.RESULT, "null");

    final ObjectModel<S> model;
    final ModeCheck mode = new ModeCheck();
    final EventBacklog events = new EventBacklog();
    final SessionStateMachine<byte[]> sessions = new SessionStateMachine<>(this, ResultCodec.BYTES);

    /** The end of the log at the start of an only voter, and otherwise 0. Completes directly after that start. */
    final CompletableFuture<Long> replaysAloneTo = new CompletableFuture<>();

    /** Empty in a new group. Each change and each restore stores another object. */
    volatile Set<String> enabled = Set.of();

    /** Runs after each batch and restore that leaves events. */
    volatile Runnable onEvents = () -> {};

    /** Requests a snapshot, after an entry that the next release would probably apply in another way. */
    volatile Runnable snapshotSoon = () -> {};

    /** The thread that runs a command or query at the moment, or null. */
    volatile @Nullable Thread caller;

    S state;
    private long doubtfulFailures;
    private CheckBudget commandChecks = new CheckBudget();
    private final CheckBudget queryChecks = new CheckBudget();

    ObjectMachine(ObjectModel<S> model) {
        this.model = model;
        this.state = model.newState();
    }

    @Override
    public void validateProposal(byte[] request) {
        switch (RequestCodec.kindOf(request)) {
            case RequestCodec.ENABLE -> model.parseSchema(RequestCodec.textOf(request));
            case RequestCodec.DELIVERED -> deliveredId(request);
            default -> commandOf(request);
        }
    }

    private static long deliveredId(byte[] request) {
        return Long.parseLong(RequestCodec.textOf(request));
    }

    private Command<S, ?> commandOf(byte[] request) {
        return (Command<S, ?>) model.commandCodec.decode(model.commands, request, model.filter(enabled));
    }

    @Override
    public byte[] apply(long index, long term, byte[] request) {
        if (RequestCodec.kindOf(request) == RequestCodec.ENABLE) {
            return enable(model.parseSchema(RequestCodec.textOf(request)));
        } else if (RequestCodec.kindOf(request) == RequestCodec.DELIVERED) {
            events.removeUpTo(deliveredId(request));
            return DONE;
        } else if (events.rejectsCommands(RequestCodec.kindOf(request) == RequestCodec.LISTENER_COMMAND)) {
            return RequestCodec.ofText(ObjectReplies.OVERLOADED, EventBacklog.FULL);
        }
        Command<S, ?> command;
        try {
            command = commandOf(request);
        } catch (UnstorableException e) {
            // A restore can disable a line after the validation. Any other failure may differ between members.
            if (!e.isUnknown()) {
                throw e;
            }
            return RequestCodec.ofText(ObjectReplies.REJECTED, e.getMessage());
        }
        return execute(command, new CommandRun(index, sessions.logTimeMillis(), model.events, model.filter(enabled)));
    }

    private byte[] enable(Set<String> schema) {
        if (schema.size() > enabled.size() && schema.containsAll(enabled)) {
            try {
                // Each member has run its new code from another entry on, so the new fields differ. This resets them.
                state = restoredCopy();
            } catch (UnstorableException e) {
                return RequestCodec.ofText(ObjectReplies.REJECTED, e.getMessage());
            }
            commandChecks = new CheckBudget();
            enabled = schema;
            snapshotSoon.run();
        }
        return DONE;
    }

    S restoredCopy() {
        return enabled.isEmpty() ? state : model.restoredCopy(state, enabled);
    }

    byte[] bytes(int maxBytes) {
        return model.write(state, enabled.isEmpty() ? model.schema : enabled, maxBytes);
    }

    private byte[] smallState() {
        return bytes(CheckBudget.MAX_STATE_BYTES);
    }

    private byte[] execute(Command<S, ?> command, CommandRun run) {
        String name = model.commands.lineOf(command);
        S before = commandChecks.before(name, this::smallState, model::read);
        byte[] reply = call(command, run);
        if (before != null) {
            try {
                S unused = restoredCopy();
            } catch (UnstorableException e) {
                if (e.isUnknown()) {
                    throw new IllegalStateException(
                            "The " + name
                                    + " stores a value that the previous release does not. Skip no entry. Roll "
                                    + "back, and use that value only in a new command. "
                                    + e.getMessage(),
                            e);
                }
                requireSameReplay(e, run.index);
                commandChecks.refused(name);
                state = before;
                snapshotSoon.run();
                return RequestCodec.ofText(
                        ObjectReplies.REJECTED,
                        "The " + name + " was undone, because its state cannot be stored. " + e.getMessage());
            }
        }
        run.events.forEach(event -> events.add(event, run.nowMillis));
        return reply;
    }

    private byte[] call(Command<S, ?> command, CommandRun run) {
        caller = Thread.currentThread();
        try {
            return ObjectReplies.of(model.commandCodec.resultOf(command), command.applyTo(state, run));
        } catch (VirtualMachineError | LinkageError e) {
            throw e; // The command can succeed on other members.
        } catch (Throwable e) {
            requireSameReplay(e, run.index);
            return ObjectReplies.failed(e);
        } finally {
            caller = null;
        }
    }

    /**
     * Reports a failure that an empty added field may have caused. The previous release may have failed too, so a
     * member stops only if no comparison of replicas can decide that.
     */
    private void requireSameReplay(Throwable why, long index) {
        if (!(why instanceof NullPointerException || why instanceof UnstorableException)
                || enabled.size() == model.schema.size()) {
            return;
        } else if (Long.bitCount(++doubtfulFailures) == 1) {
            LOG.warn(
                    "Entry {} fails during an upgrade. If an added field is the cause, its effect is lost", index, why);
        }
        if (index <= replaysAloneTo.join()) {
            throw new IllegalStateException(
                    "A command of the previous release fails in this one, so its effect can be lost."
                            + " Skip no entry. Accept null in added fields, or run the previous release "
                            + "until it is ready, and close it: "
                            + why,
                    why);
        }
    }

    /** Runs a query, and converts its result while the state is unchanged. */
    <R extends @Nullable Object, T extends @Nullable Object> T read(Query<? super S, R> query, Function<R, T> converter)
            throws Exception {
        String name = query.getClass().getName();
        byte[] before = queryChecks.before(name, this::smallState, bytes -> bytes);
        caller = Thread.currentThread();
        try {
            return converter.apply(query.readFrom(state));
        } finally {
            caller = null;
            requireUnchanged(name, before);
        }
    }

    private void requireUnchanged(String query, byte @Nullable [] before) {
        if (before != null && !hasState(before)) {
            queryChecks.refused(query);
            state = model.read(before);
            throw new IllegalStateException(
                    "The query " + query + " has changed the state, and was undone. Use a command");
        }
    }

    private boolean hasState(byte[] expected) {
        try {
            return Arrays.equals(expected, bytes(expected.length));
        } catch (UnstorableException e) {
            return false;
        }
    }

    /** Answers the query of a remote client. */
    byte[] query(byte[] request) {
        try {
            Query<S, ?> query = (Query<S, ?>) model.queryCodec.decode(model.queries, request, JsonOut.ALL);
            return read(query, result -> ObjectReplies.of(model.queryCodec.resultOf(query), result));
        } catch (UnstorableException e) {
            return RequestCodec.ofText(ObjectReplies.REJECTED, e.getMessage());
        } catch (Throwable e) {
            return ObjectReplies.failed(e);
        }
    }

    @Override
    public void epochStarted(long index, long term, long start) {
        events.enterEpoch(start, sessions.logTimeMillis());
    }

    @Override
    public void batchApplied(long index) {
        if (events.bytes() > 0) {
            onEvents.run();
        }
    }

    /** The snapshot reads its state once, because the node deletes its log for it. */
    @Override
    public Optional<StateSnapshot> snapshot() {
        return Optional.of(new ObjectSnapshot(enabled, events, commandChecks, storedState(), model::read));
    }

    @Override
    public Optional<StateSnapshot> stateForDigest() {
        return Optional.of(new ObjectSnapshot(enabled, events, null, model.hash(state, enabled), any -> {}));
    }

    /** A group without a schema has executed no command, and its members may still have different classes. */
    private byte[] storedState() {
        return enabled.isEmpty() ? new byte[0] : bytes(ObjectModel.MAX_STATE_BYTES);
    }

    @Override
    public void restore(long index, long term, InputStream snapshot) throws IOException {
        DataInputStream in = new DataInputStream(snapshot);
        Set<String> schema = model.parseSchema(ObjectSnapshot.readSchema(in, mode));
        events.readFrom(in);
        commandChecks = CheckBudget.readFrom(in);
        state = schema.isEmpty() ? model.newState() : model.read(ObjectSnapshot.readBlock(in));
        enabled = schema;
        batchApplied(index);
    }

    @Override
    public int digestFormat() {
        return 1;
    }

    @Override
    public int stateMachineVersion() {
        return model.version;
    }
}
