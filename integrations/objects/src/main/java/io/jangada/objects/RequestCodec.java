package io.jangada.objects;

import static java.util.Objects.requireNonNull;

import io.jangada.api.error.CommandRejectedException;
import io.jangada.objects.json.ChoiceShape;
import io.jangada.objects.json.JsonIn;
import io.jangada.objects.json.JsonOut;
import io.jangada.objects.json.Shapes;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.json.ValueShape;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Encodes requests: the format {@code '1'}, a letter for the kind, and JSON. Thread-safe. */
final class RequestCodec {
    static final byte FORMAT = '1';
    static final byte COMMAND = 'C';
    static final byte QUERY = 'Q';

    /** A command that a listener needs to empty the backlog. */
    static final byte LISTENER_COMMAND = 'L';

    /** Enables a schema. Its lines follow in place of JSON. */
    static final byte ENABLE = 'S';

    /** Removes the events up to an id. */
    static final byte DELIVERED = 'D';

    static final int HEADER_BYTES = 2;

    private record Types(ChoiceShape request, ValueShape result) {}

    private final byte kind;
    private final Class<?> contract;
    private final Shapes shapes = newShapes();
    private final Map<Class<?>, Types> types = new ConcurrentHashMap<>();

    RequestCodec(byte kind) {
        this.kind = kind;
        this.contract = kind == COMMAND ? Command.class : Query.class;
    }

    static Shapes newShapes() {
        return new Shapes(element -> element.isAnnotationPresent(StoredName.class)
                ? element.getAnnotation(StoredName.class).value()
                : null);
    }

    /** Returns the requests that a member accepts, after it has checked their classes and results. */
    ChoiceShape register(Collection<Class<?>> classes, Class<?> state) {
        ChoiceShape all = shapes.choice(kind == COMMAND ? "command" : "query", classes);
        for (Class<?> each : all.classes()) {
            if (!contract.isAssignableFrom(each)
                    || !Shapes.targetOf(each, contract).isAssignableFrom(state)) {
                throw new IllegalArgumentException("Cannot register " + each.getName() + ": it must implement "
                        + contract.getSimpleName() + "<" + state.getSimpleName() + ", ...>");
            }
            Types unused = typesOf(each);
        }
        return all;
    }

    private Types typesOf(Class<?> request) {
        return types.computeIfAbsent(
                request, type -> new Types(shapes.choice("request", List.of(type)), shapes.ofResult(type, contract)));
    }

    ValueShape resultOf(Object request) {
        return typesOf(Shapes.classOf(request)).result;
    }

    byte[] encode(Object request) {
        ChoiceShape shape = typesOf(Shapes.classOf(request)).request;
        return framed(
                kind, JsonOut.write(shape, request, JsonOut.Mode.COMMAND, JsonOut.ALL, JsonOut.MAX_MESSAGE_BYTES));
    }

    /** Sends a request, and completes its future on the executor. */
    <R extends @Nullable Object> CompletableFuture<R> call(
            Object request, Function<byte[], CompletableFuture<byte[]>> sender, Executor callbacks) {
        try {
            ValueShape result = resultOf(request);
            return ObjectReplies.passOn(
                    sender.apply(encode(request)), reply -> (R) ObjectReplies.decode(result, reply), callbacks);
        } catch (UnstorableException e) {
            return CompletableFuture.failedFuture(new CommandRejectedException(e.getMessage(), e));
        }
    }

    Object decode(ChoiceShape accepted, byte[] request, Predicate<String> schema) {
        byte found = kindOf(request) == LISTENER_COMMAND ? COMMAND : kindOf(request);
        if (found != kind || request.length > HEADER_BYTES + JsonOut.MAX_MESSAGE_BYTES) {
            throw new UnstorableException("The bytes are no " + contract.getSimpleName()
                    + " in format 1. Send it with Replicated or ReplicatedClient, and upgrade the members first");
        }
        return requireNonNull(JsonIn.read(accepted, request, HEADER_BYTES, JsonOut.Mode.COMMAND, schema));
    }

    /** Returns the kind of a request, or 0 if it has another format. */
    static byte kindOf(byte[] request) {
        return request.length >= HEADER_BYTES && request[0] == FORMAT ? request[1] : 0;
    }

    static byte[] ofText(byte kind, String text) {
        return framed(kind, text.getBytes(StandardCharsets.UTF_8));
    }

    static String textOf(byte[] request) {
        return new String(request, HEADER_BYTES, request.length - HEADER_BYTES, StandardCharsets.UTF_8);
    }

    static byte[] framed(byte kind, byte[] body) {
        return ByteBuffer.allocate(HEADER_BYTES + body.length)
                .put(FORMAT)
                .put(kind)
                .put(body)
                .array();
    }
}
