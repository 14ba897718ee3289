package io.jangada.objects.evolution;

import static io.jangada.objects.evolution.DrawnRelease.asMap;
import static io.jangada.objects.evolution.DrawnRelease.at;

import io.jangada.objects.CommandContext;
import io.jangada.objects.evolution.DrawnRelease.FieldType;
import io.jangada.objects.evolution.DrawnRelease.Kind;
import io.jangada.testkit.sim.SimRandom;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * The values that the application must see. Each run of a command changes the state and the model alike, and stores a
 * new token in the state. So the token in any copy of the state names the version of the model that it must equal.
 */
final class ValueModel {
    /** A command that makes random changes. */
    record Edit(boolean addsRows) implements DrawnRelease.Scripted {}

    /** A state or a message in the classes of a release. Its objects lack the fields that their writer lacked. */
    private record Stored(DrawnRelease release, Object value) {}

    /** @param timer the token of the scheduled command that has run, or 0 */
    private record Version(int parent, Stored state, int timer, boolean losesValue) {}

    final Set<String> seen = new TreeSet<>();
    final List<String> violations = new ArrayList<>();

    /** The releases that have added to the data or migrated it, in their order. The last one may still be doing so. */
    final List<DrawnRelease> path = new ArrayList<>();

    /** True if commands write enum values, subtypes and numbers that an earlier release cannot read. */
    final boolean usesNewValues;

    private final List<DrawnRelease> releases;
    private final SimRandom random;
    private final List<Version> versions = new ArrayList<>();
    private final Map<Integer, Stored> events = new HashMap<>();
    private final Map<Integer, Stored> timers = new HashMap<>();
    private final Set<Integer> delivered = new HashSet<>();

    ValueModel(List<DrawnRelease> releases, DrawnRelease first, SimRandom random) {
        this.releases = releases;
        this.random = random;
        usesNewValues = random.chance(0.3);
        path.add(first);
        versions.add(new Version(0, new Stored(first, Map.of("", "State")), 0, false));
    }

    DrawnRelease latest() {
        return path.get(path.size() - 1);
    }

    void require(boolean condition, String violation) {
        if (!condition) {
            violations.add(violation);
        }
    }

    /** Returns a deep copy. The action changes each object, before its parts are copied. */
    private static Object copy(Object value, Consumer<Map<Object, Object>> action) {
        if (value instanceof List<?> items) {
            return items.stream().map(item -> copy(item, action)).toList();
        } else if (!(value instanceof Map)) {
            return value;
        }
        Map<Object, Object> result = new LinkedHashMap<>();
        if (asMap(value).containsKey("")) {
            result.putAll(asMap(value));
            action.accept(result);
            result.replaceAll((field, part) -> copy(part, action));
        } else {
            asMap(value).forEach((key, row) -> result.put(copy(key, action), copy(row, action)));
        }
        return result;
    }

    /** The default of a field is that of the first release with it that has run. */
    private Object defaultOf(String owner, String field) {
        return path.stream()
                .filter(release -> release.members(owner).containsKey(field))
                .findFirst()
                .orElseThrow()
                .initial(owner, field);
    }

    /** Returns a copy that has exactly the fields of a release. */
    private Object shaped(Object value, DrawnRelease release) {
        return copy(value, object -> {
            String owner = (String) at(object, "");
            Set<String> fields = release.members(owner).keySet();
            object.keySet().removeIf(field -> !field.equals("") && !fields.contains(field));
            fields.forEach(field -> object.computeIfAbsent(field, any -> defaultOf(owner, field)));
        });
    }

    /** Returns a copy in the classes of the latest release that has the migrations of the reader. */
    private Stored upgraded(Stored stored, DrawnRelease reader) {
        require(stored.release.migrations <= reader.migrations, "release " + reader.number + " reads migrated data");
        DrawnRelease current = stored.release;
        Object value = stored.value;
        for (DrawnRelease next : path) {
            if (next.number > current.number && next.migrations <= reader.migrations) {
                value = shaped(value, current);
                for (ReleaseChain.Step step : stepsBetween(current, next)) {
                    value = copy(value, object -> {
                        if (step.owner().equals(object.get(""))) {
                            step.effect().accept(object);
                        }
                    });
                }
                current = next;
            }
        }
        return new Stored(current, shaped(value, current));
    }

