package io.jangada.objects.outcome;

import java.util.Arrays;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the changes of the data to a listener of this member, one call at a time. A slow listener gets several
 * changes in one call, so it delays nothing and needs bounded memory. Thread-safe.
 */
public final class ChangeFeed implements OutcomeMachine.Observer {
    private static final Logger LOG = LoggerFactory.getLogger(ChangeFeed.class);

    private static final Set<String> OWN_TABLES = Set.of(StateLimit.TABLE, HandedWork.ANNOUNCED);
    private static final long RETRY_NANOS = 1_000_000_000;

    /** The difference between the version of the previous call and the current one. */
    public static final class Difference {
        public final TableSet current;
        private final TableSet previous;

        private Difference(TableSet previous, TableSet current) {
            this.previous = previous;
            this.current = current;
        }

        /** Passes the keys of the removed, added and changed rows of a table to an action. */
        public void forEachKey(String table, Consumer<String> action) {
            SharedTree<byte[]> before = previous.table(table).rows();
            SharedTree<byte[]> after = current.table(table).rows();
            after.forEachDifference(before, key -> {
                if (!Arrays.equals(before.get(key), after.get(key))) {
                    action.accept(key);
                }
            });
        }
    }

    private final OutcomeMachine machine;
    private final Consumer<Difference> listener;
    private final Predicate<TableSet> readable;
    private final Surroundings surroundings;
    private TableSet reported = TableSet.EMPTY;
    private TableSet latest = TableSet.EMPTY;
    private boolean isChanged;
    private boolean working;

    /** @param readable tests whether the listener can get some data. If that changes, call {@link #restored} */
    public ChangeFeed(
            OutcomeMachine machine,
            Consumer<Difference> listener,
            Predicate<TableSet> readable,
            Surroundings surroundings) {
        this.machine = machine;
        this.listener = listener;
        this.readable = readable;
        this.surroundings = surroundings;
    }

    /** Reports the current data, and then each change. */
    public synchronized void start() {
        machine.observers.add(this);
        restored();
    }

    @Override
    public void applied(BatchOutcome outcome) {
        if (!outcome.changes().stream().allMatch(change -> OWN_TABLES.contains(change.table()))) {
            restored();
        }
    }

    @Override
    public synchronized void restored() {
        isChanged = true;
        latest = machine.version().data();
        if (!working) {
            working = true;
            surroundings.threads().execute(this::work);
        }
    }

    private void work() {
        while (true) {
            Difference difference;
            synchronized (this) {
                if (!isChanged || !readable.test(latest)) {
                    working = false;
                    return;
                }
                difference = new Difference(reported, latest);
                reported = latest;
                isChanged = false;
            }
            if (!delivers(difference)) {
                return;
            }
        }
    }

    /** Returns false after a full heap. The call is then repeated later, and the work continues after it. */
    private boolean delivers(Difference difference) {
        try {
            call(() -> listener.accept(difference));
            return true;
        } catch (OutOfMemoryError e) {
            surroundings
                    .clock()
                    .after(
                            RETRY_NANOS,
                            () -> surroundings.threads().execute(() -> {
                                if (delivers(difference)) {
                                    work();
                                }
                            }));
            return false;
        }
    }

    /** Runs a listener, and logs its exception. A full heap is passed on, because it is no fault of the call. */
    public static void call(Runnable listener) {
        try {
            listener.run();
        } catch (OutOfMemoryError e) {
            throw e;
        } catch (Throwable e) {
            LOG.warn("A listener for changes has failed. The call is not repeated", e);
        }
    }
}
