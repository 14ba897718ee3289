package io.jangada.objects.json;

import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The stored form of one declared type. Only declared types decide which classes are created. Thread-safe. */
public abstract class ValueShape {
    /** The name in the schema, with the type arguments. */
    final String name;

    final Class<?> type;

    ValueShape(String name, Class<?> type) {
        this.name = name;
        this.type = type;
    }

    abstract void write(Object value, JsonOut out) throws IOException;

    /** Reads the value that starts with the current token. */
    abstract Object read(JsonIn in) throws IOException;

    /** Returns whether values have a number, with which a later field can refer to them. */
    boolean isNumbered() {
        return false;
    }

    /** Returns the value of a field that the bytes lack. */
    @Nullable
    Object empty() {
        return null;
    }

    /** Returns whether {@link #empty} can replace this value. */
    boolean isEmpty(@Nullable Object value) {
        return Objects.equals(value, empty());
    }

    /** Adds the lines of this type to a schema. */
    void describe(SchemaWalk schema) {}

    /** Returns the start of the paths in errors. */
    String rootPath() {
        return name;
    }
}
