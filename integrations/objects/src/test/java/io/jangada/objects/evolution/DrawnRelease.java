package io.jangada.objects.evolution;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import io.jangada.objects.Command;
import io.jangada.objects.CommandContext;
import io.jangada.testkit.sim.SimRandom;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The classes of one release, with their source, and the conversion between their objects and values of the model.
 *
 * <p>Each class, field and enum value has an id that no rename changes. In the model, a number is a BigDecimal, an enum
 * value is its id, and an object is a map from the ids of its fields, with the id of its class under "".
 */
public final class DrawnRelease {
    static final List<String> SCALARS = List.of("int", "long", "double", "String", "BigDecimal");

    /** A command whose code is in the model. The random generator of its member leads there. */
    public interface Scripted extends Command<Object, String> {
        @Override
        default String applyTo(Object state, CommandContext context) {
            return ((ValueModel.Script) context.random()).run(this, state, context);
        }
    }

    enum Kind {
        CLASS,
        RECORD,
        ENUM,
        SEALED,
        SUBTYPE,
        EVENT,
        COMMAND
    }

    /** A scalar, the id of a class, or a List, Map or Table of its parts. */
    record FieldType(String id, List<FieldType> parts) {
        static FieldType of(String id, String... parts) {
            return new FieldType(id, Stream.of(parts).map(FieldType::of).toList());
        }
    }

    record Shape(Kind kind, Map<String, FieldType> members) {}

    final int number;
    final Map<String, Shape> shapes = new LinkedHashMap<>();
    final Map<String, String> names = new HashMap<>();

    /** The fields with a changed initializer, and the release of that change. */
    final Map<String, Integer> initializers = new HashMap<>();

    /** The fields whose default needs a declaration. In a class, their initializer varies. */
    final Set<String> declared = new TreeSet<>();

    final List<ReleaseChain.Step> steps = new ArrayList<>();
    final Set<String> changes = new TreeSet<>();
    int migrations;

    private final Function<String, Class<?>> loader;
    private final Map<Object, Field> fields = new HashMap<>();
    private final Map<Object, String> ids = new HashMap<>();

    DrawnRelease(int number, Function<String, Class<?>> loader) {
        this.number = number;
        this.loader = loader;
    }

    DrawnRelease next() {
        DrawnRelease next = new DrawnRelease(number + 1, loader);
        shapes.forEach((id, shape) -> next.shapes.put(id, new Shape(shape.kind, new LinkedHashMap<>(shape.members))));
        next.names.putAll(names);
        next.initializers.putAll(initializers);
        next.declared.addAll(declared);
        next.migrations = migrations;
        return next;
    }

    String name(String id) {
        return names.getOrDefault(id, id);
    }

    Kind kind(String id) {
        return requireNonNull(shapes.get(id), id).kind;
    }

    Map<String, FieldType> members(Object id) {
        Shape shape = shapes.get(id);
        return shape == null ? Map.of() : shape.members;
    }

    FieldType type(String owner, String field) {
        return requireNonNull(members(owner).get(field), field);
    }

    List<String> all(Kind kind) {
        return shapes.keySet().stream().filter(id -> kind(id) == kind).toList();
    }

    /** Returns the value of the initializer of a field, or its declared default. */
    Object initial(String owner, String field) {
        SimRandom random = new SimRandom(field.hashCode() * 100L + initializers.getOrDefault(field, 0));
        return field.equals("token") ? BigDecimal.ZERO : draw(type(owner, field), field, random, 0);
    }

