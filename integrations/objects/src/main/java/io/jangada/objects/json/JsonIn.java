package io.jangada.objects.json;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads one value from JSON. The bytes can come from any client. */
public final class JsonIn {
    final JsonParser json;
    final JsonOut.Mode mode;
    final Predicate<String> schema;
    final Iterator<ValueShape> runtimeShapes;
    private final List<Object> numbered = new ArrayList<>();
    private int depth;

    private JsonIn(JsonParser json, JsonOut.Mode mode, Predicate<String> schema, List<ValueShape> runtimeShapes) {
        this.json = json;
        this.mode = mode;
        this.schema = schema;
        this.runtimeShapes = runtimeShapes.iterator();
    }

    /** Returns the value in the bytes from this offset. */
    public static @Nullable Object read(
            ValueShape shape, byte[] bytes, int offset, JsonOut.Mode mode, Predicate<String> schema) {
        return read(shape, bytes, offset, mode, schema, List.of());
    }

    static @Nullable Object read(
            ValueShape shape,
            byte[] bytes,
            int offset,
            JsonOut.Mode mode,
            Predicate<String> schema,
            List<ValueShape> runtimeShapes) {
        try (JsonParser json = JsonOut.JSON.createParser(bytes, offset, bytes.length - offset)) {
            JsonIn in = new JsonIn(json, mode, schema, runtimeShapes);
            in.require(
                    json.nextToken() != null && (mode == JsonOut.Mode.RESULT || !json.hasToken(JsonToken.VALUE_NULL)));
            Object value = in.read(shape);
            in.require(json.nextToken() == null);
            return value;
        } catch (UnstorableException e) {
            throw e.in(shape.rootPath());
        } catch (IOException e) {
            throw invalid(e);
        }
    }

    /** Reads the value that starts with the current token. */
    @Nullable
    Object read(ValueShape shape) {
        try {
            if (++depth > JsonOut.MAX_DEPTH) {
                throw JsonOut.tooDeep();
            } else if (json.hasToken(JsonToken.VALUE_NULL)) {
                require(!shape.type.isPrimitive());
                return null;
            } else if (mode != JsonOut.Mode.STATE || !shape.isNumbered()) {
                return shape.read(this);
            } else if (json.hasToken(JsonToken.VALUE_NUMBER_INT)) {
                return shape.type.cast(numbered.get(json.getIntValue()));
            }
            Object value = shape.read(this);
            numbered.add(value);
            return value;
        } catch (UnstorableException e) {
            throw e;
        } catch (IOException | RuntimeException e) {
            throw invalid(e);
        } finally {
            depth--;
        }
    }

    /** Reads the start of an array, and returns its first element. */
    String readTag() throws IOException {
        require(json.isExpectedStartArrayToken() && json.nextToken() == JsonToken.VALUE_STRING);
        return json.getText();
    }

    /** Reads the rest of an array, with these shapes in turn. */
    List<?> readItems(List<ValueShape> shapes) throws IOException {
        List<@Nullable Object> items = new ArrayList<>();
        while (json.nextToken() != JsonToken.END_ARRAY) {
            try {
                items.add(read(shapes.get(items.size() % shapes.size())));
            } catch (UnstorableException e) {
                throw e.in("[" + items.size() / shapes.size() + "]");
            }
        }
        return items;
    }

    /** Makes later references lead to the copy that the constructor of a record has made. */
    void replace(@Nullable Object read, Object copy) {
        for (int i = numbered.size() - 1; i >= 0; i--) {
            if (numbered.get(i) == read) {
                numbered.set(i, copy);
                return;
            }
        }
    }

    void require(boolean fits) {
        if (!fits) {
            throw new UnstorableException("the bytes do not fit its type. Use the same classes in all programs");
        }
    }

    private static UnstorableException invalid(Exception cause) {
        return new UnstorableException("reading it throws " + cause + ". Use the same classes in all programs", cause);
    }
}
