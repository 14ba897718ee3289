package io.jangada.objects.json;

import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Currency;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Collects a schema: one line for each class, field, enum value and subtype that can occur in the bytes. */
public final class SchemaWalk {
    /** The types whose values depend on the data of the JDK, with what an update of the JDK changes. */
    private static final Map<Class<?>, String> JDK_DATA = Map.of(
            ZonedDateTime.class, "ZonedDateTime: a JDK can lack the zone, or have other rules for it",
            ZoneId.class, "ZoneId: a JDK can lack the zone, or have other rules for it",
            Currency.class, "Currency: a JDK can lack the currency, or have other digits for it",
            Character.UnicodeScript.class, "UnicodeScript: a JDK can lack the script");

    final SortedSet<String> lines = new TreeSet<>();
    final List<ObjectShape> stateClasses = new ArrayList<>();
    private final Set<ValueShape> visited = new HashSet<>();
    private final Map<String, Class<?>> owners = new HashMap<>();
    private final SortedSet<String> jdkDataFields = new TreeSet<>();
    private String path = "";

    /** True while the types of the state are visited, which have stricter rules. */
    boolean inState = true;

    private SchemaWalk() {}

    /** Returns the schema of a state and its messages. */
    public static SchemaWalk of(ValueShape state, ValueShape... messages) {
        SchemaWalk schema = new SchemaWalk();
        schema.lines.add("state " + state.name);
        schema.visit(state, state.name);
        schema.inState = false;
        Stream.of(messages).forEach(message -> schema.visit(message, ""));
        return schema;
    }

    /** Returns the sorted lines. */
    public Set<String> lines() {
        return new LinkedHashSet<>(lines);
    }

    /** Returns the paths of the fields that depend on the data of the JDK, each with its type and risk. */
    public List<String> jdkDataFields() {
        return List.copyOf(jdkDataFields);
    }

    /** Refuses the fields that the objects of an earlier schema cannot get. */
    public void requireAddableTo(Set<String> earlier) {
        stateClasses.forEach(each -> each.requireAddableTo(earlier));
    }

    void visit(ValueShape shape, String step) {
        String outer = path;
        path += step;
        if (JDK_DATA.containsKey(shape.type) && shape != ScalarShape.of(ZoneOffset.class)) {
            jdkDataFields.add(path + " (" + JDK_DATA.get(shape.type) + ")");
        }
        try {
            if (visited.add(shape)) {
                shape.describe(this);
            }
        } catch (UnstorableException e) {
            throw e.in(step);
        } finally {
            path = outer;
        }
    }

    void claimName(ValueShape shape) {
        Class<?> other = owners.put(shape.name, shape.type);
        if (other != null && other != shape.type) {
            throw sameName(other, shape.type);
        }
    }

    static UnstorableException sameName(Object one, Object other) {
        return new UnstorableException(one + " and " + other + " have the same name. Give one of them a @StoredName");
    }
}
