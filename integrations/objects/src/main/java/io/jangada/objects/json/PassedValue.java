package io.jangada.objects.json;

import java.io.IOException;

/** A value that a copy in one process passes directly to its reader. The JSON has {@code true} in its place. */
final class PassedValue extends ValueShape {
    private final Object value;

    PassedValue(Object value) {
        super("value", value.getClass());
        this.value = value;
    }

    @Override
    void write(Object ignored, JsonOut out) throws IOException {
        out.json.writeBoolean(true);
    }

    @Override
    Object read(JsonIn in) {
        return value;
    }
}