    List<ReleaseChain.Step> stepsBetween(DrawnRelease from, DrawnRelease to) {
        return releases.stream()
                .filter(each -> each.number > from.number && each.number <= to.number)
                .flatMap(each -> each.steps.stream())
                .toList();
    }

    private Stored compare(String what, Object actual, Stored stored, DrawnRelease reader) {
        try {
            Stored expected = upgraded(stored, reader);
            String difference = difference(
                    actual, expected.release.equals(reader) ? expected.value : shaped(expected.value, reader));
            require(difference.isEmpty(), "release " + reader.number + " sees in " + what + difference);
            seen.add(what + (stored.release.migrations < reader.migrations ? " after a migration" : ""));
            return expected;
        } catch (RuntimeException e) {
            violations.add("release " + reader.number + " sees " + what + " that the model cannot have: " + e);
            throw e;
        }
    }

    private static String difference(Object actual, Object expected) {
        if (actual instanceof Map<?, ?> one
                && expected instanceof Map<?, ?> other
                && one.keySet().equals(other.keySet())) {
            return one.keySet().stream()
                    .filter(key -> !Objects.equals(one.get(key), other.get(key)))
                    .map(key -> " " + key + difference(at(one, key), at(other, key)))
                    .findFirst()
                    .orElse("");
        }
        return actual.equals(expected) ? "" : (": " + actual + " instead of " + expected).replaceAll("x{9,}", "x");
    }

    private static int tokenOf(Object value) {
        return ((BigDecimal) at(value, "token")).intValueExact();
    }

    /** Checks a copy of the state, and returns its token. */
    int sawState(DrawnRelease reader, Object state) {
        Object actual = reader.read(state);
        checkState(reader, actual);
        return tokenOf(actual);
    }

    private Stored checkState(DrawnRelease reader, Object actual) {
        Version version = versions.get(tokenOf(actual));
        require(!version.losesValue, "an earlier release has replaced an object with a value that it does not know");
        return compare("the state", actual, version.state, reader);
    }

    void sawEvent(DrawnRelease reader, Object event) {
        Object actual = reader.read(event);
        compare("an event", actual, (Stored) at(events, tokenOf(actual)), reader);
        delivered.add(tokenOf(actual));
    }

    /** Ends the wait for an event that the operator tries to drop. */
    void mayLose(int token) {
        delivered.add(token);
    }

    /** Returns the tokens that lead to a version. */
    List<Integer> history(int token) {
        List<Integer> tokens = new ArrayList<>();
        for (int each = token; each > 0; each = versions.get(each).parent) {
            tokens.add(each);
        }
        return tokens;
    }

    private boolean hasRun(int timer, List<Integer> history) {
        return history.stream().anyMatch(each -> versions.get(each).timer == timer);
    }

    /** Returns whether all events and scheduled commands up to a version have arrived, except the dropped ones. */
    boolean isComplete(int token) {
        List<Integer> history = history(token);
        return history.stream()
                .allMatch(each -> (!exists(events, each) || delivered.contains(each))
                        && (!exists(timers, each) || hasRun(each, history)));
    }

    private boolean exists(Map<Integer, Stored> messages, int token) {
        Stored message = messages.get(token);
        return message != null && latest().shapes.containsKey(at(message.value, ""));
    }

    /** The code of the commands of one release. */
    final class Script extends Random {
        private static final long serialVersionUID = 1L;

        private final transient DrawnRelease release;
        private boolean losesValue;

        Script(DrawnRelease release) {
            this.release = release;
        }

