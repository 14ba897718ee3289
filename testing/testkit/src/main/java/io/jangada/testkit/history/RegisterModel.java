package io.jangada.testkit.history;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Independent registers, one for each key, that hold a text. The operations are put, append and get. A new register
 * holds the empty text.
 *
 * <p>The result of a get is the text; the result of a put or an append is {@link #DONE}. Checking is much faster if all
 * written values differ.
 */
public final class RegisterModel implements Model<String, RegisterModel.Op, String> {

    /** The result of a write. */
    public static final String DONE = "done";

    /** An operation on a register. */
    public sealed interface Op {
        String key();
    }

    /** Replaces the text. */
    public record Put(String key, String value) implements Op {
        @Override
        public String toString() {
            return "put(" + key + ", " + value + ")";
        }
    }

    /** Appends to the text. */
    public record Append(String key, String value) implements Op {
        @Override
        public String toString() {
            return "append(" + key + ", " + value + ")";
        }
    }

    /** Reads the text. */
    public record Get(String key) implements Op {
        @Override
        public String toString() {
            return "get(" + key + ")";
        }
    }

    /** An append whose result must be consistent with the longest text read: see {@link #withLongestRead}. */
    private record CheckedAppend(Append append, String read) implements Op {
        @Override
        public String key() {
            return append.key();
        }

        @Override
        public String toString() {
            return append.toString();
        }
    }

    @Override
    public String initial() {
        return "";
    }

    @Override
    public @Nullable String step(String state, Op input, @Nullable String output) {
        if (input instanceof Put put) {
            return put.value();
        }
        if (input instanceof Append append) {
            return state + append.value();
        }
        if (input instanceof CheckedAppend checked) {
            String next = state + checked.append().value();
            return checked.read().startsWith(next) || next.startsWith(checked.read()) ? next : null;
        }
        return output == null || output.equals(state) ? state : null;
    }

    @Override
    public boolean readOnly(Op input, String output) {
        return input instanceof Get;
    }

    @Override
    public Object partition(Op input) {
        return input.key();
    }

    @Override
    public List<Operation<Op, String>> simplify(List<Operation<Op, String>> operations) {
        boolean putsOnly = operations.stream().noneMatch(each -> each.input() instanceof Append);
        if (!putsOnly) {
            return withLongestRead(operations.stream()
                    .filter(each -> each.happened() || !(each.input() instanceof Get))
                    .toList());
        }
        Map<String, Integer> writers = new HashMap<>();
        Map<String, Long> firstSeen = new HashMap<>();
        for (Operation<Op, String> each : operations) {
            String output = each.output();
            if (each.input() instanceof Put put) {
                writers.merge(put.value(), 1, Integer::sum);
            } else if (output != null) {
                firstSeen.merge(output, each.returned(), Math::min);
            }
        }
        List<Operation<Op, String>> simpler = new ArrayList<>(operations.size());
        for (Operation<Op, String> each : operations) {
            if (each.happened()) {
                simpler.add(each);
            } else if (each.input() instanceof Put put) {
                Long seen = firstSeen.get(put.value());
                boolean onlyWriter = writers.getOrDefault(put.value(), 0) == 1
                        && !put.value().isEmpty();
                if (seen != null) {
                    // A read returned the value before the invocation of the put: the search will find the
                    // contradiction.
                    simpler.add(onlyWriter && seen >= each.invoked() ? happenedBy(each, seen) : each);
                }
            }
        }
        return simpler;
    }

    /**
     * Uses the longest text that was read to reduce the search. If no put follows the first append or get, the text
     * only grows. So each state is a prefix of the longest text read, or begins with it. Without this rule, the search
     * would try every order of appends between two reads.
     */
    private static List<Operation<Op, String>> withLongestRead(List<Operation<Op, String>> operations) {
        long lastPut = Long.MIN_VALUE;
        long firstOther = Long.MAX_VALUE;
        String longest = "";
        for (Operation<Op, String> each : operations) {
            String output = each.output();
            if (each.input() instanceof Put) {
                lastPut = Math.max(lastPut, each.returned());
            } else {
                firstOther = Math.min(firstOther, each.invoked());
            }
            if (each.input() instanceof Get && output != null && output.length() > longest.length()) {
                longest = output;
            }
        }
        if (longest.isEmpty() || lastPut >= firstOther) {
            return operations;
        }
        String read = longest;
        return operations.stream().map(each -> withLongestRead(read, each)).toList();
    }

    private static Operation<Op, String> withLongestRead(String read, Operation<Op, String> operation) {
        return operation.input() instanceof Append append
                ? new Operation<>(
                        operation.client(),
                        operation.invoked(),
                        operation.returned(),
                        new CheckedAppend(append, read),
                        operation.output())
                : operation;
    }

    private static Operation<Op, String> happenedBy(Operation<Op, String> operation, long time) {
        return new Operation<>(operation.client(), operation.invoked(), time, operation.input(), null);
    }

    @Override
    public String describe(Op input, @Nullable String output) {
        if (input instanceof Get) {
            return input + " -> " + (output == null ? "?" : "\"" + output + "\"");
        }
        return input + (output == null ? " -> unknown" : "");
    }
}
