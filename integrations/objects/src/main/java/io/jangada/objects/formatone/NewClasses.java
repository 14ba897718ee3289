package io.jangada.objects.formatone;

import io.jangada.objects.json.Binding;
import io.jangada.objects.json.Bindings;
import io.jangada.objects.json.Defaults;
import io.jangada.objects.json.RequestBindings;
import io.jangada.objects.outcome.TableRows;
import io.jangada.objects.schema.Release;
import java.time.Instant;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The classes that receive the old data.
 *
 * @param discarded the fields, such as {@code Order.note}, whose values may be dropped
 * @param migrations the names of the migrations that do more than drop
 * @param rowsOf returns the rows of a table
 */
public record NewClasses(
        Release release,
        Bindings.OfState state,
        Supplier<?> initial,
        RequestBindings commands,
        Binding.OfChoice events,
        Defaults stateDefaults,
        Function<JsonNode, Defaults> eventDefaults,
        Set<String> discarded,
        Set<String> migrations,
        long maxStateBytes,
        Function<Object, TableRows> rowsOf,
        Call call) {

    /** Runs a command, and returns its result. */
    public interface Call {
        @Nullable
        Object run(Object command, Object state, Instant now, Random random, Consumer<Object> events) throws Exception;
    }
}
