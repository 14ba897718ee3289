package io.jangada.testkit.history;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The sequential object with which a concurrent history is compared.
 *
 * @param <S> the state: immutable, with {@code equals} and {@code hashCode} by value
 * @param <I> the request of a client
 * @param <O> the result that a client receives
 */
public interface Model<S, I, O> {

    /** Returns the state before the first operation. */
    S initial();

    /**
     * Returns the state after {@code input} in {@code state}, or null if this operation cannot have the result
     * {@code output}. A null output means that the result is unknown: any result is possible.
     */
    @Nullable
    S step(S state, I input, @Nullable O output);

    /**
     * Returns whether an operation with this result never changes the state. True for reads; this makes the search much
     * faster.
     */
    default boolean readOnly(I input, O output) {
        return false;
    }

    /**
     * Returns the partition of this operation, usually its key. Operations of different partitions must not influence
     * each other; they are checked separately.
     */
    default Object partition(I input) {
        return "all";
    }

    /**
     * Simplifies the operations of one partition without changing the verdict. For example, an operation of unknown
     * outcome can be removed if no other operation has seen its effect; otherwise it gets the time by which it must
     * have happened.
     */
    default List<Operation<I, O>> simplify(List<Operation<I, O>> operations) {
        return operations;
    }

    /** Returns a description of an operation for reports. */
    default String describe(I input, @Nullable O output) {
        return input + " -> " + (output == null ? "?" : output);
    }
}
