package io.jangada.objects.json;

import static java.util.Objects.requireNonNull;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.POJONode;

/**
 * Reads and writes values that belong together, such as the rows of one transaction. It detects a mutable object that
 * is written twice, and keeps the fields that this release does not know. Not thread-safe.
 */
public final class BindingScope {
    /** The largest command, query, result or event. */
    public static final int MAX_MESSAGE_BYTES = 16 << 20;

    /** The largest row, and the largest size of the other fields of the state. */
    public static final int MAX_ROW_BYTES = 1 << 20;

    /** Earlier releases accepted JSON of this depth. */
    private static final int MAX_JSON_DEPTH = 1_000;

    /** It has no limit for strings, because Jackson also applies that to the Base64 of a byte array. */
    static final JsonFactory JSON = factoryBuilder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNestingDepth(MAX_JSON_DEPTH)
                    .build())
            .build();

    public static final ObjectMapper TREES = JsonMapper.builder(JSON)
            .disable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    private static final int MAX_DEPTH = 100;

    /** The rules for values. */
    public enum Use {
        /** Keeps unknown fields. */
        ROW,
        /** Refuses unknown fields unless they are empty. An absent field of a class without defaults is empty. */
        COMMAND,
        /** Skips unknown fields, and accepts shared objects and any collection. Also for events. */
        RESULT,
        /** Reads a row that was just written, as {@link #RESULT} does, and refuses a copy in another order. */
        CHECK,
        /** Refuses all unknown fields. Its errors name the step of a migration that solves them. */
        MIGRATION
    }

    /** The fields of one stored object that its class lacks. */
    private static final class Unknown {
        final FieldsBinding owner;
        final Map<String, JsonNode> fields;
        boolean written;

        Unknown(FieldsBinding owner, Map<String, JsonNode> fields) {
            this.owner = owner;
            this.fields = fields;
        }
    }

    final Use use;
    final @Nullable Defaults defaults;

    // Most scopes need none of these collections, so each is created at its first use.
    private Map<Object, Object> claimed = Map.of();
    private Map<Object, Unknown> unknown = Map.of();

    /** The objects that were read. Only those with unknown fields are also in {@link #unknown}. */
    private List<Object> loaded = List.of();

    /** The objects that were written without unknown fields, while others had some. */
    private Map<Object, Class<?>> families = Map.of();

    private @Nullable JsonGenerator json;
    private int depth;

    /** Creates a scope in which an absent field has the value of its initializer, or is empty. */
    public BindingScope(Use use) {
        this(use, null);
    }

    /** Creates a scope in which an absent field has its default. Reading fails if it has none. */
    public BindingScope(Use use, @Nullable Defaults defaults) {
        this.use = use;
        this.defaults = defaults;
    }

    /** Returns the stored value of a field, or its default. Returns null if no schema covers its class. */
    @Nullable
    JsonNode fieldOf(FieldsBinding owner, JsonNode object, String field) {
        JsonNode value = object.get(field);
        if (value == null && defaults != null && (use != Use.COMMAND || defaults.covers(owner))) {
            value = defaults.of(owner).get(field);
            if (value == null) {
                throw UnstorableException.advising(Advice.noDefault(owner.name + "." + field));
            }
        }
        return value;
    }

    /** Returns the settings that write the same bytes as earlier releases. Members compare digests of these bytes. */
    public static JsonFactoryBuilder factoryBuilder() {
        return JsonFactory.builder()
                .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
                .rootValueSeparator("")
                .streamWriteConstraints(StreamWriteConstraints.builder()
                        .maxNestingDepth(MAX_JSON_DEPTH)
                        .build());
    }

    private static UnstorableException tooDeep() {
        return new UnstorableException(
                "it is in a cycle, or nested more than " + MAX_DEPTH + " levels deep. Refer to other objects by an id");
    }

    /** Returns the JSON in the bytes from this offset. */
    public static JsonNode parse(byte[] bytes, int offset) {
        try {
            return JsonStreams.parse(bytes, offset);
        } catch (JacksonException e) {
            throw new UnstorableException("the bytes are no JSON. Send them with Replicated or ReplicatedClient", e);
        }
    }

    /** Returns the bytes of a value. The path is for errors. */
    public byte[] write(Binding binding, @Nullable Object value, String path, int maxBytes) {
        try {
            JsonStreams streams = JsonStreams.toWrite(maxBytes);
            json = streams.generator;
            writePart(binding, value, "");
            return streams.written();
        } catch (UnstorableException e) {
            throw e.in(path);
        } catch (JacksonException e) {
            throw new UnstorableException("writing it throws " + e, e).in(path);
        }
    }

    /** Returns the value of this JSON. The path is for errors. */
    public @Nullable Object readPart(Binding binding, JsonNode value, String path) {
        try {
            if (++depth > MAX_DEPTH) {
                throw tooDeep();
            } else if (value instanceof POJONode migrated && !(binding instanceof Binding.OfTable)) {
                return resultOf(binding, migrated.getPojo());
            }
            binding.require(!value.isNull() || !binding.type.isPrimitive());
            return value.isNull() ? null : binding.read(value, this);
        } catch (UnstorableException e) {
            throw e.in(path);
        } catch (RuntimeException e) {
            throw new UnstorableException("reading it throws " + e + ". Use the release and the Java that wrote it", e)
                    .in(path);
        } finally {
            depth--;
        }
    }

    /** Returns the result of a migration's function as a value of this type. An array widens it as a field would. */
    private static Object resultOf(Binding binding, Object result) {
        Object slot = Array.newInstance(binding.type, 1);
        try {
            Array.set(slot, 0, result);
            return Array.get(slot, 0);
        } catch (IllegalArgumentException e) {
            throw UnstorableException.advising(
                    "a function has returned a " + result.getClass().getSimpleName() + ", where a "
                            + binding.type.getSimpleName() + " is needed. Correct it");
        }
    }

    void writePart(Binding binding, @Nullable Object value, String step) {
        try {
            if (++depth > MAX_DEPTH) {
                throw tooDeep();
            } else if (value == null) {
                json().writeNull();
            } else {
                binding.write(value, this);
            }
        } catch (UnstorableException e) {
            throw e.in(step);
        } catch (RuntimeException e) {
            throw new UnstorableException("writing it throws " + e, e).in(step);
        } finally {
            depth--;
        }
    }

    JsonGenerator json() {
        return requireNonNull(json);
    }

    /** Records that a mutable object is written. */
    void claim(Object mutable) {
        if (use == Use.RESULT) {
            return;
        }
        claimed = claimed.isEmpty() ? new IdentityHashMap<>(4) : claimed;
        if (claimed.put(mutable, mutable) != null) {
            throw new UnstorableException("this mutable " + mutable.getClass().getSimpleName()
                    + " is also stored in another place, and would become two objects. Store its key, a copy, or an"
                    + " immutable value such as a record or List.copyOf");
        }
    }

    void loaded(FieldsBinding owner, Object value, Map<String, JsonNode> unknownFields) {
        if (use == Use.ROW) {
            loaded = loaded.isEmpty() ? new ArrayList<>(4) : loaded;
            loaded.add(value);
            if (!unknownFields.isEmpty()) {
                unknown = unknown.isEmpty() ? new IdentityHashMap<>() : unknown;
                unknown.put(value, new Unknown(owner, unknownFields));
            }
        }
    }

    /** Writes the unknown fields with which this very object was read. */
    void writeUnknown(FieldsBinding owner, Object value) {
        if (unknown.isEmpty()) {
            return;
        }
        Unknown kept = unknown.get(value);
        if (kept != null) {
            kept.written = true;
            for (Map.Entry<String, JsonNode> field : kept.fields.entrySet()) {
                json().writeName(field.getKey());
                TREES.writeValue(json(), field.getValue());
            }
        } else {
            families = families.isEmpty() ? new IdentityHashMap<>() : families;
            families.put(value, owner.family);
        }
    }

    /** Fails if an object with an unknown value is gone, and a new object could be its changed copy. */
    public void requireNothingLost() {
        if (families.isEmpty()) {
            return;
        }
        loaded.forEach(families::remove);
        Set<Class<?>> created = new HashSet<>(families.values());
        for (Object object : loaded) {
            Unknown each = unknown.get(object);
            if (each != null && !each.written && created.contains(each.owner.family)) {
                each.fields.forEach((field, value) -> {
                    JsonNode usual =
                            defaults == null ? null : defaults.of(each.owner).get(field);
                    if (usual == null
                            || !(usual.equals(value) || (usual.isArray() && isEmpty(usual) && isEmpty(value)))) {
                        throw each.owner.unknownField(field, "the command replaces an object, and would lose its ");
                    }
                });
            }
        }
    }

    /** Returns whether this is null, 0, false or an empty collection. */
    static boolean isEmpty(JsonNode value) {
        return value.isNull()
                || (value.isBoolean() && !value.booleanValue())
                || (value.isNumber() && value.asString("").equals("0"))
                || value.asString("").equals("0x0.0p0")
                || ContainerBinding.isEmpty(value);
    }
}
