package io.jangada.objects.json;

import java.io.IOException;
import java.lang.reflect.Array;
import java.util.List;

/** An array. Bytes are stored in Base64. */
final class ArrayShape extends ValueShape {
    private final ValueShape element;

    ArrayShape(String name, Class<?> type, ValueShape element) {
        super(name, type);
        this.element = element;
    }

    @Override
    void write(Object value, JsonOut out) throws IOException {
        int length = Array.getLength(value);
        out.identities += length > 0 ? 1 : 0;
        out.separations += length > 0 ? 0 : 1;
        if (value instanceof byte[] bytes) {
            out.json.writeBinary(bytes);
            for (int i = 0; out.mode == JsonOut.Mode.STATE && i < length; i++) {
                out.addToHash(bytes[i]);
            }
            return;
        }
        out.json.writeStartArray();
        for (int i = 0; i < length; i++) {
            try {
                out.write(element, Array.get(value, i));
            } catch (UnstorableException e) {
                throw e.in("[" + i + "]");
            }
        }
        out.json.writeEndArray();
    }

    @Override
    Object read(JsonIn in) throws IOException {
        if (type == byte[].class) {
            return in.json.getBinaryValue();
        }
        in.require(in.json.isExpectedStartArrayToken());
        List<?> items = in.readItems(List.of(element));
        Object array = Array.newInstance(type.getComponentType(), items.size());
        for (int i = 0; i < items.size(); i++) {
            Array.set(array, i, items.get(i));
        }
        return array;
    }

    @Override
    boolean isNumbered() {
        return true;
    }

    @Override
    void describe(SchemaWalk schema) {
        schema.visit(element, "[]");
    }
}
