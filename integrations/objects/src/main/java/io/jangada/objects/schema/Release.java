package io.jangada.objects.schema;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.index.IndexCache;
import io.jangada.objects.index.IndexRule;
import io.jangada.objects.json.Binding;
import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.Bindings;
import io.jangada.objects.json.Defaults;
import io.jangada.objects.json.Description;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.ObjectVersion;
import io.jangada.objects.outcome.TableSet;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/** The classes and migrations of one release, and their {@link Fit} to each version of the data. Thread-safe. */
public final class Release {
    /** The bindings of all that is stored, and the indexes of the tables. */
    public record Classes(
            Bindings.OfState state, Binding.OfChoice events, Binding.OfChoice commands, List<IndexCache> indexes) {}

    final Schema schema;
    final Classes classes;
    final List<IndexCache> indexes;
    private final Map<String, List<Step>> migrations;
    private final Map<String, Description> descriptions = new TreeMap<>();
    private final Fit ofEmpty;

    /** The latest stored schema, with its fit. */
    private volatile Map.@Nullable Entry<byte[], Fit> latest;

    /** The fit to data without a schema, after all its rows were checked. */
    private volatile @Nullable Fit adopted;

    /**
     * Reports the problems of the declarations to the bindings.
     *
     * @param declared the defaults that replace those of the initializers
     * @param varyingTables the tables whose initial rows differ between two calls of the constructor
     */
    public Release(
            Classes classes,
            Map<String, List<Step>> migrations,
            Map<String, @Nullable Object> declared,
            Set<String> varyingTables,
            Bindings bindings) {
        this.classes = classes;
        this.indexes = classes.indexes;
        this.migrations = migrations;
        Description state = new Description(Layout.STATE, classes.state.root());
        List<Description> all = new ArrayList<>(List.of(state));
        classes.events.alone().forEach(event -> all.add(new Description(Layout.EVENT, event)));
        classes.commands.alone().forEach(command -> all.add(new Description(Layout.COMMAND, command)));
        for (int round = 0; round < 2; round++) {
            // An initializer that reads the clock must get two values.
            for (long now = System.currentTimeMillis(); round > 0 && now == System.currentTimeMillis(); ) {
                Thread.onSpinWait();
            }
            all.forEach(each -> each.evaluateDefaults(each == state ? e -> bindings.report(e.getMessage()) : e -> {}));
        }
        Layout root = new Layout(state.json);
        ((ObjectNode) root.defaults(root.type().asString(""))).remove(varyingTables);
        declared.forEach((field, value) -> {
            if (all.stream().filter(each -> each.declare(field, value)).toList().isEmpty()) {
                bindings.report(field + ": added names no stored field. Correct the name, or remove the call");
            }
        });
        all.forEach(each -> descriptions.put(new Layout(each.json).key(), each));
        Map<String, Schema.Run> runs = new LinkedHashMap<>();
        migrations.forEach((name, steps) ->
                runs.put(name, new Schema.Run(steps.stream().map(Step::title).toList(), "")));
        this.schema = Schema.of(all.stream().map(each -> new Layout(each.json)).toList(), runs);
        indexes.forEach(table -> table.rules.forEach(rule -> schema.known().add(checksumOf(table, rule))));
        this.ofEmpty = new Fit(schema.forData(Set.of(), Layout::withoutDefaults), false, this);
    }

    private static String checksumOf(IndexCache table, IndexRule rule) {
        return Schema.checksumOf(((rule.isUnique() ? "unique " : "index ") + table.table.name + " " + rule.name())
                .getBytes(StandardCharsets.UTF_8));
    }

    Defaults defaultsIn(Layout layout) {
        return requireNonNull(descriptions.get(layout.key())).defaultsIn(layout.json());
    }

    /** Returns the subjects of all steps that drop. */
    public Set<String> dropped() {
        return stepsOf(List.copyOf(migrations.keySet())).stream()
                .filter(step -> step.kind() == Step.Kind.DROP)
                .map(Step::subject)
                .collect(Collectors.toSet());
    }

    List<Step> stepsOf(List<String> names) {
        return names.stream()
                .flatMap(name -> migrations.getOrDefault(name, List.of()).stream())
                .toList();
    }

    /** Returns the fit, or null if the data has no schema and has not passed {@link #check}. */
    public @Nullable Fit fitOf(TableSet data) {
        byte[] row = Schema.rowIn(data);
        if (row.length == 0) {
            return data.tables().isEmpty() ? ofEmpty : adopted;
        }
        Map.Entry<byte[], Fit> known = latest;
        if (known == null || !Arrays.equals(known.getKey(), row)) {
            known = Map.entry(row, new Fit(Schema.read(row), true, this));
            latest = known;
        } else if (known.getKey() != row) {
            latest = Map.entry(row, known.getValue()); // The next comparison then needs only the reference.
        }
        return known.getValue();
    }

    /** Returns the fit with the defaults for data that this release serves. */
    public Fit forReading(TableSet data) {
        return Objects.requireNonNullElse(fitOf(data), ofEmpty);
    }

    /** Makes data without a schema need another check, because others have changed or replaced it. */
    void forgetCheck() {
        adopted = null;
    }

    /**
     * Compares this release with the schema, and with the parts of the data that a schema does not describe. Tries the
     * pending migrations. Takes time in proportion to the data.
     *
     * @param readsAll whether to read each row even if the schema fits
     * @param changes gets the changes of those migrations
     * @throws UnstorableException with all problems
     */
    Fit check(ObjectVersion version, long maxStateBytes, boolean readsAll, Consumer<TableSet.Change> changes) {
        Fit fit = checkedFit(version, maxStateBytes, readsAll, changes);
        if (!hasSchema(version)) {
            adopted = fit;
        }
        return fit;
    }