    /** @param reach 0 for an initializer, 1 for a value that all releases can read, and 2 for any value */
    Object draw(FieldType type, String field, SimRandom random, int reach) {
        if (type.id.equals("String")) {
            return "<" + field + ">" + (field.equals("text") && reach > 0 ? "x".repeat(3_000) : random.below(1_000));
        } else if (SCALARS.contains(type.id)) {
            boolean wide = reach == 2 && random.chance(0.1);
            boolean cents = type.id.equals("BigDecimal") || (type.id.equals("double") && wide);
            long number = random.pick(List.of(1L, 100L)) * random.below(30);
            return number(BigDecimal.valueOf(wide && type.id.equals("long") ? 1L << 31 : number, cents ? 2 : 0));
        } else if (type.id.equals("List")) {
            return Stream.generate(() -> draw(type.parts.get(0), field, random, reach))
                    .limit(random.below(3))
                    .toList();
        }
        Map<Object, Object> map = new LinkedHashMap<>();
        if (!type.parts.isEmpty()) {
            for (int left = random.below(3); left > 0; left--) {
                map.put(draw(type.parts.get(0), field, random, reach), draw(type.parts.get(1), field, random, reach));
            }
        } else if (kind(type.id) == Kind.ENUM || kind(type.id) == Kind.SEALED) {
            List<String> options =
                    kind(type.id) == Kind.ENUM ? List.copyOf(members(type.id).keySet()) : all(Kind.SUBTYPE);
            String option = options.get(random.below(reach == 2 ? options.size() : 2));
            return kind(type.id) == Kind.ENUM ? option : draw(FieldType.of(option), field, random, reach);
        } else {
            map.put("", type.id);
            members(type.id).forEach((id, member) -> map.put(id, draw(member, id, random, reach)));
        }
        return map;
    }

    static BigDecimal number(Object number) {
        return new BigDecimal(number.toString()).stripTrailingZeros();
    }

    static Map<Object, Object> asMap(Object value) {
        return (Map<Object, Object>) value;
    }

    static Object at(Object map, Object key) {
        return requireNonNull(asMap(map).get(key), key::toString);
    }

    String source() {
        return shapes.keySet().stream().map(this::source).collect(joining("\n", "class R" + number + " {\n", "}\n"));
    }

    private String source(String id) {
        Stream<String> members = members(id).keySet().stream();
        Function<String, String> declaration = field -> source(type(id, field), false) + " " + name(field);
        String record = "record " + name(id) + "(";
        return "public static "
                + switch (kind(id)) {
                    case ENUM ->
                        members.map(this::name).sorted().collect(joining(", ", "enum " + name(id) + " {", "}"));
                    case SEALED -> "sealed interface Figure {}";
                    case RECORD, EVENT -> members.map(declaration).collect(joining(", ", record, ") {}"));
                    case SUBTYPE -> members.map(declaration).collect(joining(", ", record, ") implements Figure {}"));
                    case COMMAND -> members.map(declaration).collect(joining(", ", record, ") implements Scripted {}"));
                    case CLASS ->
                        members.map(field -> declaration.apply(field) + " = "
                                        + (declared.contains(field)
                                                ? "UUID.randomUUID().toString()"
                                                : literal(type(id, field), initial(id, field))))
                                .collect(joining(";\n", "class " + name(id) + " {\n", ";" + setter(id) + "}"));
                };
    }

    private String setter(String id) {
        Set<String> all = members(id).keySet();
        return all.stream()
                        .map(field -> source(type(id, field), false) + " " + name(field))
                        .collect(joining(", ", name(id) + " with(", ") {"))
                + all.stream()
                        .map(field -> "this." + name(field) + " = " + name(field) + ";")
                        .collect(joining())
                + "return this; }";
    }

    String source(FieldType type, boolean boxed) {
        if (type.parts.isEmpty()) {
            return boxed && SCALARS.contains(type.id)
                    ? box(type, BigDecimal.ONE).getClass().getName()
                    : name(type.id);
        }
        return type.parts.stream().map(part -> source(part, true)).collect(joining(", ", type.id + "<", ">"));
    }

    private String literal(FieldType type, Object value) {
        if (value instanceof BigDecimal number) {
            String digits = number.toPlainString();
            return type.id.equals("BigDecimal") ? "new BigDecimal(\"" + digits + "\")" : "(" + type.id + ") " + digits;
        } else if (value instanceof String text) {
            return type.id.equals("String") ? '"' + text + '"' : name(type.id) + "." + name(text);
        } else if (value instanceof List<?> items) {
            return items.stream()
                    .map(item -> literal(type.parts.get(0), item))
                    .collect(joining(", ", "new ArrayList(List.of(", "))"));
        } else if (!type.parts.isEmpty()) {
            String empty = type.id.equals("Map") ? "Maps.put(new LinkedHashMap()" : "Maps.put(new Table()";
            return asMap(value).entrySet().stream()
                    .map(row -> ", " + literal(type.parts.get(0), row.getKey()) + ", "
                            + literal(type.parts.get(1), row.getValue()))
                    .collect(joining("", empty, ")"));
        }
        String id = (String) at(value, "");
        return members(id).keySet().stream()
                .map(field -> literal(type(id, field), at(value, field)))
                .collect(joining(", ", "new " + name(id) + (kind(id) == Kind.CLASS ? "().with(" : "("), ")"));
    }

