package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.json.Binding;
import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.Description;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.CommandEffect;
import io.jangada.objects.outcome.RequestCodec;
import io.jangada.objects.outcome.RowMap;
import io.jangada.objects.outcome.TableSet;
import io.jangada.objects.outcome.TimerRows;
import java.util.List;
import java.util.NavigableMap;
import java.util.function.LongSupplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** One transaction of a {@link RowJob}. The cursor is in the notes of its timer, so it moves with the rows. */
final class JobStep<S, K, V> {
    static final String DONE = "done";
    static final String LEFT = "left";

    /** The stored keys of the latest visited row and of the last row. Rows beyond it could make the job endless. */
    private static final String AFTER = "after";

    private static final String LAST = "last";

    /** The table of those keys, and the number of steps of migrations when they were stored. */
    private static final String TABLE = "table";

    private static final String MIGRATED = "migrated";

    /** The most rows of the next step. Below 1, it counts the steps that still take a single row. */
    private static final String BATCH = "batch";

    private static final int MAX_ROWS = 256;
    private static final long MAX_BYTES = 64 << 10;
    private static final long MAX_NANOS = 10_000_000;

    private final CommandRun<S> run;
    private final RowJob<S, K, V> job;
    private final TableSet data;
    private final Table<K, V> view;
    private final Binding.OfTable table;

    JobStep(CommandRun<S> run, RowJob<S, K, V> job, TableSet data) {
        this.run = run;
        this.job = job;
        this.data = data;
        this.view = job.rows(run.copy.state) instanceof Table<K, V> rows ? rows : new Table<>();
        this.table = run.model.state.tables().stream()
                .filter(each -> each.in(run.copy.state) instanceof Table<?, ?> whole && whole.rows.equals(view.rows))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException(job.getClass().getSimpleName()
                        + ".rows returns no table. Return a field of the state that has a Table, or a view of it"));
    }

    static boolean isJob(ObjectNode notes) {
        return notes.has(DONE);
    }

    ObjectNode firstNotes(String name) {
        return notes(name, 0, view.size(), 1);
    }

    private static ObjectNode notes(String name, long done, int left, long batch) {
        return BindingScope.TREES
                .createObjectNode()
                .put(TimerRows.NAME, name)
                .put(DONE, done)
                .put(LEFT, left)
                .put(BATCH, batch);
    }

    /** Visits the next rows, or ends the job. */
    CommandEffect run(byte[] json, ObjectNode notes, LongSupplier nanoTime) throws Exception {
        byte[] reply = RequestCodec.Reply.RESULT.withText("");
        NavigableMap<K, V> rest = rest(notes);
        if (rest.isEmpty()) {
            job.finish(run.copy.state, run);
            return run.effect(reply, run.changes(data));
        }
        String name = notes.path(TimerRows.NAME).asString("");
        String last = notes.path(LAST).asString(table.keys.encode(rest.lastKey()));
        long batch = notes.path(BATCH).asLong(0);
        // After a failure, single rows isolate the one that has failed, and let those before it take effect.
        batch = notes.has(TimerRows.FAILURES) && batch > 1 ? 1 - batch : batch;
        // The job exists during its visits, so that they can cancel or replace it.
        run.put(name, run.now().toEpochMilli(), json, notes);
        byte[] own = run.timer(name);
        RowMap stored = data.table(WorkingCopy.nameOf(table));
        long startNanos = nanoTime.getAsLong();
        long bytes = 0;
        int visited = 0;
        K key = rest.firstKey();
        String after;
        do {
            after = table.keys.encode(key);
            bytes += RowMap.costOf(after, stored.rows().get(after));
            visit(key);
            key = rest.higherKey(key);
        } while (++visited < batch
                && key != null
                && bytes < MAX_BYTES
                && nanoTime.getAsLong() - startNanos < MAX_NANOS
                && own == run.timer(name));
        int left = key == null ? 0 : rest.tailMap(key, true).size();
        List<TableSet.Change> changes = run.changes(data);
        if (own == run.timer(name)) {
            // A visit can write far more than its row has.
            long written = changes.stream().mapToLong(TableSet.Change::size).sum() + run.eventBytes();
            long fitting = Math.clamp(visited * MAX_BYTES / (written + 1), 1, Math.min(2 * visited, MAX_ROWS));
            ObjectNode next = notes(name, notes.path(DONE).asLong(0) + visited, left, batch < 1 ? batch + 1 : fitting)
                    .put(AFTER, after)
                    .put(LAST, last)
                    .put(TABLE, table.name)
                    .put(MIGRATED, MigrationHistory.stepsIn(data).size());
            // The job pauses for as long as it has run. A leader without a pause would delay the replies to others.
            long pauseMillis = Math.ceilDiv(2 * (nanoTime.getAsLong() - startNanos), 1_000_000);
            run.put(name, run.now().toEpochMilli() + pauseMillis, json, next);
        }
        return run.effect(reply, changes);
    }

    private void visit(K key) {
        try {
            job.visit(run.copy.state, key, requireNonNull(view.get(key)), run);
        } catch (Exception e) {
            IllegalStateException named = new IllegalStateException("The row " + key + " has failed: " + e, e);
            named.setStackTrace(e.getStackTrace());
            throw named;
        }
    }

    /** Returns the rows that the job has not visited. */
    private NavigableMap<K, V> rest(ObjectNode notes) {
        if (!notes.has(AFTER)) {
            return view.isEmpty() ? view : view.headMap(view.lastKey(), true);
        } else if (notes.path(LEFT).asLong(0) == 0) {
            return new Table<>();
        }
        List<String> all = MigrationHistory.stepsIn(data);
        List<String> steps = all.subList(notes.path(MIGRATED).asInt(0), all.size());
        for (String step : steps) {
            if (mayChangeKeys(step, steps, notes.path(TABLE).asString(""))) {
                throw new UnstorableException("The step \"" + step + "\" of a migration may have changed the keys of "
                        + table.name + ", so the job cannot find the rows that it has not visited. Cancel it, and"
                        + " start a job that skips the visited ones");
            }
        }
        K after = (K) table.keys.decode(notes.path(AFTER).asString(""));
        return view.subMap(after, false, (K) table.keys.decode(notes.path(LAST).asString("")), true);
    }

    /** A step has the names of its own time. So after a rename, each step that could mean these keys counts. */
    private boolean mayChangeKeys(String step, List<String> steps, String previousTable) {
        if (step.startsWith("convert_keys ")) {
            return step.endsWith("." + table.name) || !previousTable.equals(table.name);
        }
        JsonNode classes = new Description("", table.keysAsJson).json.path("classes");
        String owner = step.contains(".") ? step.substring(step.indexOf(' ') + 1, step.lastIndexOf('.')) : "";
        return classes.has(owner) || (!classes.isEmpty() && steps.contains("rename " + owner));
    }
}
