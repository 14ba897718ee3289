package io.jangada.objects.json;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Converts the commands or the queries, and their results, to JSON. Thread-safe. */
public final class RequestBindings {
    public final Binding.OfChoice requests;
    private final Map<Class<?>, Binding> results = new ConcurrentHashMap<>();

    /**
     * Reports the problems of the classes to the bindings.
     *
     * @param contract the interface whose type arguments are the state and the result
     * @param state null on a client
     */
    public RequestBindings(
            Bindings bindings, Class<?> contract, Collection<Class<?>> classes, @Nullable Class<?> state) {
        this.requests = bindings.choice(contract.getSimpleName(), List.copyOf(classes));
        for (Class<?> each : requests.classes()) {
            if (state != null
                    && !(contract.isAssignableFrom(each)
                            && Bindings.targetOf(each, contract).isAssignableFrom(state))) {
                bindings.report(each.getSimpleName() + ": it is registered for another purpose or state. Implement "
                        + contract.getSimpleName() + "<" + state.getSimpleName() + ", ...>");
            } else {
                results.put(each, bindings.ofResult(each, contract));
            }
        }
    }

    /** Returns the JSON of a request. */
    public byte[] write(Object request) {
        return new BindingScope(BindingScope.Use.COMMAND).write(requests, request, "", BindingScope.MAX_MESSAGE_BYTES);
    }

    /** Returns the request in the bytes from this offset. An absent field is empty. */
    public Object read(byte[] bytes, int offset) {
        return read(BindingScope.parse(bytes, offset), null);
    }

    /** Returns a stored request. */
    public Object read(JsonNode json, @Nullable Defaults defaults) {
        Object request = new BindingScope(BindingScope.Use.COMMAND, defaults).readPart(requests, json, "");
        requests.require(request != null);
        return requireNonNull(request);
    }

    /** Returns the JSON of the result of a request. Clients of 0.7.0 need its leading space. */
    public byte[] writeResult(Object request, @Nullable Object result) {
        byte[] json = new BindingScope(BindingScope.Use.RESULT)
                .write(resultOf(request), result, "the result", BindingScope.MAX_MESSAGE_BYTES - 1);
        return ByteBuffer.allocate(1 + json.length).put((byte) ' ').put(json).array();
    }

    /** Returns the result in the bytes from this offset. */
    public @Nullable Object readResult(Object request, byte[] bytes, int offset) {
        return new BindingScope(BindingScope.Use.RESULT)
                .readPart(resultOf(request), BindingScope.parse(bytes, offset), "the result");
    }

    private Binding resultOf(Object request) {
        return requireNonNull(results.get(Bindings.classOf(request)));
    }
}
