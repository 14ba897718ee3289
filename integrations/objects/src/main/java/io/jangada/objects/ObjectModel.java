package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.json.ChoiceShape;
import io.jangada.objects.json.JsonIn;
import io.jangada.objects.json.JsonOut;
import io.jangada.objects.json.SchemaWalk;
import io.jangada.objects.json.Shapes;
import io.jangada.objects.json.ValueShape;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.zip.CRC32;

/** The classes of one release of a program. The constructor refuses those that cannot be stored. Thread-safe. */
final class ObjectModel<S> {
    static final int MAX_STATE_BYTES = 1 << 30;

    final RequestCodec commandCodec = new RequestCodec(RequestCodec.COMMAND);
    final RequestCodec queryCodec = new RequestCodec(RequestCodec.QUERY);
    final ChoiceShape commands;
    final ChoiceShape queries;
    final ChoiceShape events;

    /** The lines for all that this release can store. */
    final Set<String> schema;

    /** A positive checksum of the schema. */
    final int version;

    private final SchemaWalk classes;
    private final ValueShape state;
    private final byte[] initialState;

    ObjectModel(
            Supplier<? extends S> initial,
            Collection<Class<?>> commands,
            Collection<Class<?>> queries,
            Collection<Class<?>> events) {
        S first = requireNonNull(initial.get(), "the initial state");
        S second = initial.get();
        Shapes shapes = RequestCodec.newShapes();
        this.state = shapes.ofState(initial);
        this.commands = commandCodec.register(commands, first.getClass());
        this.queries = queryCodec.register(queries, first.getClass());
        this.events = shapes.choice("event", events);
        this.classes = SchemaWalk.of(state, this.commands, this.events);
        this.schema = classes.lines();
        this.initialState = write(first, schema, MAX_STATE_BYTES);
        if (first == second || !Arrays.equals(initialState, write(second, schema, MAX_STATE_BYTES))) {
            throw new IllegalArgumentException(
                    "Cannot replicate " + first.getClass().getName() + ": each call of its"
                            + " supplier must return a new, equal object. Set times and random values in a command");
        }
        CRC32 checksum = new CRC32();
        checksum.update(enableCommand());
        this.version = (int) (checksum.getValue() % Integer.MAX_VALUE) + 1;
    }

    byte[] enableCommand() {
        return RequestCodec.ofText(RequestCodec.ENABLE, String.join("\n", schema));
    }

    S newState() {
        return read(initialState);
    }

    byte[] write(S value, Set<String> enabled, int maxBytes) {
        return JsonOut.write(state, value, JsonOut.Mode.STATE, filter(enabled), maxBytes);
    }

    byte[] hash(S value, Set<String> enabled) {
        return ByteBuffer.allocate(Long.BYTES)
                .putLong(JsonOut.hash(state, value, filter(enabled), MAX_STATE_BYTES))
                .array();
    }

    S read(byte[] bytes) {
        return (S) requireNonNull(JsonIn.read(state, bytes, 0, JsonOut.Mode.STATE, JsonOut.ALL));
    }

    /** Returns the state that a snapshot with these lines would restore. */
    S restoredCopy(S value, Set<String> enabled) {
        return (S) JsonOut.restoredCopy(state, value, filter(enabled), MAX_STATE_BYTES);
    }

    /** Returns a warning if the state, a command or an event depends on the data of the JDK. */
    Optional<String> jdkDataWarning() {
        return Optional.of(String.join(", ", classes.jdkDataFields()))
                .filter(fields -> !fields.isEmpty())
                .map(fields -> "These fields depend on the data of the JDK: " + fields + ". A member with another JDK,"
                        + " even another update, can stop or diverge. Use Replicated.transactional, whose members can"
                        + " have different JDKs, or store an Instant, an OffsetDateTime or the id as a String");
    }

    /** Returns a test for the enabled lines, which are a part of this schema. */
    Predicate<String> filter(Set<String> enabled) {
        return enabled.size() == schema.size() ? JsonOut.ALL : enabled::contains;
    }

    /** Returns the lines of this release that the group has not enabled. */
    List<String> additionsTo(Set<String> enabled) {
        return schema.stream().filter(filter(enabled).negate()).toList();
    }

    /** Returns the lines of a stored schema, if this release can continue from it. */
    Set<String> parseSchema(String text) {
        Set<String> lines = new LinkedHashSet<>(text.lines().toList());
        List<String> missing =
                lines.stream().filter(line -> !schema.contains(line)).limit(20).toList();
        if (!missing.isEmpty()) {
            throw new IllegalStateException("The data of the group has " + missing + ", which this program lacks."
                    + " Run a release that has them, and skip no entry. After a rename, add "
                    + "@StoredName with the original name");
        }
        classes.requireAddableTo(lines);
        return lines;
    }
}
