package io.jangada.objects.json;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes values that belong together, such as the rows of one transaction. It detects a mutable object that
 * is written twice, and keeps the fields that this release does not know. Not thread-safe.
 */
public final class BindingScope {
    /** The largest command, query, result or event. */
    public static final int MAX_MESSAGE_BYTES = 16 << 20;

    static final JsonFactory JSON = newFactory();
    static final ObjectMapper TREES = new ObjectMapper(JSON);

    private static final int MAX_DEPTH = 100;

    /** The rules for values. */
    public enum Use {
        /** Keeps unknown fields. An absent field has the value of its initializer. */
        ROW,
        /** Refuses unknown fields unless they are empty. An absent field is empty. */
        COMMAND,
        /** Skips unknown fields, and accepts shared objects and any collection. Also for events. */
        RESULT,
        /** Reads a row that was just written, as {@link #RESULT} does, and refuses a copy in another order. */
        CHECK
    }

    /** The fields of one stored object that its class lacks. */
    private static final class Unknown {
        final FieldsBinding owner;
        final Map<String, JsonNode> fields;
        boolean written;
        boolean inherited;

        Unknown(FieldsBinding owner, Map<String, JsonNode> fields) {
            this.owner = owner;
            this.fields = fields;
        }
    }

    final Use use;
    private final IdentityHashMap<Object, Object> claimed = new IdentityHashMap<>(4);

    /** Has each entry twice: under the object, and under its JSON. */
    private final IdentityHashMap<Object, Unknown> unknown = new IdentityHashMap<>(2);

    private final List<Unknown> unknownInOrder = new ArrayList<>();

    /** The objects that were read, to distinguish them from new ones. */
    private final IdentityHashMap<Object, Object> loaded = new IdentityHashMap<>(4);

    private final Set<FieldsBinding> created = new HashSet<>();
    private @Nullable JsonGenerator json;
    private int depth;

    public BindingScope(Use use) {
        this.use = use;
    }

    /** Returns a factory without a limit for strings, which Jackson 2.23 also applies to the Base64 of a byte array. */
    private static JsonFactory newFactory() {
        try {
            return new JsonFactory()
                    .setStreamReadConstraints(StreamReadConstraints.builder()
                            .maxStringLength(Integer.MAX_VALUE)
                            .build());
        } catch (LinkageError e) {
            return new JsonFactory(); // Jackson 2.14 has no limits.
        }
    }

    private static UnstorableException tooDeep() {
        return new UnstorableException(
                "it is in a cycle, or nested more than " + MAX_DEPTH + " levels deep. Refer to other objects by an id");
    }

    /** Returns the JSON in the bytes from this offset. */
    public static JsonNode parse(byte[] bytes, int offset) {
        try {
            return TREES.readTree(bytes, offset, bytes.length - offset);
        } catch (IOException e) {
            throw new UnstorableException("the bytes are no JSON. Send them with Replicated or ReplicatedClient", e);
        }
    }

    /**
     * Returns the bytes of a value.
     *
     * @param previous the JSON that this scope has read at the same position, or null
     * @param path the start of the path in errors
     */
    public byte[] write(
            Binding binding, @Nullable Object value, @Nullable JsonNode previous, String path, int maxBytes) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream() {
            @Override
            public synchronized void write(byte[] part, int offset, int length) {
                if (length > maxBytes - size()) {
                    throw new UnstorableException(
                            "the whole value has more than " + maxBytes + " bytes. Divide it into smaller ones");
                }
                super.write(part, offset, length);
            }
        };
        try (JsonGenerator generator = JSON.createGenerator(bytes)) {
            json = generator;
            writePart(binding, value, previous, "");
        } catch (UnstorableException e) {
            throw e.in(path);
        } catch (IOException e) {
            throw new UnstorableException("writing it throws " + e, e).in(path);
        }
        return bytes.toByteArray();
    }

    /** Returns the value of this JSON. The path is for errors. */
    public @Nullable Object readPart(Binding binding, JsonNode value, String path) {
        try {
            if (++depth > MAX_DEPTH) {
                throw tooDeep();
            }
            binding.require(!value.isNull() || !binding.type.isPrimitive());
            return value.isNull() ? null : binding.read(value, this);
        } catch (UnstorableException e) {
            throw e.in(path);
        } catch (IOException | RuntimeException e) {
            throw new UnstorableException("reading it throws " + e + ". Use the release and the Java that wrote it", e)
                    .in(path);
        } finally {
            depth--;
        }
    }

    void writePart(Binding binding, @Nullable Object value, @Nullable JsonNode previous, String step)
            throws IOException {
        try {
            if (++depth > MAX_DEPTH) {
                throw tooDeep();
            } else if (value == null) {
                json().writeNull();
            } else {
                binding.write(value, previous, this);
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
        if (use != Use.RESULT && claimed.put(mutable, mutable) != null) {
            throw new UnstorableException("this mutable " + mutable.getClass().getSimpleName()
                    + " is also stored in another place, and would become two objects. Store its key, a copy, or an"
                    + " immutable value such as a record or List.copyOf");
        }
    }

    /** Returns the number of objects that were read with unknown fields. */
    public int objectsWithUnknownFields() {
        return unknownInOrder.size();
    }

    void loaded(FieldsBinding owner, Object value, JsonNode source, Map<String, JsonNode> unknownFields) {
        if (use == Use.ROW) {
            loaded.put(value, value);
            if (!unknownFields.isEmpty()) {
                Unknown kept = new Unknown(owner, unknownFields);
                unknown.put(value, kept);
                unknown.put(source, kept);
                unknownInOrder.add(kept);
            }
        }
    }

    /** Writes the unknown fields of an object. A new object inherits those of the object that it replaces. */
    void writeUnknown(FieldsBinding owner, Object value, @Nullable JsonNode previous) throws IOException {
        if (unknown.isEmpty()) {
            return;
        }
        boolean isNew = !loaded.containsKey(value);
        Unknown kept = unknown.get(isNew ? previous : value);
        if (kept != null && kept.owner == owner) {
            kept.written |= !isNew;
            kept.inherited |= isNew;
            for (Map.Entry<String, JsonNode> field : kept.fields.entrySet()) {
                json().writeFieldName(field.getKey());
                TREES.writeTree(json(), field.getValue());
            }
        } else if (isNew) {
            // The replacement of an object by another subtype is often a changed copy too.
            created.add(kept == null ? owner : kept.owner);
            created.add(owner);
        }
    }

    /**
     * Fails if it is unclear whether a new object is the changed copy of one with unknown fields. Either the old object
     * is gone and no new object got its fields, or a new object got them although the old one is still stored.
     */
    public void requireNothingLost() {
        for (Unknown each : unknownInOrder) {
            if (each.written ? each.inherited : !each.inherited && created.contains(each.owner)) {
                each.fields.forEach((field, value) -> {
                    if (!isEmpty(value) || each.owner.hasInitializers()) {
                        throw each.owner.unknownField(
                                field, "the command replaces an object, and would lose or repeat its field ");
                    }
                });
            }
        }
    }

    /** Returns whether this is null, 0, false or an empty collection. */
    static boolean isEmpty(JsonNode value) {
        return value.isNull()
                || (value.isBoolean() && !value.asBoolean())
                || (value.isNumber() && value.asText().equals("0"))
                || value.asText().equals("0x0.0p0")
                || ContainerBinding.isEmpty(value);
    }
}
