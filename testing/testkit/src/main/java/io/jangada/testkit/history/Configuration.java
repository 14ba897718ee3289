package io.jangada.testkit.history;

import java.util.Arrays;

/**
 * A state of the search: the set of placed operations and the state of the model. The search visits each configuration
 * once, because equal ones have the same continuations.
 */
final class Configuration<S> {
    private final long[] placed;
    private final S state;
    private final int hash;

    Configuration(long[] placed, S state) {
        this.placed = placed;
        this.state = state;
        this.hash = Arrays.hashCode(placed) * 31 + state.hashCode();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Configuration<?> that
                && hash == that.hash
                && Arrays.equals(placed, that.placed)
                && state.equals(that.state);
    }

    @Override
    public int hashCode() {
        return hash;
    }
}
