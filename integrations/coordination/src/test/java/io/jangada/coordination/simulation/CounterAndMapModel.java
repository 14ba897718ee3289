package io.jangada.coordination.simulation;

import io.jangada.coordination.state.GroupAnswer;
import io.jangada.coordination.state.GroupAnswer.Status;
import io.jangada.coordination.state.GroupRequest;
import io.jangada.testkit.history.Model;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A counter and the keys of a map, without concurrency. The state is the value as a text, and empty if it is absent.
 */
final class CounterAndMapModel implements Model<String, GroupRequest, GroupAnswer> {
    @Override
    public String initial() {
        return "";
    }

    @Override
    public @Nullable String step(String state, GroupRequest input, @Nullable GroupAnswer output) {
        if (input instanceof GroupRequest.Put put) {
            boolean sets = !put.compares() || state.equals(text(put.expected()));
            boolean fits =
                    output == null || (sets == (output.status() == Status.DONE) && state.equals(text(output.text())));
            return !fits ? null : sets ? text(put.value()) : state;
        } else if (input instanceof GroupRequest.GetValue) {
            return output == null || state.equals(text(output.text())) ? state : null;
        }
        long count = state.isEmpty() ? 0 : Long.parseLong(state);
        if (input instanceof GroupRequest.Swap swap) {
            boolean sets = count == swap.expected();
            return output != null && sets != (output.status() == Status.DONE) ? null : sets ? "" + swap.value() : state;
        }
        long sum = count + (input instanceof GroupRequest.Add add ? add.delta() : 0);
        return output == null || output.number() == sum ? "" + sum : null;
    }

    private static String text(@Nullable String value) {
        return Objects.requireNonNullElse(value, "");
    }

    @Override
    public Object partition(GroupRequest input) {
        if (input instanceof GroupRequest.Put put) {
            return put.key();
        }
        return input instanceof GroupRequest.GetValue get ? get.key() : "counter";
    }
}