    Class<?> javaClass(String id) {
        return loader.apply("R" + number + "$" + name(id));
    }

    private Field field(Object object, String id) {
        return fields.computeIfAbsent(Map.entry(object.getClass(), id), any -> {
            Field field = Stream.of(object.getClass().getDeclaredFields())
                    .filter(each -> each.getName().equals(name(id)))
                    .findAny()
                    .orElseThrow();
            field.setAccessible(true);
            return field;
        });
    }

    Object get(Object object, String id) {
        try {
            return field(object, id).get(object);
        } catch (IllegalAccessException e) {
            throw new LinkageError(id, e);
        }
    }

    void set(Object object, String id, Object value) {
        try {
            field(object, id).set(object, value);
        } catch (IllegalAccessException e) {
            throw new LinkageError(id, e);
        }
    }

    /** Returns a value of the model for an object of this release. */
    Object read(Object object) {
        Map<Object, Object> map = new LinkedHashMap<>();
        if (object == null || object instanceof String) {
            return String.valueOf(object);
        } else if (object instanceof Number) {
            return number(object);
        } else if (object instanceof Enum<?> value) {
            return ids.computeIfAbsent(value, any -> idOf(members("Color").keySet(), value.name()));
        } else if (object instanceof List<?> items) {
            return items.stream().map(this::read).toList();
        } else if (object instanceof Map<?, ?> rows) {
            rows.forEach((key, row) -> map.put(read(key), read(row)));
        } else {
            String id = ids.computeIfAbsent(
                    object.getClass(),
                    any -> idOf(shapes.keySet(), object.getClass().getSimpleName()));
            map.put("", id);
            members(id).keySet().forEach(field -> map.put(field, read(get(object, field))));
        }
        return map;
    }

    private String idOf(Set<String> candidates, String name) {
        return candidates.stream().filter(id -> name(id).equals(name)).findAny().orElseThrow();
    }

    static Object box(FieldType scalar, Object value) {
        return switch (scalar.id) {
            case "int" -> Integer.valueOf(((BigDecimal) value).intValueExact());
            case "long" -> Long.valueOf(((BigDecimal) value).longValueExact());
            case "double" -> Double.valueOf(value.toString());
            case "String" -> value.toString();
            default -> value;
        };
    }

    /** Returns an object of this release for a value of the model. */
    Object build(FieldType type, Object value) {
        if (SCALARS.contains(type.id)) {
            return box(type, value);
        } else if (value instanceof String id) {
            return Stream.of(javaClass(type.id).getEnumConstants())
                    .filter(each -> each.toString().equals(name(id)))
                    .findAny()
                    .orElseThrow();
        } else if (value instanceof List<?> items) {
            return new ArrayList<>(
                    items.stream().map(item -> build(type.parts.get(0), item)).toList());
        } else if (!type.parts.isEmpty()) {
            Map<Object, Object> map = new LinkedHashMap<>();
            asMap(value).forEach((key, row) -> map.put(build(type.parts.get(0), key), build(type.parts.get(1), row)));
            return map;
        }
        String id = (String) at(value, "");
        Function<String, Object> part = field -> build(type(id, field), at(value, field));
        if (kind(id) != Kind.CLASS) {
            return create(id, members(id).keySet().stream().map(part).toArray());
        }
        Object object = create(id);
        members(id).keySet().forEach(field -> set(object, field, part.apply(field)));
        return object;
    }

    Object create(String id, Object... arguments) {
        try {
            return javaClass(id).getConstructors()[0].newInstance(arguments);
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(id, e);
        }
    }
}
