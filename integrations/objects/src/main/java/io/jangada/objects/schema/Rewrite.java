package io.jangada.objects.schema;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.json.Advice;
import io.jangada.objects.json.Binding;
import io.jangada.objects.json.BindingScope;
import io.jangada.objects.json.Bindings;
import io.jangada.objects.json.Defaults;
import io.jangada.objects.json.TableKey;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.KeyRows;
import io.jangada.objects.outcome.ObjectVersion;
import io.jangada.objects.outcome.RowMap;
import io.jangada.objects.outcome.StagedChanges;
import io.jangada.objects.outcome.StateLimit;
import io.jangada.objects.outcome.TableSet;
import io.jangada.objects.outcome.TimerRows;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Passes one version of the data through the pending migrations, and then through the classes of the release. So each
 * value is readable afterwards, and has all its fields. It holds one row at a time. Not thread-safe.
 */
final class Rewrite {
    /** The operations for the values of one layout or table, and its name afterwards, or null if it is dropped. */
    private record Plan(
            List<UnaryOperator<JsonNode>> operations,
            @Nullable String name) {
        JsonNode apply(JsonNode value) {
            JsonNode result = value;
            for (UnaryOperator<JsonNode> operation : operations) {
                result = operation.apply(result);
            }
            return result;
        }
    }

    private final Release release;
    private final Fit fit;
    private final ObjectVersion version;
    private final TableSet data;
    private final long maxStateBytes;
    private final List<Step> steps;

    /** The layouts before the steps. */
    private final Map<String, Layout> layouts;

    private final Map<String, Plan> messages = new HashMap<>();
    private long growth;
    private boolean drops;
    private boolean addsTable;

    Rewrite(Release release, Fit fit, ObjectVersion version, long maxStateBytes) {
        this.release = release;
        this.fit = fit;
        this.version = version;
        this.data = version.data();
        this.maxStateBytes = maxStateBytes;
        this.steps = release.stepsOf(fit.pending);
        this.layouts = requireSubjects(release, fit);
        if (Schema.rowIn(data).length > 0) {
            layouts.putAll(fit.stored.layouts());
        }
    }

    /**
     * Fails if a step has a subject that neither the data nor the release has. Returns the layouts that data without a
     * schema must have before the steps.
     */
    static Map<String, Layout> requireSubjects(Release release, Fit fit) {
        List<Step> steps = release.stepsOf(fit.pending);
        Set<Step> found = Collections.newSetFromMap(new IdentityHashMap<>());
        List<Layout> layouts = new ArrayList<>(fit.stored.layouts().values());
        for (Step step : steps) {
            if (step.kind() == Step.Kind.DROP || layouts.stream().anyMatch(step::concerns)) {
                found.add(step);
            }
            layouts.replaceAll(step::after);
        }
        layouts = new ArrayList<>(release.schema.layouts().values());
        layouts.replaceAll(Layout::withoutDefaults);
        // The release has no layout of a class that a later step drops.
        Set<String> dropped = new HashSet<>();
        List<Step> inPlace = new ArrayList<>();
        for (int i = steps.size() - 1; i >= 0; i--) {
            Step step = steps.get(i);
            Step inverse = step.inverse();
            // In 0.7.0, discardFields has no effect on a field that its class has.
            if (step.kind() == Step.Kind.DROP
                    && !fit.hasSchema
                    && !step.owner().isEmpty()
                    && layouts.stream().anyMatch(step::concerns)) {
                throw new UnstorableException("this release still has " + step.subject() + ", whose values"
                        + " discardFields or drop would erase. Remove that call. To replace them, use convert");
            } else if (step.kind() == Step.Kind.DROP
                    || (step.kind() == Step.Kind.RENAME && dropped.remove(inverse.subject()))) {
                dropped.add(step.subject());
            } else if (!found.contains(step)
                    && !dropped.contains(step.owner())
                    && layouts.stream().noneMatch(inverse::concerns)) {
                throw new UnstorableException("a step names " + step.subject() + ", which does not exist. Correct it");
            }
            for (Layout layout : layouts) {
                for (Step later : inPlace) {
                    if (step.creates(later.owner(), layout)) {
                        throw new UnstorableException("it is unclear whether the step for " + later.subject()
                                + " must convert the results for " + step.subject() + ". First run a release whose"
                                + " migrations end with the step for " + step.subject());
                    }
                }
            }
            if (!fit.hasSchema
                    && step.kind() == Step.Kind.RENAME
                    && layouts.stream()
                            .anyMatch(layout -> layout.kindOf(step.owner()).equals("enum"))
                    && steps.subList(i, steps.size()).stream().anyMatch(later -> later.input() != null)) {
                throw new UnstorableException("data of release 0.7.0 does not show which functions read the enum "
                        + step.owner() + ". Rename " + step.subject() + " after the steps that convert or fill");
            }
            if (layouts.stream().anyMatch(step::keepsType)) {
                inPlace.add(step);
            }
            layouts.replaceAll(inverse::after);
        }
        return Schema.byKey(layouts);
    }

