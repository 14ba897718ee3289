package io.jangada.objects.json;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.StringNode;

/** The stored form of one declared type. Only declared types decide which classes are created. Thread-safe. */
public abstract class Binding {
    final Class<?> type;

    Binding(Class<?> type) {
        this.type = type;
    }

    abstract void write(Object value, BindingScope out);

    abstract Object read(JsonNode json, BindingScope in);

    /** Returns this type as the schema has it, and adds its classes to the description. */
    abstract JsonNode describe(Description schema);

    /** Returns the value of a field that the JSON lacks. */
    @Nullable
    Object empty() {
        return null;
    }

    final void require(boolean fits) {
        if (!fits) {
            throw new UnstorableException("the stored value does not fit the type " + type.getSimpleName()
                    + ". Declare the type with which it was written");
        }
    }

    static UnstorableException unknown(String name) {
        return new UnstorableException("the release that reads it does not know "
                + name.substring(0, Math.min(name.length(), 200))
                + ". If it is new, upgrade all members. Otherwise register it with commands, queries or onEvent");
    }

    /** Returns the error for a stored enum value or subtype that the classes of a starting release lack. */
    static UnstorableException inUse(String name) {
        return UnstorableException.advising("the data has " + name + ", which this release lacks. Declare it again,"
                + " or add " + Advice.rename(name, "NEW_NAME") + ". To drop it, first convert the fields that hold it");
    }

    /** An immutable value of Java. A number is read as any type of number that holds it exactly. */
    static final class OfScalar extends Binding {
        private final Scalar shape;

        OfScalar(Scalar shape) {
            super(shape.type);
            this.shape = shape;
        }

        @Override
        void write(Object value, BindingScope out) {
            if (!shape.boxed.isInstance(value)) {
                throw new UnstorableException(
                        "it holds a " + value.getClass().getName() + ". Store a " + shape.type.getSimpleName());
            } else if (value instanceof Long || value instanceof Integer) {
                out.json().writeNumber(((Number) value).longValue());
            } else if (value instanceof Boolean flag) {
                out.json().writeBoolean(flag);
            } else if (value instanceof Double || value instanceof Float) {
                out.json().writeString(Double.toHexString(((Number) value).doubleValue()));
            } else {
                out.json().writeString(value.toString());
            }
        }

        @Override
        Object read(JsonNode json, BindingScope in) {
            if (shape.boxed == Long.class && (json.isInt() || json.isLong())) {
                return json.longValue();
            } else if (shape.boxed == Integer.class && json.isInt()) {
                return json.intValue();
            }
            String text = json.asString("");
            if (!Number.class.isAssignableFrom(shape.boxed)) {
                require(shape.boxed == Boolean.class ? json.isBoolean() : json.isString());
                require(shape.boxed != Character.class || text.length() == 1);
                return shape.parse(text);
            }
            boolean binary = isDouble(text);
            require(json.isValueNode() && !(binary && shape.boxed == BigDecimal.class));
            if (shape.boxed != Double.class && shape.boxed != Float.class) {
                return shape.parse(binary ? new BigDecimal(Double.parseDouble(text)).toPlainString() : text);
            }
            Number value = (Number) shape.parse(text);
            require(
                    binary
                            ? Double.compare(value.doubleValue(), Double.parseDouble(text)) == 0
                            : new BigDecimal(value.doubleValue()).compareTo(new BigDecimal(text)) == 0);
            return value;
        }

        static boolean isDouble(String text) {
            return text.contains("0x") || text.endsWith("NaN") || text.endsWith("Infinity");
        }

        @Override
        JsonNode describe(Description schema) {
            return StringNode.valueOf(type.getName());
        }

        @Override
        @Nullable
        Object empty() {
            return shape.empty();
        }
    }

    /** An enum, stored by the names of its values. */
    static final class OfEnum extends Binding {
        final Map<Object, String> names = new HashMap<>();
        private final Map<String, Object> values = new TreeMap<>();
        private final String label;

        OfEnum(Class<?> type, Bindings bindings) {
            super(type);
            this.label = bindings.nameOf(type);
            for (Object value : type.getEnumConstants()) {
                try {
                    String name = bindings.nameOf(type.getDeclaredField(((Enum<?>) value).name()));
                    Object other = values.put(name, value);
                    if (other != null) {
                        throw UnstorableException.sameName(other, value);
                    }
                    names.put(value, name);
                } catch (NoSuchFieldException e) {
                    throw new UnstorableException("its value " + value + " has no field. Do not obfuscate it", e);
                }
            }
        }

        @Override
        void write(Object value, BindingScope out) {
            out.json().writeString(requireNonNull(names.get(value)));
        }

        @Override
        Object read(JsonNode json, BindingScope in) {
            if (in.use == BindingScope.Use.MIGRATION && json.isString() && !values.containsKey(json.asString(""))) {
                throw inUse(label + "." + json.asString(""));
            }
            return valueOf(json.asString(""));
        }

        @Override
        JsonNode describe(Description schema) {
            return schema.add(type, label, "enum", members -> values.keySet().forEach(name -> members.put(name, "")));
        }

