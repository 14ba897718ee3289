package io.jangada.testkit.history;

import io.jangada.testkit.history.VersionedRegisterModel.Answer;
import io.jangada.testkit.history.VersionedRegisterModel.Op;
import io.jangada.testkit.history.VersionedRegisterModel.State;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a multi-version store. Each change of any key has a revision that is higher than all previous ones, and
 * each key has the revision of its latest change.
 *
 * <p>Each key is checked separately, so that checking long histories is fast. {@link RevisionOrder} checks the order of
 * revisions across keys. If the result of a change was lost, the model learns its revision from the next read.
 */
public final class VersionedRegisterModel implements Model<State, Op, Answer> {

    /** An operation on a key. */
    public sealed interface Op {
        String key();
    }

    /** Sets the value. */
    public record Put(String key, String value) implements Op {}

    /** Sets the value if the latest change of the key has this revision; 0 requires that the key does not exist. */
    public record PutIf(String key, long modRevision, String value) implements Op {}

    /** Removes the key. */
    public record Delete(String key) implements Op {}

    /** Reads the value and the revision of the latest change. */
    public record Get(String key) implements Op {}

    /**
     * The result that a client received.
     *
     * @param applied whether the key was changed: false for a get, for a {@link PutIf} whose condition failed, and for
     *     a {@link Delete} of a missing key
     * @param value the value that a get has read; null if the key does not exist, and for changes
     * @param revision the revision of the change, or for a get that of the key's latest change (0 if the key does not
     *     exist); otherwise 0
     */
    public record Answer(boolean applied, @Nullable String value, long revision) {
        public static Answer changed(long revision) {
            return new Answer(true, null, revision);
        }

        public static Answer unchanged() {
            return new Answer(false, null, 0);
        }

        public static Answer read(@Nullable String value, long modRevision) {
            return new Answer(false, value, modRevision);
        }
    }

    /**
     * The state of one key.
     *
     * @param value the value; null if the key does not exist
     * @param revision the revision of the latest change, including deletions
     * @param exact false if the result of the latest change was lost; then its revision is higher than {@code revision}
     */
    public record State(@Nullable String value, long revision, boolean exact) {
        static final State ABSENT = new State(null, 0, true);
    }

    @Override
    public State initial() {
        return State.ABSENT;
    }

    @Override
    public @Nullable State step(State state, Op input, @Nullable Answer answer) {
        if (input instanceof Get) {
            return answer == null ? state : read(state, answer);
        }
        if (input instanceof Put put) {
            return answer == null || answer.applied() ? change(state, put.value(), answer) : null;
        }
        if (input instanceof Delete) {
            if (state.value() == null) {
                return answer == null || !answer.applied() ? state : null;
            }
            return answer == null || answer.applied() ? change(state, null, answer) : null;
        }
        return putIf(state, (PutIf) input, answer);
    }

    private static @Nullable State read(State state, Answer answer) {
        if (!Objects.equals(state.value(), answer.value())) {
            return null;
        }
        if (state.value() == null) {
            return answer.revision() == 0 ? state : null;
        }
        if (state.exact()) {
            return state.revision() == answer.revision() ? state : null;
        }
        return answer.revision() > state.revision() ? new State(state.value(), answer.revision(), true) : null;
    }

    private static @Nullable State change(State state, @Nullable String value, @Nullable Answer answer) {
        if (answer == null) {
            return new State(value, state.revision(), false);
        }
        return answer.revision() > state.revision() ? new State(value, answer.revision(), true) : null;
    }

    private static @Nullable State putIf(State state, PutIf input, @Nullable Answer answer) {
        long found = state.value() == null ? 0 : state.revision();
        boolean surelyEqual = (state.exact() || state.value() == null) && found == input.modRevision();
        boolean maybeEqual = surelyEqual || (state.value() != null && !state.exact() && input.modRevision() > found);
        if (answer == null) {
            // The outcome is unknown. Assume that the put was applied, because this permits the most later results. The
            // other case needs no check: an operation of unknown outcome need not be placed.
            return maybeEqual ? change(state, input.value(), null) : state;
        }
        if (answer.applied()) {
            return maybeEqual && answer.revision() > input.modRevision() ? change(state, input.value(), answer) : null;
        }
        return surelyEqual ? null : state;
    }

    @Override
    public boolean readOnly(Op input, Answer answer) {
        // A get that learns a lost revision changes the state, so it is placed like any other operation.
        return false;
    }

    @Override
    public Object partition(Op input) {
        return input.key();
    }
}
