package io.jangada.objects.json;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.nio.CharBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.StringTokenizer;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Converts the keys of a table to strings that have the same order, so that members sort rows without the classes of
 * the user. Thread-safe.
 */
public final class TableKey {
    static final String SIGNATURE_START = "Table of ";
    public static final int MAX_CHARS = 4_096;
    private static final int MAX_RECORD_DEPTH = 8;
    private static final Map<Class<?>, TableKey> SIMPLE = new HashMap<>();

    private interface FromPair<T> {
        T of(long first, long second);
    }

    static {
        SIMPLE.put(String.class, new TableKey("string", (key, out) -> putText((String) key, out), TableKey::getText));
        number(Long.class, long.class, "integer", key -> key, stored -> stored);
        number(Integer.class, int.class, "integer", key -> key, Math::toIntExact);
        number(Short.class, short.class, "integer", key -> key, stored -> Short.valueOf(Long.toString(stored)));
        number(Byte.class, byte.class, "integer", key -> key, stored -> Byte.valueOf(Long.toString(stored)));
        number(Character.class, char.class, "char", key -> key, stored -> (char) stored);
        number(Boolean.class, boolean.class, "boolean", key -> key ? 1 : 0, stored -> stored != 0);
        number(LocalDate.class, LocalDate.class, "LocalDate", LocalDate::toEpochDay, LocalDate::ofEpochDay);
        number(LocalTime.class, LocalTime.class, "LocalTime", LocalTime::toNanoOfDay, LocalTime::ofNanoOfDay);
        pair(UUID.class, UUID::getMostSignificantBits, UUID::getLeastSignificantBits, UUID::new);
        pair(Instant.class, Instant::getEpochSecond, Instant::getNano, Instant::ofEpochSecond);
        pair(Duration.class, Duration::getSeconds, Duration::getNano, Duration::ofSeconds);
        pair(YearMonth.class, YearMonth::getYear, YearMonth::getMonthValue, (y, m) -> YearMonth.of((int) y, (int) m));
        pair(
                LocalDateTime.class,
                key -> key.toLocalDate().toEpochDay(),
                key -> key.toLocalTime().toNanoOfDay(),
                (day, nanos) -> LocalDate.ofEpochDay(day).atTime(LocalTime.ofNanoOfDay(nanos)));
    }

    private final String form;
    private final String signature;
    private final BiConsumer<Object, StringBuilder> writer;
    private final Function<CharBuffer, Object> reader;

    private TableKey(String form, BiConsumer<Object, StringBuilder> writer, Function<CharBuffer, Object> reader) {
        this.form = form;
        this.signature = SIGNATURE_START + form;
        this.writer = writer;
        this.reader = reader;
    }

    private static <T> void number(
            Class<T> type, Class<T> primitive, String form, ToLongFunction<T> to, LongFunction<T> from) {
        TableKey key = new TableKey(
                form, (value, out) -> putLong(to.applyAsLong(type.cast(value)), out), in -> from.apply(getLong(in)));
        SIMPLE.put(type, key);
        SIMPLE.put(primitive, key);
    }

    private static <T> void pair(Class<T> type, ToLongFunction<T> first, ToLongFunction<T> second, FromPair<T> from) {
        BiConsumer<Object, StringBuilder> writer = (value, out) -> {
            putLong(first.applyAsLong(type.cast(value)), out);
            putLong(second.applyAsLong(type.cast(value)), out);
        };
        SIMPLE.put(type, new TableKey(type.getSimpleName(), writer, in -> from.of(getLong(in), getLong(in))));
    }

    static TableKey of(Class<?> type, Bindings bindings, int depth) {
        TableKey simple = SIMPLE.get(type);
        if (simple != null) {
            return simple;
        } else if (type.isEnum()) {
            Binding.OfEnum values = new Binding.OfEnum(type, bindings);
            return new TableKey(
                    "string",
                    (key, out) -> putText(requireNonNull(values.names.get(key)), out),
                    in -> values.valueOf(getText(in)));
        } else if (!type.isRecord() || depth > MAX_RECORD_DEPTH) {
            throw new UnstorableException(type.getName() + " cannot be the key of a Table. Use a string, an integer, an"
                    + " enum, a UUID, an Instant, a local date or time, or a record of these");
        }
        try {
            return ofRecord(type, bindings, depth);
        } catch (ReflectiveOperationException e) {
            throw new UnstorableException("Cannot inspect " + type + ": " + e, e);
        }
    }