        /** Returns the token, and then a mark for each field, as a result with values of the state would have. */
        String run(Object command, Object state, CommandContext context) {
            Object actual = release.read(state);
            Stored next = checkState(release, actual);
            int token = versions.size();
            int timer = 0;
            if (!(command instanceof Edit)) {
                Object due = release.read(command);
                timer = tokenOf(due);
                compare("a scheduled command", due, (Stored) at(timers, timer), release);
                require(!hasRun(timer, history(tokenOf(actual))), "a scheduled command runs twice");
            }
            if (command.equals(new Edit(true))) {
                release.members("State").keySet().stream()
                        .filter(field -> release.type("State", field).id().equals("Table"))
                        .forEach(field -> edit(state, next.value, field, 0));
            } else {
                edit(state, next.value, anyField("State"), random.below(4));
            }
            release.set(state, "token", (long) token);
            asMap(next.value).put("token", DrawnRelease.number(token));
            versions.add(new Version(tokenOf(actual), next, timer, losesValue));
            if (random.chance(0.3)) {
                context.emit(message(Kind.EVENT, token, events));
            }
            // A command has stored defaults only after its first use, and the model expects those of each release.
            boolean isUnused = path.size() > 1
                    && timers.values().stream().noneMatch(each -> release.shapes.containsKey(at(each.value, "")));
            if (timer == 0 && (isUnused || random.chance(0.3))) {
                Object due = message(Kind.COMMAND, token, timers);
                context.schedule(
                        "t" + token, context.now().plusMillis(random.below(8_000)), (DrawnRelease.Scripted) due);
            }
            // The first rows can become data without a schema, where dropping an unused field needs no migration.
            return command.equals(new Edit(true))
                    ? token + " "
                    : release.shapes.values().stream()
                            .flatMap(shape -> shape.members().keySet().stream())
                            .collect(Collectors.joining("><", token + " <", ">"));
        }

        private String anyField(String owner) {
            return random.pick(release.members(owner).keySet().stream()
                    .filter(field -> field.startsWith("f"))
                    .toList());
        }

        private Object draw(FieldType type, String field) {
            return release.draw(type, field, random, usesNewValues ? 2 : 1);
        }

        private Object message(Kind kind, int token, Map<Integer, Stored> all) {
            FieldType type = FieldType.of(release.all(kind).get(0));
            Object value = draw(type, "");
            asMap(value).put("token", DrawnRelease.number(token));
            all.put(token, new Stored(release, value));
            return release.build(type, value);
        }

        /** @param way for a table: 0 puts a row, 1 removes one, and the others change one */
        private void edit(Object object, Object model, String field, int way) {
            FieldType type = release.type((String) at(model, ""), field);
            if (!type.id().equals("Table")) {
                Object value = draw(type, field);
                release.set(object, field, release.build(type, value));
                put(model, field, value);
                return;
            }
            Map<Object, Object> table = asMap(release.get(object, field));
            Map<Object, Object> rows = asMap(at(model, field));
            FieldType rowType = type.parts().get(1);
            boolean isNew = way == 0 || rows.isEmpty();
            Object key = isNew ? draw(type.parts().get(0), field) : random.pick(List.copyOf(rows.keySet()));
            Object realKey = release.build(type.parts().get(0), key);
            if (!isNew && way == 1) {
                table.remove(realKey);
                rows.remove(key);
            } else if (!isNew && rowType.id().equals("Item")) {
                edit(at(table, realKey), at(rows, key), anyField("Item"), 0);
            } else {
                Object row = draw(rowType, field);
                table.put(realKey, release.build(rowType, row));
                put(rows, key, row);
            }
        }

        private void put(Object map, Object key, Object value) {
            if (asMap(map).put(key, value) instanceof Map<?, ?> old
                    && old.get("") instanceof String owner
                    && owner.equals(at(value, ""))) {
                old.forEach((field, part) -> losesValue |= !asMap(value).containsKey(field)
                        && (part instanceof String || part instanceof Number)
                        && !part.equals(defaultOf(owner, (String) field)));
            }
        }
    }
}
