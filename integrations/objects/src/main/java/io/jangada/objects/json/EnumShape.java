package io.jangada.objects.json;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** An enum, stored by the names of its values. */
final class EnumShape extends ValueShape {
    private record Constant(String name, String line, Object value) {}

    private final Map<Object, Constant> byValue = new HashMap<>();
    private final Map<String, Constant> byName = new HashMap<>();

    EnumShape(String name, Class<?> type, Shapes shapes) {
        super(name, type);
        Map<String, String> names =
                Stream.of(type.getDeclaredFields()).collect(Collectors.toMap(Field::getName, shapes::nameOf));
        for (Object value : type.getEnumConstants()) {
            String stored = requireNonNull(names.get(((Enum<?>) value).name()));
            Constant constant = new Constant(stored, name + "." + stored, value);
            byValue.put(value, constant);
            Constant other = byName.put(stored, constant);
            if (other != null) {
                throw SchemaWalk.sameName(other.value, value);
            }
        }
    }

    @Override
    void write(Object value, JsonOut out) throws IOException {
        Constant constant = requireNonNull(byValue.get(value));
        if (!out.schema.test(constant.line)) {
            throw UnstorableException.unknown(constant.line);
        }
        out.writeString(constant.name);
    }

    @Override
    Object read(JsonIn in) throws IOException {
        Constant constant = byName.get(in.json.getText());
        if (constant == null || !in.schema.test(constant.line)) {
            throw UnstorableException.unknown(name + "." + in.json.getText());
        }
        return constant.value;
    }

    @Override
    void describe(SchemaWalk schema) {
        schema.claimName(this);
        for (Field field : type.getDeclaredFields()) {
            if (schema.inState && (field.getModifiers() & (Modifier.STATIC | Modifier.FINAL)) == 0) {
                throw new UnstorableException("the fields of an enum are not stored. Make it final")
                        .in("." + field.getName());
            }
        }
        byName.values().forEach(constant -> schema.lines.add(constant.line));
    }
}
