package io.jangada.objects.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.jangada.objects.json.BindingScope;
import io.jangada.objects.outcome.TableSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.UnaryOperator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The layouts and the migrations of the data or of one release. Immutable.
 *
 * @param layouts by their {@linkplain Layout#key keys}. The data has a command only after it was scheduled
 * @param migrations by their names, in their order
 * @param known checksums of the layouts, the lists of classes and the indexes with which releases have run since the
 *     last migration. They distinguish a rollback from a removal
 */
record Schema(Map<String, Layout> layouts, Map<String, Run> migrations, Set<String> known) {
    /**
     * @param steps the kind and the subject of each step
     * @param backup the place of the backup that was taken before it, or an empty string
     */
    record Run(List<String> steps, String backup) {}

    /** Returns the schema of a release with these classes. */
    static Schema of(Collection<Layout> all, Map<String, Run> migrations) {
        Schema schema = new Schema(byKey(all), migrations, new TreeSet<>());
        all.forEach(layout -> schema.known.add(checksumOf(layout)));
        schema.known.add(schema.checksumOfKeys());
        return schema;
    }

    static Map<String, Layout> byKey(Collection<Layout> all) {
        Map<String, Layout> layouts = new TreeMap<>();
        all.forEach(layout -> layouts.put(layout.key(), layout));
        return layouts;
    }

    static String checksumOf(Layout layout) {
        return checksumOf(layout.withoutDefaults().json().toString().getBytes(UTF_8));
    }

    String checksumOfKeys() {
        return checksumOf(layouts.keySet().toString().getBytes(UTF_8));
    }

    static String checksumOf(byte[] bytes) {
        return Long.toHexString(UUID.nameUUIDFromBytes(bytes).getLeastSignificantBits());
    }

    /** Returns the stored schema, or no bytes if the data has none. */
    static byte[] rowIn(TableSet data) {
        return data.table(TableSet.SCHEMA).rows().getOrDefault("", new byte[0]);
    }

    static Schema read(byte[] bytes) {
        JsonNode json = BindingScope.parse(bytes, 0);
        List<Layout> layouts = new ArrayList<>();
        json.path("layouts").forEach(layout -> layouts.add(new Layout((ObjectNode) layout)));
        Schema schema = new Schema(byKey(layouts), new LinkedHashMap<>(), new TreeSet<>());
        for (String name : Layout.namesIn(json.path("migrations"))) {
            JsonNode run = json.path("migrations").get(name);
            List<String> steps = new ArrayList<>();
            run.path("steps").forEach(step -> steps.add(step.asString("")));
            schema.migrations.put(name, new Run(steps, run.path("backup").asString("")));
        }
        json.path("known").forEach(checksum -> schema.known.add(checksum.asString("")));
        return schema;
    }

    ObjectNode json() {
        ObjectNode json = BindingScope.TREES.createObjectNode();
        ObjectNode runs = json.putObject("migrations");
        migrations.forEach((name, run) ->
                run.steps.forEach(runs.putObject(name).put("backup", run.backup).putArray("steps")::add));
        json.putArray("layouts")
                .addAll(layouts.values().stream().map(Layout::json).toList());
        known.forEach(json.putArray("known")::add);
        return json;
    }

    TableSet.Change asChange() {
        return new TableSet.Change(TableSet.SCHEMA, "", SchemaOffer.bytesOf(json()));
    }

    /** Returns the schema for data that this release has written, or has read completely. */
    Schema forData(Set<String> scheduled, UnaryOperator<Layout> form) {
        return new Schema(
                byKey(layouts.values().stream()
                        .filter(layout -> !layout.isCommand() || scheduled.contains(layout.key()))
                        .map(form)
                        .toList()),
                migrations,
                known);
    }

    Schema with(Layout layout) {
        Map<String, Layout> all = new TreeMap<>(layouts);
        all.put(layout.key(), layout);
        return new Schema(all, migrations, known);
    }
}