    private static TableKey ofRecord(Class<?> type, Bindings bindings, int depth) throws ReflectiveOperationException {
        // Java makes the implicit method final. Kotlin generates an equivalent one that is not.
        if (!Modifier.isFinal(type.getMethod("equals", Object.class).getModifiers())
                && Stream.of(type.getAnnotations())
                        .noneMatch(each -> each.annotationType().getName().equals("kotlin.Metadata"))) {
            throw new UnstorableException(type.getName() + " declares equals, but a Table compares the components of"
                    + " its keys. Remove equals, and normalize the components in the constructor");
        }
        ObjectFactory factory = new ObjectFactory(type, null);
        List<Field> fields = new ArrayList<>();
        List<TableKey> parts = new ArrayList<>();
        StringJoiner form = new StringJoiner(", ", "(", ")");
        for (RecordComponent component : type.getRecordComponents()) {
            Field field = ObjectFactory.opened(type.getDeclaredField(component.getName()), type);
            TableKey part = of(component.getType(), bindings, depth + 1);
            fields.add(field);
            parts.add(part);
            form.add(bindings.nameOf(field) + ": " + part.form);
        }
        BiConsumer<Object, StringBuilder> writer = (key, out) -> {
            for (int i = 0; i < parts.size(); i++) {
                Object part = FieldsBinding.get(fields.get(i), key);
                parts.get(i).writer.accept(requireNonNull(part, "A key of a Table must not contain null"), out);
            }
        };
        return new TableKey(
                form.toString(),
                writer,
                in -> factory.create(
                        parts.stream().map(part -> part.reader.apply(in)).toArray()));
    }

    /** Returns a text that is equal for two types of keys if their stored forms are compatible. */
    public String signature() {
        return signature;
    }

    /** Returns the stored form of a key. No stored key is the start of another one. */
    public String encode(Object key) {
        StringBuilder out = new StringBuilder();
        writer.accept(key, out);
        return out.toString();
    }

    /** Returns the key that has this stored form. */
    public Object decode(String stored) {
        try {
            Object key = reader.apply(CharBuffer.wrap(stored));
            if (key instanceof Record && !encode(key).equals(stored)) {
                throw new UnstorableException(
                        "the constructor of " + key.getClass().getSimpleName() + " changes a stored key to " + key
                                + ", so its row could not be found");
            }
            return key;
        } catch (ArithmeticException | NumberFormatException e) {
            throw new UnstorableException("a stored key is too large for its type. Use the release that wrote it", e);
        }
    }

    /** Returns a function that converts the stored keys with this signature to JSON. It needs no class of the user. */
    public static Function<String, JsonNode> jsonReader(String signature) {
        Function<CharBuffer, JsonNode> reader =
                jsonReader(new StringTokenizer(signature.substring(SIGNATURE_START.length()), "(),:", true));
        return stored -> reader.apply(CharBuffer.wrap(stored));
    }

    private static Function<CharBuffer, JsonNode> jsonReader(StringTokenizer tokens) {
        String token = tokens.nextToken();
        String form = token.isBlank() ? tokens.nextToken() : token.strip();
        if (!form.equals("(")) {
            TableKey simple = form.equals("integer")
                    ? requireNonNull(SIMPLE.get(Long.class))
                    : SIMPLE.values().stream()
                            .filter(each -> each.form.equals(form))
                            .findAny()
                            .orElseThrow();
            return simple.reader.andThen(key -> key instanceof Long || key instanceof Boolean
                    ? BindingScope.TREES.valueToTree(key)
                    : StringNode.valueOf(key.toString()));
        }
        Map<String, Function<CharBuffer, JsonNode>> parts = new LinkedHashMap<>();
        for (String name = tokens.nextToken(); !name.equals(")"); name = tokens.nextToken()) {
            if (!name.equals(",") && tokens.nextToken().equals(":")) {
                parts.put(name.strip(), jsonReader(tokens));
            }
        }
        return in -> {
            ObjectNode object = BindingScope.TREES.createObjectNode();
            parts.forEach((name, part) -> object.set(name, part.apply(in)));
            return object;
        };
    }

    private static void putLong(long value, StringBuilder out) {
        for (int shift = Long.SIZE - Byte.SIZE; shift >= 0; shift -= Byte.SIZE) {
            out.append((char) (((value ^ Long.MIN_VALUE) >>> shift) & 0xFF));
        }
    }

    private static long getLong(CharBuffer in) {
        long value = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            value = (value << Byte.SIZE) | in.get();
        }
        return value ^ Long.MIN_VALUE;
    }

    private static void putText(String text, StringBuilder out) {
        out.append(text.replace("\0", "\0\1")).append("\0\0");
    }

    private static String getText(CharBuffer in) {
        StringBuilder text = new StringBuilder();
        for (char next = in.get(); next != 0 || in.get() != 0; next = in.get()) {
            text.append(next);
        }
        return text.toString();
    }
}
