package io.jangada.objects.json;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Writes one value as JSON. Equal states give equal bytes. */
public final class JsonOut {
    /** A schema that has every line. */
    public static final Predicate<String> ALL = line -> true;

    /** The largest command, query, result or event. */
    public static final int MAX_MESSAGE_BYTES = 16 << 20;

    static final int MAX_DEPTH = 100;
    static final JsonFactory JSON = newFactory();

    /** The rules for a value. */
    public enum Mode {
        /** Keeps shared references, and accepts only collections that are restored exactly. */
        STATE,
        /** Omits empty fields, so that older members accept it. Refuses shared references. */
        COMMAND,
        /** Leaves the replica, so it only needs equal content. The reader skips unknown fields. */
        RESULT
    }

    private record Written(int number, long hash, boolean hasIdentity) {}

    final JsonGenerator json;
    final Mode mode;
    final Predicate<String> schema;
    final List<ValueShape> runtimeShapes = new ArrayList<>();

    /** Rises with each written value that is mutable or has no {@code equals}. Only such values are shared. */
    long identities;

    /** True if the reader gets the immutable values of the original, so that shared ones are not multiplied. */
    boolean sharesImmutables;

    /**
     * Rises with each part of an immutable value by which a command could notice its sharing: a field that the reader
     * adds, or an empty array. Each place gets its own copy of such a value, as from a snapshot.
     */
    long separations;

    private final LimitedBytes bytes;
    private final IdentityHashMap<Object, Written> numbers = new IdentityHashMap<>(2);
    private final int maxBytes;
    private int nextNumber;
    private int depth;

    /** The hash of the current value so far. */
    private long hash;

    private JsonOut(Mode mode, Predicate<String> schema, int maxBytes, boolean storesBytes) {
        this.bytes = new LimitedBytes(storesBytes ? maxBytes : 0);
        this.mode = mode;
        this.schema = schema;
        this.maxBytes = maxBytes;
        try {
            this.json = JSON.createGenerator(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns a factory without a limit for strings, which Jackson 2.23 also applies to the Base64 of a byte array. */
    public static JsonFactory newFactory() {
        try {
            return new JsonFactory()
                    .setStreamReadConstraints(StreamReadConstraints.builder()
                            .maxStringLength(Integer.MAX_VALUE)
                            .build());
        } catch (LinkageError e) {
            return new JsonFactory(); // Jackson 2.14 has no limits.
        }
    }

    /** Returns the bytes of a value, without the fields that the schema lacks. */
    public static byte[] write(
            ValueShape shape, @Nullable Object value, Mode mode, Predicate<String> schema, int maxBytes) {
        return new JsonOut(mode, schema, maxBytes, true).whole(shape, value, shape.rootPath());
    }

    /**
     * Returns a hash of a state that ignores sharing, because a restored state does not share the constants of its
     * program.
     */
    public static long hash(ValueShape shape, Object state, Predicate<String> schema, int maxBytes) {
        JsonOut out = new JsonOut(Mode.STATE, schema, maxBytes, false);
        out.whole(shape, state, shape.rootPath());
        return out.hash;
    }

    private static long mixed(long hash, long part) {
        return Long.rotateLeft(hash * 0x9E3779B97F4A7C15L, 29) + part;
    }

    void addToHash(long part) {
        hash = mixed(hash, part);
    }

    void writeString(String text) throws IOException {
        json.writeString(text);
        for (int i = 0; mode == Mode.STATE && i < text.length(); i++) {
            addToHash(text.charAt(i));
        }
    }

    /** Returns a deep copy. */
    public static <T> @Nullable T copy(ValueShape anything, @Nullable T value) {
        if (value == null || ScalarShape.of(value.getClass()) != null) {
            return value;
        }
        JsonOut out = new JsonOut(Mode.RESULT, ALL, MAX_MESSAGE_BYTES, true);
        return (T) JsonIn.read(
                anything, out.whole(anything, value, anything.name), 0, Mode.RESULT, ALL, out.runtimeShapes);
    }

    /**
     * Returns the state that writing and reading would give, or throws the same exception. The copy shares strings with
     * the original, and has each immutable value once. So its memory follows the objects, not the size of their JSON.
     */
    public static Object restoredCopy(ValueShape shape, Object state, Predicate<String> schema, int maxBytes) {
        // The limits of size and depth apply to the stored form, which repeats immutable values.
        new JsonOut(Mode.STATE, schema, maxBytes, false).whole(shape, state, shape.rootPath());
        JsonOut out = new JsonOut(Mode.STATE, schema, Integer.MAX_VALUE, true);
        out.sharesImmutables = true;
        byte[] bytes = out.whole(shape, state, shape.rootPath());
        return requireNonNull(JsonIn.read(shape, bytes, 0, Mode.STATE, ALL, out.runtimeShapes));
    }

    /** Writes a value with a shape that the reader gets directly. */
    void writeWithRuntimeShape(ValueShape shape, Object value) throws IOException {
        runtimeShapes.add(shape);
        shape.write(value, this);
    }

    /** Checks a part of a state, and returns its objects that can be shared. */
    static Set<Object> mutableParts(ValueShape shape, @Nullable Object value) {
        JsonOut out = new JsonOut(Mode.STATE, ALL, Integer.MAX_VALUE, false);
        out.whole(shape, value, "");
        return out.numbers.keySet();
    }

    private byte[] whole(ValueShape shape, @Nullable Object value, String path) {
        try (json) {
            write(shape, value);
        } catch (UnstorableException e) {
            throw e.in(path);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.stored.toByteArray();
    }

    void write(ValueShape shape, @Nullable Object value) throws IOException {
        boolean numbered = mode != Mode.RESULT && shape.isNumbered();
        Written earlier = numbered ? numbers.get(value) : null;
        long outer = hash;
        hash = value == null ? 0 : 1;
        if (++depth > MAX_DEPTH) {
            throw tooDeep();
        } else if (value == null) {
            json.writeNull();
        } else if (earlier == null) {
            writeNew(shape, value, numbered);
        } else if (mode == Mode.STATE) {
            identities += earlier.hasIdentity ? 1 : 0;
            json.writeNumber(earlier.number);
            hash = earlier.hash;
        } else {
            throw new UnstorableException("another field has the same mutable object. Pass a copy, or an id");
        }
        hash = mixed(outer, hash);
        depth--;
        if (bytes.count + json.getOutputBuffered() > maxBytes) {
            throw new UnstorableException("the whole value has more than " + maxBytes + " bytes. Use a smaller one");
        }
    }

    private void writeNew(ValueShape shape, Object value, boolean numbered) throws IOException {
        long before = identities;
        long separationsBefore = separations;
        try {
            shape.write(value, this);
        } catch (UnstorableException e) {
            throw e;
        } catch (RuntimeException e) {
            throw new UnstorableException("writing it throws " + e, e);
        }
        if (numbered && (identities != before || (sharesImmutables && separations == separationsBefore))) {
            numbers.put(value, new Written(nextNumber, hash, identities != before));
        }
        // Immutable values count too, so that the numbers stay valid if a later version makes their class mutable.
        nextNumber += numbered ? 1 : 0;
    }

    static UnstorableException tooDeep() {
        return new UnstorableException(
                "it is in a cycle, or nested more than " + MAX_DEPTH + " levels deep. Refer to other objects by an id");
    }
}
