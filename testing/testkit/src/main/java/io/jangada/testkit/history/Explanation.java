package io.jangada.testkit.history;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Describes why a history has no valid order: the longest order found, and the operations that cannot follow it. */
final class Explanation<S, I, O> {
    private static final int SHOWN_PLACED = 8;
    private static final int SHOWN_OPEN = 12;

    private final Model<S, I, O> model;
    private final List<Operation<I, O>> operations;

    Explanation(Model<S, I, O> model, List<Operation<I, O>> operations) {
        this.model = model;
        this.operations = operations;
    }

    String of(Object partition, PartitionSearch.Furthest<S> furthest) {
        List<Integer> placed = furthest.placed();
        boolean[] isPlaced = new boolean[operations.size()];
        for (int operation : placed) {
            isPlaced[operation] = true;
        }
        StringBuilder text = new StringBuilder();
        text.append("partition '")
                .append(partition)
                .append("': no order of its ")
                .append(operations.size());
        text.append(" operations explains the results that the clients received.\n");
        text.append("The longest order found has ").append(placed.size()).append(" operations");
        text.append(placed.size() > SHOWN_PLACED ? "; the last of them:\n" : ":\n");
        for (int i = Math.max(0, placed.size() - SHOWN_PLACED); i < placed.size(); i++) {
            line(text, placed.get(i));
        }
        text.append("  state: ").append(furthest.state()).append('\n');
        Operation<I, O> due = operations.get(furthest.due());
        text.append("This operation must come next, but its result does not fit:\n");
        line(text, furthest.due());
        List<Integer> open = new ArrayList<>();
        for (int i = 0; i < operations.size(); i++) {
            if (!isPlaced[i] && i != furthest.due() && operations.get(i).invoked() <= due.returned()) {
                open.add(i);
            }
        }
        if (!open.isEmpty()) {
            text.append("Other operations were open at that time, but none of them helps:\n");
            open.stream().limit(SHOWN_OPEN).forEach(i -> line(text, i));
            if (open.size() > SHOWN_OPEN) {
                text.append("  and ").append(open.size() - SHOWN_OPEN).append(" more\n");
            }
        }
        return text.toString();
    }

    private void line(StringBuilder text, int index) {
        Operation<I, O> operation = operations.get(index);
        @Nullable O output = operation.output();
        text.append("  [").append(operation.invoked()).append(" .. ");
        text.append(operation.happened() ? Long.toString(operation.returned()) : "never")
                .append("] client ");
        text.append(operation.client()).append(": ");
        text.append(model.describe(operation.input(), output)).append('\n');
    }
}
