package io.jangada.objects.json;

import java.io.ByteArrayOutputStream;
import java.util.LinkedHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.async.ByteArrayFeeder;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A parser and a generator for a sequence of values. Creating them costs several times as much as a small value, so
 * they are reused. After a failure, they are not released, because their state is unknown.
 */
final class JsonStreams {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
    private static final byte[] SPACE = {' '};

    /** For a larger value, a new parser is faster, because the reusable kind is slow with long strings. */
    private static final int MAX_FED_BYTES = 1_000;

    /** Limits the buffers and the names of fields that an unused instance retains. */
    private static final int MAX_USED_BYTES = 1 << 18;

    /** Threads have different slots, as far as possible. Unlike a thread local, this also suits virtual threads. */
    private static final AtomicReferenceArray<JsonStreams> UNUSED = new AtomicReferenceArray<>(31);

    final JsonGenerator generator;

    private final Output output = new Output();
    private final JsonParser parser;
    private final ByteArrayFeeder input;
    private boolean hasEnded;
    private long usedBytes;

    private static final class Output extends ByteArrayOutputStream {
        int maxBytes;

        @Override
        public synchronized void write(byte[] part, int offset, int length) {
            if (length > maxBytes - count) {
                throw new UnstorableException(
                        "the whole value has more than " + maxBytes + " bytes. Divide it into smaller ones");
            }
            super.write(part, offset, length);
        }
    }

    private JsonStreams() {
        generator = BindingScope.JSON.createGenerator(ObjectWriteContext.empty(), output);
        parser = BindingScope.JSON.createNonBlockingByteArrayParser(ObjectReadContext.empty());
        input = (ByteArrayFeeder) parser.nonBlockingInputFeeder();
    }

    private static int slot() {
        return (int) (Thread.currentThread().threadId() % UNUSED.length());
    }

    private static JsonStreams take() {
        JsonStreams unused = UNUSED.getAndSet(slot(), null);
        return unused == null ? new JsonStreams() : unused;
    }

    private void release(int bytes) {
        usedBytes += bytes;
        if (usedBytes < MAX_USED_BYTES) {
            UNUSED.lazySet(slot(), this);
        }
    }

    /** Returns streams whose generator accepts one value of this size. */
    static JsonStreams toWrite(int maxBytes) {
        JsonStreams streams = take();
        streams.output.maxBytes = maxBytes;
        return streams;
    }

    /** Returns the value that the generator has got, and releases these streams. */
    byte[] written() {
        generator.flush();
        byte[] bytes = output.toByteArray();
        output.reset();
        release(bytes.length);
        return bytes;
    }

    /** Returns the first value in the bytes from this offset. */
    static JsonNode parse(byte[] bytes, int offset) {
        if (bytes.length - offset > MAX_FED_BYTES) {
            return BindingScope.TREES.readTree(bytes, offset, bytes.length - offset);
        }
        JsonStreams streams = take();
        streams.hasEnded = false;
        streams.input.feedInput(bytes, offset, bytes.length);
        JsonNode value = streams.valueAt(streams.nextToken());
        // After a number or a word, the parser has not consumed the space.
        boolean isClean = streams.input.needMoreInput()
                || (streams.hasEnded && streams.parser.nextToken() == JsonToken.NOT_AVAILABLE);
        if (isClean) {
            streams.release(bytes.length);
        }
        return value;
    }

    private JsonToken nextToken() {
        JsonToken token = parser.nextToken();
        if (token == JsonToken.NOT_AVAILABLE && !hasEnded) {
            hasEnded = true;
            input.feedInput(SPACE, 0, SPACE.length);
            return parser.nextToken();
        }
        return token;
    }

    private JsonNode valueAt(JsonToken token) {
        return switch (token) {
            case START_OBJECT -> {
                ObjectNode object = new ObjectNode(NODES, new LinkedHashMap<>(4));
                for (JsonToken next = nextToken(); next != JsonToken.END_OBJECT; next = nextToken()) {
                    object.set(parser.currentName(), valueAt(nextToken()));
                }
                yield object;
            }
            case START_ARRAY -> {
                ArrayNode array = NODES.arrayNode(2);
                for (JsonToken next = nextToken(); next != JsonToken.END_ARRAY; next = nextToken()) {
                    array.add(valueAt(next));
                }
                yield array;
            }
            case VALUE_STRING -> NODES.stringNode(parser.getString());
            case VALUE_NUMBER_INT ->
                switch (parser.getNumberType()) {
                    case INT -> NODES.numberNode(parser.getIntValue());
                    case LONG -> NODES.numberNode(parser.getLongValue());
                    default -> NODES.numberNode(parser.getBigIntegerValue());
                };
            case VALUE_NUMBER_FLOAT -> NODES.numberNode(parser.getDoubleValue());
            case VALUE_TRUE, VALUE_FALSE -> NODES.booleanNode(token == JsonToken.VALUE_TRUE);
            case VALUE_NULL -> NODES.nullNode();
            default -> throw new StreamReadException(parser, "The value is incomplete");
        };
    }
}
