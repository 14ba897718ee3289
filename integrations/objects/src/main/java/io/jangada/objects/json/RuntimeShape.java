package io.jangada.objects.json;

import java.io.IOException;

/** A value of any storable class. It only serves copies in one process, because the bytes do not name the class. */
final class RuntimeShape extends ValueShape {
    private final Shapes shapes;

    RuntimeShape(Shapes shapes) {
        super("result", Object.class);
        this.shapes = shapes;
    }

    @Override
    void write(Object value, JsonOut out) throws IOException {
        ValueShape shape = shapes.ofInstance(value);
        out.runtimeShapes.add(shape);
        shape.write(value, out);
    }

    @Override
    Object read(JsonIn in) throws IOException {
        return in.runtimeShapes.next().read(in);
    }
}