    /** Passes the kind and the JSON of each stored event and scheduled command. */
    static void forEachMessage(ObjectVersion version, BiConsumer<String, byte[]> action) {
        Stream.of(version.events(), version.aside())
                .forEach(events -> events.rows().values().forEach(event -> action.accept(Layout.EVENT, event)));
        version.data()
                .table(TimerRows.BY_NAME)
                .rows()
                .values()
                .forEach(row -> action.accept(Layout.COMMAND, TimerRows.jsonOf(row)));
    }

    /** Checks the parts that can change although the schema fits: constructors of keys, and registered classes. */
    void checkUnchanged(boolean readsAll) {
        for (Binding.OfTable table : release.classes.state().tables()) {
            Map<String, byte[]> rows = data.table("." + table.name).rows();
            try {
                // After a rollback, a key can have an unknown enum value. Only the calls that read it are rejected.
                if (readsAll || (table.keys.signature().contains("(") && !fit.isRollback)) {
                    rows.keySet().forEach(table.keys::decode);
                }
            } catch (UnstorableException e) {
                throw e.orAdvise(keyAdvice(table));
            }
            if (readsAll) {
                rows.values().forEach(row -> rowOf(table, BindingScope.parse(row, 0), table.name + "[]"));
            }
        }
        boolean hasRun = fit.stored.known().contains(release.schema.checksumOfKeys());
        forEachMessage(version, (kind, json) -> {
            String key = kind + " " + Binding.OfChoice.nameIn(json);
            // A leader of 0.7.0 schedules commands without adding them to the schema.
            if (release.schema.layouts().containsKey(key)
                    ? readsAll || !fit.stored.layouts().containsKey(key)
                    : !hasRun) {
                byte[] _ = ofMessage(kind, json);
            }
        });
    }

    private String keyAdvice(Binding.OfTable table) {
        String state = requireNonNull(release.schema.layouts().get(Layout.STATE))
                .type()
                .asString("");
        return Advice.convert("convertKeys", state + "." + table.name, "OLD_KEY");
    }

    /** Returns whether all steps only drop, and the finished iteration has met none of their subjects. */
    boolean dropsNothing() {
        return !drops && steps.stream().allMatch(step -> step.kind() == Step.Kind.DROP);
    }

    /**
     * Returns the schema after the {@link #changes}. If they leave out a new table, the schema omits this release, so
     * that the leader stores the initial rows before any query sees them.
     */
    Schema schemaAfter(String backup) {
        Schema after = fit.after(backup);
        return addsTable ? new Schema(after.layouts(), after.migrations(), Set.of()) : after;
    }

    /** Returns the changes, and computes each when it is needed. A later one replaces an earlier one for its key. */
    Iterator<TableSet.Change> changes() {
        Deque<Iterator<TableSet.Change>> parts = new ArrayDeque<>();
        byte[] root = data.table(TableSet.ROOT).rows().get("");
        if (root != null) {
            parts.add(List.of(ofRoot(root)).iterator());
            JsonNode fields = BindingScope.parse(root, 0);
            for (String name : Layout.namesIn(fields)) {
                if (!data.table("." + name).rows().isEmpty()) {
                    addTable(name, fields.get(name).asString(""), parts);
                }
            }
        }
        parts.add(ofEvents(version.events()));
        parts.add(ofEvents(version.aside()));
        parts.add(changesOf(data.table(KeyRows.BY_KEY), KeyRows::withoutReply));
        RowMap timers = data.table(TimerRows.BY_NAME);
        parts.add(changesOf(timers, this::ofTimer));
        parts.add(changesOf(
                timers,
                (name, row) -> planOf(Layout.COMMAND, TimerRows.jsonOf(row)).name == null
                        ? TimerRows.cancel(data, name).get(1)
                        : null));
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                while (!parts.isEmpty() && !parts.element().hasNext()) {
                    parts.remove();
                }
                if (parts.isEmpty() && !steps.isEmpty() && growth > 0) {
                    long events = version.events().bytes() + version.aside().bytes();
                    StateLimit.requireRoom(data.bytes() + events + growth, maxStateBytes);
                }
                return !parts.isEmpty();
            }

