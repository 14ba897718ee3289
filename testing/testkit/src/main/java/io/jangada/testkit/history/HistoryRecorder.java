package io.jangada.testkit.history;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Records requests and results of clients for a {@link LinearizabilityChecker}.
 *
 * <p>Call {@link #invoke} before the request is sent. Then call {@link #ok}, {@link #fail} or {@link #unknown} once.
 * Until then, the outcome counts as unknown. Thread-safe.
 */
public final class HistoryRecorder<I, O> {
    private enum Outcome {
        OPEN,
        OK,
        FAILED,
        UNKNOWN
    }

    private static final class Slot<I, O> {
        final int client;
        final long invoked;
        final I input;
        Outcome outcome = Outcome.OPEN;
        long returned = Operation.NEVER;

        @Nullable
        O output;

        Slot(int client, long invoked, I input) {
            this.client = client;
            this.invoked = invoked;
            this.input = input;
        }
    }

    private final LongSupplier clock;
    private final List<Slot<I, O>> slots = new ArrayList<>();

    /**
     * Creates a recorder with this clock, which must never go back. {@code System::nanoTime} is suitable for the
     * threads of one process.
     */
    public HistoryRecorder(LongSupplier clock) {
        this.clock = clock;
    }

    /** Records the start of an operation. Returns its number, to be passed to the methods that end it. */
    public synchronized int invoke(int client, I input) {
        slots.add(new Slot<>(client, clock.getAsLong(), input));
        return slots.size() - 1;
    }

    /** Records that the operation has taken effect, with this result. */
    public synchronized void ok(int operation, O output) {
        Slot<I, O> slot = end(operation, Outcome.OK);
        slot.returned = clock.getAsLong();
        slot.output = output;
    }

    /** Records that the operation has had no effect and never will. It is removed from the history. */
    public synchronized void fail(int operation) {
        end(operation, Outcome.FAILED);
    }

    /** Records that the operation may or may not take effect. */
    public synchronized void unknown(int operation) {
        end(operation, Outcome.UNKNOWN);
    }

    private Slot<I, O> end(int operation, Outcome outcome) {
        Slot<I, O> slot = slots.get(operation);
        if (slot.outcome != Outcome.OPEN) {
            throw new IllegalStateException(
                    "operation " + operation + " (" + slot.input + ") ended twice: " + slot.outcome + ", " + outcome);
        }
        slot.outcome = outcome;
        return slot;
    }

    /** Returns the number of operations started. */
    public synchronized int invocations() {
        return slots.size();
    }

    /** Returns the number of operations that ended with {@link #ok}. */
    public synchronized long successes() {
        return slots.stream().filter(slot -> slot.outcome == Outcome.OK).count();
    }

    /** Returns all operations in order of invocation, without the failed ones. */
    public synchronized List<Operation<I, O>> history() {
        List<Operation<I, O>> history = new ArrayList<>(slots.size());
        for (Slot<I, O> slot : slots) {
            if (slot.outcome != Outcome.FAILED) {
                history.add(new Operation<>(slot.client, slot.invoked, slot.returned, slot.input, slot.output));
            }
        }
        return history;
    }
}
