package io.jangada.objects.json;

import java.io.IOException;
import java.util.EnumMap;
import java.util.EnumSet;

/** A value of any storable class. It only serves copies in one process, because the bytes do not name the class. */
final class RuntimeShape extends ValueShape {
    private final Shapes shapes;

    RuntimeShape(Shapes shapes) {
        super("result", Object.class);
        this.shapes = shapes;
    }

    @Override
    void write(Object value, JsonOut out) throws IOException {
        out.writeWithRuntimeShape(shapeOf(value), value);
    }

    /** Passes a clone of an empty collection of enums, because no element or declared type names its enum. */
    private ValueShape shapeOf(Object value) {
        if (value instanceof EnumSet<?> set && set.isEmpty()) {
            return new PassedValue(set.clone());
        } else if (value instanceof EnumMap<?, ?> map && map.isEmpty()) {
            return new PassedValue(new EnumMap<>(map));
        }
        return shapes.ofInstance(value);
    }

    @Override
    Object read(JsonIn in) throws IOException {
        return in.runtimeShapes.next().read(in);
    }
}
