package io.jangada.node.compare;

import static java.util.Objects.requireNonNull;

import io.jangada.api.StateMachine;
import io.jangada.api.StateSnapshot;
import io.jangada.api.internal.SessionListener;
import io.jangada.api.spi.Clock;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.node.thread.UserCalls;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The digests of this node. The applier takes the state at each mark, the snapshot worker reads it, and the loop gets
 * the result. If the state is not frozen, the applier reads it.
 */
public final class LocalDigests {
    private record Unreadable(Throwable cause) implements StateSnapshot {
        @Override
        public void writeTo(OutputStream out) throws IOException {
            throw new IOException("StateMachine.stateForDigest threw an exception", cause);
        }

        @Override
        public void close() {}
    }

    /** Receives the digest of the session table, through any wrapper. */
    private static final class Table implements SessionListener {
        @Nullable
        Long digest;

        @Override
        public void tableDigest(long value) {
            digest = value;
        }
    }

    private final int version;
    private final int format;

    /** True if the state machine is known to supply digests. */
    private volatile boolean supported;

    /** True if entries may have changed the state since the latest mark. */
    private volatile boolean changed;

    /** The index of the latest state that has come from the disk or from another member. */
    private volatile long loadedIndex;

    private volatile @Nullable AppliedMark latest;

    private final StateMachine<?> machine;
    private final Runnable wakeLoop;
    private final Clock clock;
    private final AtomicReference<@Nullable AppliedMark> waiting = new AtomicReference<>();

    /** True if {@link #supported} is known. */
    private volatile boolean probed;

    /** False while the state machine has got no command and no snapshot. */
    private volatile boolean hasState;

    public LocalDigests(StateMachine<?> machine, Runnable wakeLoop, Clock clock) {
        this.machine = machine;
        this.wakeLoop = wakeLoop;
        this.clock = clock;
        this.version = machine.stateMachineVersion();
        this.format = machine.digestFormat();
        if (version < 0) {
            throw new IllegalArgumentException("stateMachineVersion() is " + version + "; it must be 0 or more");
        }
    }

    int format() {
        return format;
    }

    boolean isSupported() {
        return supported;
    }

    boolean hasChanged() {
        return changed;
    }

    long loadedIndex() {
        return loadedIndex;
    }

    @Nullable
    AppliedMark latest() {
        return latest;
    }

    boolean isProbed() {
        return probed;
    }

    boolean hasState() {
        return hasState;
    }

    public int version() {
        return version;
    }

    /** Records that the state at this index is from an earlier run or from a snapshot. */
    public void loaded(long index) {
        loadedIndex = Math.max(loadedIndex, index);
        hasState = loadedIndex > 0;
        if (supported) {
            wakeLoop.run();
        }
    }

    /** Records an applied entry. Returns whether it is a mark, for which the caller must call {@link #take}. */
    public boolean applied(Entry entry) {
        if (entry.markId().isPresent()) {
            return entry.index() > loadedIndex;
        }
        if (!hasState && (entry.type() == EntryType.COMMAND || entry.type() == EntryType.RESTORE)) {
            hasState = true;
        }
        if (!changed && (entry.type() != EntryType.NO_OP || entry.epochMillis().isPresent())) {
            changed = true;
            if (supported) {
                wakeLoop.run();
            }
        }
        return false;
    }

    /** Finds out, once, whether the state machine supplies digests. Call it between two batches. */
    public void probe(UserCalls calls) {
        if (!probed) {
            Optional<StateSnapshot> state = stateOf(calls, SessionListener.NONE);
            supported = state.isPresent();
            probed = true;
            if (supported) {
                discard(new AppliedMark(0, 0, state.get(), null));
                wakeLoop.run();
            }
        }
    }

    private Optional<StateSnapshot> stateOf(UserCalls calls, SessionListener table) {
        calls.begin("StateMachine.stateForDigest");
        SessionListener.Current.set(table);
        try {
            return requireNonNull(machine.stateForDigest(), "The result is null. Return an Optional");
        } catch (Throwable e) {
            // All members make this call at the same index, so a failure of the node would stop the group.
            return Optional.of(new Unreadable(e));
        } finally {
            SessionListener.Current.clear();
            calls.end();
        }
    }

    /**
     * Takes the state after the batch that ends with this mark, and cancels the previous digest. The caller then wakes
     * the snapshot worker.
     */
    public void take(Entry entry, UserCalls calls, BooleanSupplier abandoned) {
        AppliedMark previous = latest;
        if (previous != null) {
            previous.supersede();
        }
        Table table = new Table();
        StateSnapshot state = stateOf(calls, table).orElse(null);
        AppliedMark next = new AppliedMark(entry.index(), entry.markId().orElseThrow(), state, table.digest);
        changed = false;
        latest = next;
        discard(waiting.getAndSet(null));
        wakeLoop.run();
        calls.begin(UserCalls.LIVE_STATE);
        try {
            if (next.isFrozen()) {
                waiting.set(next);
            } else {
                next.compute(clock, abandoned);
            }
        } finally {
            calls.end();
        }
        wakeLoop.run();
    }

    private void discard(@Nullable AppliedMark mark) {
        if (mark != null) {
            mark.compute(clock, () -> true);
        }
    }

    /** Computes the waiting digest, if there is one. */
    public void compute(BooleanSupplier abandoned) {
        AppliedMark mark = waiting.getAndSet(null);
        if (mark != null) {
            mark.compute(clock, abandoned);
            wakeLoop.run();
        }
    }
}