    /** Fails as {@link #check} does, for data that this member does not have yet. */
    public void checkBackup(ObjectVersion version, long maxStateBytes) {
        Fit _ = checkedFit(version, maxStateBytes, false, change -> {});
    }

    private static boolean hasSchema(ObjectVersion version) {
        return Schema.rowIn(version.data()).length > 0
                || version.data().tables().isEmpty();
    }

    private Fit checkedFit(
            ObjectVersion version, long maxStateBytes, boolean readsAll, Consumer<TableSet.Change> changes) {
        boolean hasSchema = hasSchema(version);
        Fit fit = hasSchema ? requireNonNull(fitOf(version.data())) : new Fit(derived(version, Map.of()), false, this);
        requireNone(fit.problems);
        try {
            Rewrite rewrite = new Rewrite(this, fit, version, maxStateBytes);
            if (hasSchema && fit.serves()) {
                rewrite.checkUnchanged(readsAll);
            } else {
                rewrite.changes().forEachRemaining(changes);
            }
            if (!hasSchema) {
                // A program of 0.7.0 can still name fields in discardFields that the data has lost long ago.
                fit = rewrite.dropsNothing() ? new Fit(derived(version, schema.migrations()), false, this) : fit;
            }
        } catch (UnstorableException e) {
            throw new UnstorableException(messageFor(List.of(e.getMessage())), e);
        }
        return fit;
    }

    /**
     * Checks the indexes that are new for the data, and all indexes after pending migrations. An index that has been in
     * use must not prevent a restart: a release without it can have added duplicates, which only commands can repair.
     */
    void checkIndexes(ObjectVersion version, Fit fit) {
        if (!indexes.isEmpty() && !fit.pending.isEmpty()) {
            TableSet _ = migrated(version);
        } else {
            checkIndexes(version.data(), fit, fit.hasSchema ? fit.stored.known() : Set.of());
        }
    }

    private void checkIndexes(TableSet data, Fit fit, Set<String> known) {
        try {
            for (IndexCache table : indexes) {
                table.advance(data, fit.ofState());
                table.checkRows(data, fit.ofState(), rule -> !known.contains(checksumOf(table, rule)));
            }
        } catch (UnstorableException e) {
            throw new UnstorableException(messageFor(List.of(e.getMessage())), e);
        }
    }

    /** Checks all values and indexes of a version, and returns its data after the pending migrations. */
    public TableSet migrated(ObjectVersion version) {
        List<TableSet.Change> changes = new ArrayList<>();
        Fit fit = check(version, Long.MAX_VALUE, true, changes::add);
        changes.add(fit.after("").asChange());
        TableSet data = version.data().with(changes);
        checkIndexes(data, forReading(data), Set.of());
        return data;
    }

    /** Returns the schema for data without one. It has all defaults, because 0.7.0 can still add rows. */
    private Schema derived(ObjectVersion version, Map<String, Schema.Run> done) {
        Set<String> scheduled = new HashSet<>();
        Rewrite.forEachMessage(version, (kind, json) -> scheduled.add(kind + " " + Binding.OfChoice.nameIn(json)));
        return new Schema(schema.forData(scheduled, layout -> layout).layouts(), done, schema.known());
    }

    static String messageFor(Collection<String> problems) {
        String start = problems.size() == 1 ? " " : "\n- ";
        return "This release does not fit the data, which is unchanged:" + start + String.join("\n- ", problems);
    }

    static void requireNone(Collection<String> problems) {
        if (!problems.isEmpty()) {
            throw new UnstorableException(messageFor(problems));
        }
    }

    /** Returns the change that adds these commands to the schema, or none if it has them. */
    public List<TableSet.Change> scheduling(Fit fit, Set<String> commands) {
        Schema next = fit.stored;
        for (String name : commands) {
            String key = Layout.COMMAND + " " + name;
            if (!next.layouts().containsKey(key)) {
                // It keeps all defaults, because an earlier release with fewer fields can schedule it too.
                next = next.with(requireNonNull(schema.layouts().get(key)));
            }
        }
        return next.layouts().size() == fit.stored.layouts().size() ? List.of() : List.of(next.asChange());
    }

    /** Returns the text of a schema file. */
    public String text() {
        ObjectNode json = ofEmpty.stored.json();
        json.remove("known");
        return json.toPrettyString().replace("\r", "") + "\n";
    }

    /** Fails unless this release starts on the data of a schema file, and optionally needs no migration for it. */
    public void checkUpgrade(byte[] file, boolean andRollback) {
        Schema read;
        try {
            // An editor can have added a byte order mark, which only this parser accepts.
            read = Schema.read(SchemaOffer.bytesOf(BindingScope.TREES.readTree(file)));
            Layout _ = requireNonNull(read.layouts().get(Layout.STATE));
        } catch (RuntimeException e) {
            throw new UnstorableException("the file is no schema. Create it with ObjectSchema.write", e);
        }
        Schema earlier = Schema.of(read.layouts().values(), read.migrations());
        Fit upgrade = new Fit(earlier, true, this);
        requireNone(upgrade.problems);
        Rewrite.requireSubjects(this, upgrade);
        if (andRollback && !upgrade.pending.isEmpty()) {
            throw new UnstorableException("The earlier release refuses the data after the migrations " + upgrade.pending
                    + ". To keep a rollback possible, move them to a later release");
        }
    }
}
