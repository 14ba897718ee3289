package io.jangada.api;

import io.jangada.core.model.Membership;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The base of a wrapper of a state machine. It forwards all methods except {@link #apply}, including those that a later
 * release adds. The subclass implements {@code apply}, so its results can have another type.
 *
 * <ul>
 *   <li>If {@code apply} changes the bytes of a command, also override {@link #validateProposal} and
 *       {@link #freesSpace}.
 *   <li>If the wrapper adds state, also override {@link #snapshot}, the restore methods, {@link #stateForDigest} and
 *       {@link #digestFormat}. The forwarded format does not follow a {@link #stateMachineVersion} of the wrapper.
 *   <li>The wrapper has only the interfaces that it implements itself. For example, a wrapped
 *       {@link BatchingStateMachine} gets one command at a time.
 *   <li>Do not wrap a {@link Witness}.
 * </ul>
 *
 * @param <R> the result of a command of the wrapper
 */
public abstract class ForwardingStateMachine<R extends @Nullable Object> implements StateMachine<R> {
    private final StateMachine<?> wrapped;

    /** Creates a wrapper that forwards to this state machine. */
    protected ForwardingStateMachine(StateMachine<?> wrapped) {
        this.wrapped = Objects.requireNonNull(wrapped, "wrapped");
    }

    /** Calls {@link #batchApplied(long, long)} with term 0. Override that method, because the node calls only it. */
    @Override
    public final void batchApplied(long index) {
        batchApplied(index, 0);
    }

    @Override
    public void batchApplied(long index, long term) {
        wrapped.batchApplied(index, term);
    }

    @Override
    public long lastApplied() {
        return wrapped.lastApplied();
    }

    @Override
    public long lastAppliedTerm() {
        return wrapped.lastAppliedTerm();
    }

    @Override
    public boolean freesSpace(byte[] command) {
        return wrapped.freesSpace(command);
    }

    @Override
    public void validateProposal(byte[] command) throws Exception {
        wrapped.validateProposal(command);
    }

    @Override
    public void membershipApplied(long index, long term, Membership membership) {
        wrapped.membershipApplied(index, term, membership);
    }

    @Override
    public void groupRecovered(long index, long term) {
        wrapped.groupRecovered(index, term);
    }

    @Override
    public void epochStarted(long index, long term, long start) {
        wrapped.epochStarted(index, term, start);
    }

    @Override
    public long nextTimerMillis() {
        return wrapped.nextTimerMillis();
    }

    @Override
    public void timeReached(long index, long term, long epochMillis) {
        wrapped.timeReached(index, term, epochMillis);
    }

    @Override
    public Optional<StateSnapshot> snapshot() {
        return wrapped.snapshot();
    }

    @Override
    public boolean sharesSnapshotFiles() {
        return wrapped.sharesSnapshotFiles();
    }

    @Override
    public void restore(long index, long term, InputStream state) throws IOException {
        wrapped.restore(index, term, state);
    }

    @Override
    public void restoreFiles(long index, long term, List<StateFile> files) throws IOException {
        wrapped.restoreFiles(index, term, files);
    }

    @Override
    public Optional<StateSnapshot> stateForDigest() {
        return wrapped.stateForDigest();
    }

    @Override
    public int digestFormat() {
        return wrapped.digestFormat();
    }

    @Override
    public int stateMachineVersion() {
        return wrapped.stateMachineVersion();
    }
}
