package io.jangada.objects.schema;

import io.jangada.objects.json.Defaults;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The result of comparing a release with a stored schema. Immutable.
 *
 * <ul>
 *   <li>A release must declare all migrations that the data has. Its other migrations are pending.
 *   <li>After those, it may only add to the stored layouts.
 *   <li>It may lack something only if it has run on this data before the addition, and adds nothing.
 * </ul>
 */
public final class Fit {
    /** The schema that the data must have while this release leads. */
    final Schema next;

    final Schema stored;
    final boolean hasSchema;

    /** The names of the migrations that must run before this release serves. */
    final List<String> pending;

    final Set<String> problems = new LinkedHashSet<>();
    final Map<String, Defaults> defaults = new HashMap<>();

    /** True if a later release has added to the classes of the state. */
    boolean isRollback;

    private final boolean isStored;
    private final Map<String, Schema.Run> declared;

    /** @param hasSchema false if the data has none, and the stored one is derived from the release */
    Fit(Schema stored, boolean hasSchema, Release release) {
        Schema own = release.schema;
        this.stored = stored;
        this.hasSchema = hasSchema;
        this.declared = own.migrations();
        this.pending = own.migrations().keySet().stream()
                .filter(name -> !stored.migrations().containsKey(name))
                .toList();
        this.next = new Schema(new TreeMap<>(), new LinkedHashMap<>(stored.migrations()), new TreeSet<>(own.known()));
        stored.migrations().forEach((name, run) -> requireDeclared(name, run, declared.get(name)));
        if (problems.isEmpty()) {
            if (pending.isEmpty()) {
                next.layouts().putAll(stored.layouts());
                next.known().addAll(stored.known());
            }
            Map<String, Layout> migrated = migrated(release);
            own.layouts().forEach((key, layout) -> compare(migrated.get(key), layout, release));
        }
        this.isStored = hasSchema && next.equals(stored);
    }

    private void requireDeclared(String name, Schema.Run run, Schema.@Nullable Run own) {
        if (own == null && problems.isEmpty()) {
            String back = ". To go back, start a new group from the backup that was taken before it: " + run.backup();
            problems.add("the data has the migration \"" + name + "\", which this release lacks. Run a release that"
                    + " declares it" + (run.backup().isEmpty() ? "" : back));
        } else if (own != null && !run.steps().containsAll(own.steps())) {
            problems.add("the migration \"" + name + "\" has already run, with the steps " + run.steps()
                    + ". Move its other steps to a new migration");
        }
    }

    private Map<String, Layout> migrated(Release release) {
        List<Layout> layouts = new ArrayList<>(stored.layouts().values());
        List<Step> steps = release.stepsOf(pending);
        for (Step step : steps) {
            layouts.forEach(layout -> step.findAmbiguity(layout, steps, problems));
            layouts.stream()
                    .filter(layout -> hasSchema)
                    .flatMap(step::problemsWith)
                    .forEach(problem -> problems.add("a step cannot change " + step.subject() + ": " + problem));
            layouts.replaceAll(step::after);
        }
        return hasSchema ? Schema.byKey(layouts) : stored.layouts();
    }

    private void compare(@Nullable Layout before, Layout own, Release release) {
        Layout toRead = own;
        if (before != null) {
            Comparison comparison = new Comparison(before, own, !pending.isEmpty());
            boolean hasRun = pending.isEmpty() && stored.known().contains(Schema.checksumOf(own));
            problems.addAll(comparison.conflicts);
            isRollback |= hasRun && own.key().equals(Layout.STATE) && !comparison.lacking.isEmpty();
            if (!hasRun || comparison.adds) {
                problems.addAll(comparison.lacking);
                next.layouts().put(own.key(), pending.isEmpty() ? comparison.toStore : own.withoutDefaults());
            }
            if (!pending.isEmpty()) {
                problems.addAll(comparison.renamed);
            }
            toRead = comparison.toRead;
        } else if (!own.isCommand()) {
            next.layouts().put(own.key(), own.withoutDefaults());
        }
        defaults.put(own.key(), release.defaultsIn(toRead));
    }

    /** Returns the schema after the pending migrations. */
    Schema after(String backup) {
        Map<String, Schema.Run> done = new LinkedHashMap<>(next.migrations());
        declared.forEach((name, run) -> done.putIfAbsent(name, new Schema.Run(run.steps(), backup)));
        return new Schema(next.layouts(), done, next.known());
    }

    /** Returns whether this release can read and change the data. */
    public boolean serves() {
        return problems.isEmpty() && pending.isEmpty();
    }

    /** Returns whether this release serves, and the data has its additions. */
    public boolean isStored() {
        return isStored && serves();
    }

    /** Returns the defaults of the state and its rows. */
    public Defaults ofState() {
        return defaults.getOrDefault(Layout.STATE, Defaults.NONE);
    }

    /** Returns the defaults for the JSON of an event. */
    public Defaults ofEvent(JsonNode event) {
        return defaults.getOrDefault(Layout.EVENT + " " + event.path(0).asString(""), Defaults.NONE);
    }

    /** Returns the defaults for the JSON of a scheduled command. */
    public Defaults ofCommand(JsonNode command) {
        return defaults.getOrDefault(Layout.COMMAND + " " + command.path(0).asString(""), Defaults.NONE);
    }
}
