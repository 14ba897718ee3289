package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.objects.json.Bindings;
import io.jangada.objects.schema.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The steps of one {@linkplain Replicated.Builder#migration migration}, which run in their order on each row, key,
 * event and scheduled command. A field is named with the stored name of its class, as in {@code "Order.cents"}.
 *
 * <p>A function can run several times for a value, and on any member. Only one result is stored. Its input has the
 * class that the step names: the stored simple type, {@code String} for an enum, or a record with those stored fields
 * that the function needs. Its result has the type that the field has in this release.
 */
public final class Migration {
    private final List<Function<Bindings, Step>> steps = new ArrayList<>();

    Migration() {}

    /** Gives a field, enum value, subtype, event or command a new name. Enum values can be merged this way. */
    public Migration rename(String stored, String name) {
        String simple = name.substring(stored.contains(".") ? name.lastIndexOf('.') + 1 : 0);
        return add(Step.Kind.RENAME, stored, simple, null, old -> old);
    }

    /** Replaces each value of a field, also null, or each row of a table. */
    public <T> Migration convert(
            String field, Class<T> stored, Function<? super T, ? extends @Nullable Object> function) {
        return add(Step.Kind.CONVERT, field, "", requireNonNull(stored, "stored"), function);
    }

    /** Replaces each key of a table. The migration fails if two rows get the same key. */
    public <T> Migration convertKeys(String table, Class<T> stored, Function<? super T, ?> function) {
        return add(Step.Kind.CONVERT_KEYS, table, "", requireNonNull(stored, "stored"), function);
    }

    /** Gives a new field a value in each object. */
    public Migration fill(String field, Supplier<? extends @Nullable Object> value) {
        requireNonNull(value, "value");
        return add(Step.Kind.FILL, field, "", null, none -> value.get());
    }

    /** Computes a new field from the other fields of each object. */
    public <T> Migration fill(String field, Class<T> stored, Function<? super T, ? extends @Nullable Object> function) {
        return add(Step.Kind.FILL, field, "", requireNonNull(stored, "stored"), function);
    }

    /**
     * Deletes a field, a table, or the stored events or commands of a class. Also removes an unused enum value or
     * subtype.
     */
    public Migration drop(String stored) {
        return add(Step.Kind.DROP, stored, "", null, old -> old);
    }

    private <T> Migration add(
            Step.Kind kind,
            String subject,
            String name,
            @Nullable Class<T> input,
            Function<? super T, ? extends @Nullable Object> function) {
        requireNonNull(subject, "the stored name");
        requireNonNull(function, "function");
        steps.add(bindings ->
                new Step(kind, subject, name, input == null ? null : bindings.of(input), (Function<@Nullable Object, ?>)
                        function));
        return this;
    }

    List<Step> bind(Bindings bindings) {
        return steps.stream().map(step -> step.apply(bindings)).toList();
    }
}