        Object valueOf(String name) {
            Object value = values.get(name);
            if (value == null) {
                throw unknown(type.getSimpleName() + "." + name);
            }
            return value;
        }
    }

    /** An array. Bytes are stored in Base64. */
    static final class OfArray extends Binding {
        private final Binding element;

        OfArray(Class<?> type, Binding element) {
            super(type);
            this.element = element;
        }

        @Override
        void write(Object value, BindingScope out) {
            if (Array.getLength(value) > 0) {
                out.claim(value);
            }
            if (value instanceof byte[] bytes) {
                out.json().writeBinary(bytes);
                return;
            }
            out.json().writeStartArray();
            for (int i = 0; i < Array.getLength(value); i++) {
                out.writePart(element, Array.get(value, i), "[]");
            }
            out.json().writeEndArray();
        }

        @Override
        Object read(JsonNode json, BindingScope in) {
            require(type == byte[].class ? json.isString() : json.isArray());
            if (type == byte[].class) {
                return json.binaryValue();
            }
            Object array = Array.newInstance(type.getComponentType(), json.size());
            for (int i = 0; i < json.size(); i++) {
                Array.set(array, i, in.readPart(element, json.get(i), "[]"));
            }
            return array;
        }

        @Override
        JsonNode describe(Description schema) {
            return schema.container("Array", List.of(element));
        }
    }

    /** One of a fixed set of classes, stored as {@code ["Name", value]}: a sealed type, or registered classes. */
    public static final class OfChoice extends Binding {
        private final Map<Class<?>, String> names = new HashMap<>();
        private final Map<String, Binding> options = new TreeMap<>();
        private final String kind;

        OfChoice(String kind, Class<?> type) {
            super(type);
            this.kind = kind;
        }

        void add(String name, Binding option) {
            Binding other = options.put(name, option);
            if (other != null && other.type != option.type) {
                throw UnstorableException.sameName(other.type, option.type);
            }
            names.put(option.type, name);
        }

        /** Returns whether one of the classes is stored under this name. */
        public boolean has(String name) {
            return options.containsKey(name);
        }

        /** Returns the name of the class in stored bytes, without reading the value. */
        public static String nameIn(byte[] json) {
            try (JsonParser in = BindingScope.JSON.createParser(ObjectReadContext.empty(), json)) {
                in.nextToken();
                return String.valueOf(in.nextStringValue());
            }
        }

        /** Returns the classes that have instances. */
        public Iterable<Class<?>> classes() {
            return names.keySet();
        }

        @Override
        void write(Object value, BindingScope out) {
            String name = names.get(Bindings.classOf(value));
            if (name == null) {
                throw new UnstorableException(
                        value.getClass().getName() + " is no registered " + kind + ". Register it on the builder");
            }
            out.json().writeStartArray();
            out.json().writeString(name);
            out.writePart(requireNonNull(options.get(name)), value, step(name));
            out.json().writeEndArray();
        }

        @Override
        Object read(JsonNode json, BindingScope in) {
            require(json.isArray() && json.size() == 2 && !json.get(1).isNull());
            String name = json.get(0).asString("");
            Binding option = options.get(name);
            if (option == null) {
                throw in.use == BindingScope.Use.MIGRATION ? inUse(name) : unknown("the " + kind + " " + name);
            }
            return requireNonNull(in.readPart(option, json.get(1), step(name)));
        }

        @Override
        JsonNode describe(Description schema) {
            return schema.add(
                    this,
                    "one of",
                    "choice",
                    all -> options.forEach((name, each) -> all.set(name, each.describe(schema))));
        }

        /** Returns a choice for each single class. */
        public List<Binding> alone() {
            List<Binding> all = new ArrayList<>();
            options.forEach((name, option) -> {
                OfChoice one = new OfChoice(kind, type);
                one.add(name, option);
                all.add(one);
            });
            return all;
        }

        private String step(String option) {
            return type == Object.class ? option : "(" + option + ")";
        }
    }

    /** A table of the state. Its rows are stored separately, so the field has only the signature of the keys. */
    public static final class OfTable extends Binding {
        public final String name;

        /** The name under which the data has the rows. */
        public final String storedName;

        public final Field field;
        public final TableKey keys;
        public final Binding rows;

        /** Reads a key from JSON, in a migration. */
        public final Binding keysAsJson;

        OfTable(String name, Field field, TableKey keys, Binding keysAsJson, Binding rows) {
            super(field.getType());
            this.name = name;
            this.storedName = "." + name;
            this.field = field;
            this.keys = keys;
            this.keysAsJson = keysAsJson;
            this.rows = rows;
        }

        /** Returns the table in a state. */
        public @Nullable Object in(Object state) {
            return FieldsBinding.get(field, state);
        }

        @Override
        void write(Object value, BindingScope out) {
            out.json().writeString(keys.signature());
        }

        @Override
        Object read(JsonNode json, BindingScope in) {
            require(json.isString() && json.asString("").startsWith(TableKey.SIGNATURE_START));
            return json;
        }

        @Override
        JsonNode describe(Description schema) {
            return schema.container("Table", List.of(keysAsJson, rows));
        }
    }
}
