package io.jangada.objects.json;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** One of a fixed set of classes, stored as {@code ["Name", value]}: a sealed type, or the registered commands. */
public final class ChoiceShape extends ValueShape {
    private record Option(String name, String line, ValueShape shape) {}

    private final Map<Class<?>, Option> byClass = new HashMap<>();
    private final Map<String, Option> byName = new TreeMap<>();

    ChoiceShape(String name, Class<?> type) {
        super(name, type);
    }

    void add(String stored, ValueShape shape) {
        Option option = new Option(stored, name + " " + stored, shape);
        Option other = byName.put(stored, option);
        if (other != null && other.shape.type != shape.type) {
            throw SchemaWalk.sameName(other.shape.type, shape.type);
        }
        byClass.put(shape.type, option);
    }

    /** Returns the classes that have instances. */
    public Set<Class<?>> classes() {
        return byClass.keySet();
    }

    /** Returns the line of the schema for the class of this value. */
    public String lineOf(Object value) {
        return optionOf(value).line;
    }

    private Option optionOf(Object value) {
        Option option = byClass.get(Shapes.classOf(value));
        if (option == null) {
            throw new UnstorableException(
                    value.getClass().getName() + " is no registered " + name + ". Register it on the builder");
        }
        return option;
    }

    @Override
    void write(Object value, JsonOut out) throws IOException {
        Option option = optionOf(value);
        if (!out.schema.test(option.line)) {
            throw UnstorableException.unknown(option.line);
        }
        out.json.writeStartArray();
        out.writeString(option.name);
        try {
            out.write(option.shape, value);
        } catch (UnstorableException e) {
            throw e.in(step(option.name));
        }
        out.json.writeEndArray();
    }

    @Override
    Object read(JsonIn in) throws IOException {
        String stored = in.readTag();
        Option option = byName.get(stored);
        if (option == null || !in.schema.test(option.line)) {
            throw UnstorableException.unknown(name + " " + stored);
        }
        try {
            in.require(in.json.nextToken() != JsonToken.VALUE_NULL);
            Object value = in.read(option.shape);
            in.require(in.json.nextToken() == JsonToken.END_ARRAY);
            return requireNonNull(value);
        } catch (UnstorableException e) {
            throw e.in(step(stored));
        }
    }

    String step(String option) {
        return type == Object.class ? option : "(" + option + ")";
    }

    @Override
    String rootPath() {
        return type == Object.class ? "" : name;
    }

    @Override
    void describe(SchemaWalk schema) {
        schema.claimName(this);
        for (Option option : byName.values()) {
            schema.lines.add(option.line);
            schema.visit(option.shape, step(option.name));
        }
    }
}
