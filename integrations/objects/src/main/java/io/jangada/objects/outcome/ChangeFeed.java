package io.jangada.objects.outcome;

import io.jangada.api.RaftNode;
import io.jangada.api.ReadLevel;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the changes of the data to a listener of this member, one call at a time. A slow listener gets several
 * changes in one call, so it delays nothing and needs bounded memory. A failed call is repeated after a pause, with the
 * latest data. Thread-safe.
 */
public final class ChangeFeed implements OutcomeMachine.Observer {
    /** With more failed rows, later changes wait. Otherwise the keys of removed rows could fill the heap. */
    static final int MAX_FAILED_KEYS = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(ChangeFeed.class);

    private static final Set<String> OWN_TABLES = Set.of(StateLimit.TABLE, HandedWork.ANNOUNCED);
    private static final long RETRY_NANOS = 1_000_000_000;

    /** The difference between the version of the previous call and the current one. */
    public final class Difference {
        public final TableSet current;
        private final TableSet previous;
        private @Nullable Throwable failure;

        private Difference(TableSet previous, TableSet current) {
            this.previous = previous;
            this.current = current;
        }

        /** Passes the keys of the failed, removed, added and changed rows of a table to an action. */
        public void forEachKey(String table, Consumer<String> action) {
            List.copyOf(failedKeys).forEach(key -> report(key, action));
            SharedTree<byte[]> before = previous.table(table).rows();
            SharedTree<byte[]> after = current.table(table).rows();
            after.forEachDifference(before, key -> {
                if (!Arrays.equals(before.get(key), after.get(key))) {
                    report(key, action);
                }
            });
        }

        /** Passes a key to an action. After an exception, the next difference has that key again. */
        public void report(String key, Consumer<String> action) {
            try {
                action.accept(key);
                failedKeys.remove(key);
            } catch (OutOfMemoryError e) {
                throw e;
            } catch (Throwable e) {
                failedKeys.add(key);
                failure = e;
            }
        }
    }

    private final RaftNode<?> node;
    private final OutcomeMachine machine;
    private final Consumer<Difference> listener;
    private final Predicate<TableSet> readable;
    private final Surroundings surroundings;
    private TableSet latest = TableSet.EMPTY;
    private boolean isChanged;
    private boolean working;

    // Only the current call of the listener uses these fields.
    private final Set<String> failedKeys = new TreeSet<>();
    private TableSet reported = TableSet.EMPTY;
    private int failures;

    /** @param readable tests whether the listener can get some data. If that changes, call {@link #restored} */
    public ChangeFeed(
            RaftNode<?> node,
            OutcomeMachine machine,
            Consumer<Difference> listener,
            Predicate<TableSet> readable,
            Surroundings surroundings) {
        this.node = node;
        this.machine = machine;
        this.listener = listener;
        this.readable = readable;
        this.surroundings = surroundings;
    }

    /** Reports the current data, and then each change. */
    public void start() {
        machine.observers.add(this);
        restored();
    }

    @Override
    public void applied(BatchOutcome outcome) {
        if (!outcome.changes().stream().allMatch(change -> OWN_TABLES.contains(change.table()))) {
            takeLatest();
        }
    }

    /** The state can be a backup that the leader only tests. A read waits until that trial is decided or undone. */
    @Override
    public void restored() {
        node.read(ReadLevel.LOCAL, this::takeLatest).whenComplete((data, failure) -> {
            if (failure != null) {
                later(this::restored);
            }
        });
    }

    private synchronized TableSet takeLatest() {
        isChanged = true;
        latest = machine.version().data();
        if (!working) {
            working = true;
            surroundings.threads().execute(this::work);
        }
        return latest;
    }

    private void work() {
        while (true) {
            Difference difference;
            synchronized (this) {
                if ((!isChanged && failures == 0) || !readable.test(latest)) {
                    working = false;
                    return;
                }
                isChanged = failedKeys.size() > MAX_FAILED_KEYS;
                difference = new Difference(reported, isChanged ? reported : latest);
            }
            if (!delivers(difference)) {
                return;
            }
        }
    }

    /** Returns false after a failure. The work then continues after a pause. */
    private boolean delivers(Difference difference) {
        try {
            listener.accept(difference);
            reported = difference.current;
        } catch (OutOfMemoryError e) {
            // The listener has got an unknown part of the rows, so it needs the same difference again.
            later(() -> {
                if (delivers(difference)) {
                    work();
                }
            });
            return false;
        } catch (Throwable e) {
            difference.failure = e;
        }
        failures = difference.failure == null ? 0 : failures + 1;
        if (Integer.bitCount(failures) == 1) {
            LOG.warn("A listener for changes has failed {} times. The call is repeated", failures, difference.failure);
        }
        if (failures == 0) {
            return true;
        }
        later(this::work);
        return false;
    }

    private void later(Runnable task) {
        surroundings.clock().after(RETRY_NANOS, () -> surroundings.threads().execute(task));
    }
}