            @Override
            public TableSet.Change next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return parts.element().next();
            }
        };
    }

    private static Iterator<TableSet.Change> changesOf(
            RowMap table, BiFunction<String, byte[], TableSet.@Nullable Change> change) {
        return table.rows().entrySet().stream()
                .map(row -> change.apply(row.getKey(), row.getValue()))
                .filter(Objects::nonNull)
                .iterator();
    }

    /** @param name a table of the state, an event or a command; empty for the other fields of the state */
    private Plan plan(Layout first, String name) {
        boolean isTable = first.key().equals(Layout.STATE) && !name.isEmpty();
        List<UnaryOperator<JsonNode>> operations = new ArrayList<>();
        JsonNode firstType = isTable ? first.members(first.type().asString("")).path(name) : first.type();
        operations.add(value -> first.complete(firstType, value));
        Layout layout = first;
        String current = name;
        for (Step step : steps) {
            Layout before = layout;
            String prefix = isTable ? before.type().asString("") + "." : "";
            JsonNode type = isTable ? before.members(before.type().asString("")).path(current) : before.type();
            if (isTable && step.subject().equals(prefix + current)) {
                operations.add(row -> step.applyToRow(type, row));
            } else {
                operations.add(value -> before.map(type, value, (id, each) -> {
                    int fields = each.size();
                    JsonNode result = step.apply(before, id, each);
                    drops |= result.size() < fields;
                    return result;
                }));
            }
            current = step.nameAfter(prefix, current);
            if (current == null) {
                drops = true;
                break;
            }
            layout = step.after(before);
        }
        return new Plan(operations, current);
    }

    private Object read(Binding binding, JsonNode value, Defaults defaults, String path) {
        // After a rollback, the data has fields that only the schema knows.
        BindingScope.Use use =
                steps.isEmpty() && Schema.rowIn(data).length > 0 ? BindingScope.Use.RESULT : BindingScope.Use.MIGRATION;
        Object result = new BindingScope(use, defaults).readPart(binding, value, path);
        if (result == null) {
            throw new UnstorableException(path + ": a table cannot hold null. Return a value from each function");
        }
        return result;
    }

    /** Writes a value, and reads it again, because a function can return any object. */
    private byte[] written(Binding binding, Object value, BindingScope.Use use, String path) {
        int limit = use == BindingScope.Use.ROW ? BindingScope.MAX_ROW_BYTES : BindingScope.MAX_MESSAGE_BYTES;
        byte[] bytes = new BindingScope(use).write(binding, value, path, limit);
        if (!steps.isEmpty()) {
            Object _ = new BindingScope(BindingScope.Use.CHECK).readPart(binding, BindingScope.parse(bytes, 0), path);
        }
        return bytes;
    }

    private TableSet.Change ofRoot(byte[] stored) {
        Bindings.OfState state = release.classes.state();
        JsonNode json = plan(requireNonNull(layouts.get(Layout.STATE)), "").apply(BindingScope.parse(stored, 0));
        Object value = read(state.root(), json, fit.ofState(), "the state");
        ObjectNode root =
                (ObjectNode) BindingScope.parse(written(state.root(), value, BindingScope.Use.ROW, "the state"), 0);
        List<String> added = state.tables().stream()
                .map(table -> table.name)
                .filter(name -> !json.has(name))
                .toList();
        addsTable = !added.isEmpty();
        return new TableSet.Change(TableSet.ROOT, "", SchemaOffer.bytesOf(root.remove(added)));
    }

    /** Adds the removals before all other changes, because another row can get the key or the table of this one. */
    private void addTable(String name, String signature, Deque<Iterator<TableSet.Change>> parts) {
        Layout state = requireNonNull(layouts.get(Layout.STATE));
        Plan plan = plan(state, name);
        RowMap rows = data.table("." + name);
        Binding.OfTable target = release.classes.state().tables().stream()
                .filter(each -> each.name.equals(plan.name))
                .findAny()
                .orElse(null);
        JsonNode keyType = state.members(state.type().asString("")).path(name).path(1);
        boolean keepsKeys = target != null
                && target.name.equals(name)
                && target.keys.signature().equals(signature)
                && !state.classes().has(keyType.asString(""))
                && steps.stream().noneMatch(step -> step.kind() == Step.Kind.CONVERT_KEYS);
        growth -= rows.bytes();
        if (!keepsKeys) {
            parts.addFirst(changesOf(rows, (key, row) -> new TableSet.Change("." + name, key, null)));
        }
        if (target == null && plan.name != null) {
            throw new UnstorableException("the data has " + name + " as a table, but this release does not. Drop it");
        } else if (target != null && steps.isEmpty() && !target.keys.signature().equals(signature)) {
            throw new UnstorableException("the data has " + name + " as a " + signature + ". " + keyAdvice(target));
        } else if (target != null) {
            Function<String, JsonNode> keys = TableKey.jsonReader(signature);
            Set<String> used = new HashSet<>();
            parts.add(changesOf(rows, (key, row) -> {
                JsonNode oldKey = keys.apply(key);
                String path = target.name + "[" + oldKey + "]";
                JsonNode pair = migrated(plan, oldKey, row, path);
                String newKey = keepsKeys ? key : keyOf(target, pair.get(1), used, path);
                byte[] bytes = written(target.rows, rowOf(target, pair.get(2), path), BindingScope.Use.ROW, path);
                growth += RowMap.costOf(newKey, bytes);
                return keepsKeys && Arrays.equals(bytes, row)
                        ? null
                        : new TableSet.Change("." + target.name, newKey, bytes);
            }));
        }
    }

    private static JsonNode migrated(Plan plan, JsonNode key, byte[] row, String path) {
        try {
            return plan.apply(
                    BindingScope.TREES.createArrayNode().add("Table").add(key).add(BindingScope.parse(row, 0)));
        } catch (UnstorableException e) {
            throw e.in(path + " ");
        }
    }

    private Object rowOf(Binding.OfTable table, JsonNode json, String path) {
        try {
            return read(table.rows, json, fit.ofState(), path);
        } catch (UnstorableException e) {
            String state = requireNonNull(release.schema.layouts().get(Layout.STATE))
                    .type()
                    .asString("");
            throw json.isPojo() ? e : e.orAdvise(Advice.convert(state + "." + table.name, json));
        }
    }

    private String keyOf(Binding.OfTable table, JsonNode json, Set<String> used, String path) {
        Object key;
        try {
            key = read(table.keysAsJson, json, fit.ofState(), "the key of " + path);
            Object _ = written(table.keysAsJson, key, BindingScope.Use.ROW, "the key of " + path);
        } catch (UnstorableException e) {
            throw e.orAdvise(keyAdvice(table));
        }
        String stored = table.keys.encode(key);
        if (stored.length() > TableKey.MAX_CHARS || !used.add(stored)) {
            throw new UnstorableException(path + ": its new key " + key + " is too long, or another row has it."
                    + " Change the function, or first change the row with a command");
        }
        return stored;
    }

    private Plan planOf(String kind, byte[] json) {
        String name = Binding.OfChoice.nameIn(json);
        return messages.computeIfAbsent(kind + " " + name, key -> plan(layouts.getOrDefault(key, Layout.NONE), name));
    }

    /** Returns the new JSON of an event or a scheduled command, or null if it is dropped. */
    private byte @Nullable [] ofMessage(String kind, byte[] stored) {
        boolean isEvent = kind.equals(Layout.EVENT);
        Binding.OfChoice classes = isEvent ? release.classes.events() : release.classes.commands();
        Plan plan = planOf(kind, stored);
        if (plan.name == null) {
            return null;
        } else if (!classes.has(plan.name)) {
            throw new UnstorableException(Advice.lacking(plan.name, null));
        }
        JsonNode json = plan.apply(BindingScope.parse(stored, 0));
        Object value = read(classes, json, isEvent ? fit.ofEvent(json) : fit.ofCommand(json), "the " + kind + " ");
        return written(
                classes, value, isEvent ? BindingScope.Use.RESULT : BindingScope.Use.COMMAND, "the " + kind + " ");
    }

    private Iterator<TableSet.Change> ofEvents(RowMap events) {
        return changesOf(events, (id, event) -> {
            byte[] bytes = ofMessage(Layout.EVENT, event);
            return Arrays.equals(bytes, event) ? null : new TableSet.Change(StagedChanges.EVENTS, id, bytes);
        });
    }

    private TableSet.@Nullable Change ofTimer(String name, byte[] row) {
        byte[] json = ofMessage(Layout.COMMAND, TimerRows.jsonOf(row));
        byte[] bytes = json == null ? null : TimerRows.withJson(row, json);
        return Arrays.equals(bytes, row) ? null : new TableSet.Change(TimerRows.BY_NAME, name, bytes);
    }
}
