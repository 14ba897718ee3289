package io.jangada.objects.json;

import java.util.ArrayList;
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
    final SortedSet<String> lines = new TreeSet<>();
    final List<ObjectShape> stateClasses = new ArrayList<>();
    private final Set<ValueShape> visited = new HashSet<>();
    private final Map<String, Class<?>> owners = new HashMap<>();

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

    /** Refuses the fields that the objects of an earlier schema cannot get. */
    public void requireAddableTo(Set<String> earlier) {
        stateClasses.forEach(each -> each.requireAddableTo(earlier));
    }

    void visit(ValueShape shape, String step) {
        try {
            if (visited.add(shape)) {
                shape.describe(this);
            }
        } catch (UnstorableException e) {
            throw e.in(step);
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
