package io.jangada.core.replication;

import io.jangada.core.message.ForwardOutcome;
import io.jangada.core.message.ForwardRequest;
import io.jangada.core.message.Message;
import io.jangada.core.model.NodeId;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts a {@link Forwarded} to its message and back, as {@code docs/internals/formats/wire.md} describes. */
public final class ForwardedCodec {
    /** The limit for the commands or answers in one message. */
    public static final int MAX_COUNT = 4_096;

    private static final long COMMANDS_ID = -5;
    private static final long ANSWERS_ID = -6;
    private static final long TRANSFER_ID = -7;
    private static final long SUPPORT_ID = -8;

    private final byte[] bytes;
    private int at;

    private ForwardedCodec(byte[] bytes) {
        this.bytes = bytes;
    }

    public static ForwardRequest encode(NodeId from, NodeId to, Forwarded content) {
        if (content instanceof Forwarded.Commands batch) {
            int size = 0;
            for (byte[] command : batch.commands()) {
                size += Integer.BYTES + command.length;
            }
            ForwardedCodec out = header(
                    size,
                    batch.term(),
                    batch.firstId(),
                    batch.afterId(),
                    batch.commands().size());
            batch.commands().forEach(out::putCommand);
            return new ForwardRequest(from, to, 0, COMMANDS_ID, out.bytes);
        } else if (content instanceof Forwarded.Answers run) {
            ForwardedCodec out = header(
                    0, run.term(), run.firstId(), run.count(), run.outcome().code(), run.firstIndex());
            return new ForwardRequest(from, to, 0, ANSWERS_ID, out.bytes);
        } else if (content instanceof Forwarded.Support support) {
            return new ForwardRequest(from, to, 0, SUPPORT_ID, header(0, support.term(), support.asks() ? 1 : 0).bytes);
        }
        Forwarded.Transfer transfer = (Forwarded.Transfer) content;
        return new ForwardRequest(
                from,
                to,
                0,
                TRANSFER_ID,
                header(0, transfer.term(), transfer.target().value()).bytes);
    }

    /**
     * Returns the content of a message as {@link #decode} does, but null for commands, which are expensive to decode.
     */
    public static @Nullable Forwarded decodeNotice(Message message) {
        return message instanceof ForwardRequest request && request.requestId() != COMMANDS_ID ? decode(message) : null;
    }

    /** Returns the content of a message, or null if it has no valid one. */
    public static @Nullable Forwarded decode(Message message) {
        if (!(message instanceof ForwardRequest request) || request.term() != 0) {
            return null;
        }
        ForwardedCodec in = new ForwardedCodec(request.command());
        try {
            if (request.requestId() == COMMANDS_ID) {
                return new Forwarded.Commands(in.number(), in.number(), in.number(), in.commands());
            } else if (request.requestId() == ANSWERS_ID) {
                return new Forwarded.Answers(
                        in.number(), in.number(), in.count(), ForwardOutcome.ofCode((int) in.number()), in.number());
            } else if (request.requestId() == SUPPORT_ID) {
                return new Forwarded.Support(in.number(), in.number() != 0);
            }
            return request.requestId() == TRANSFER_ID
                    ? new Forwarded.Transfer(in.number(), new NodeId(in.number()))
                    : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static ForwardedCodec header(int followingBytes, long... fields) {
        ForwardedCodec out = new ForwardedCodec(new byte[fields.length * Long.BYTES + followingBytes]);
        for (long field : fields) {
            out.put(field, Long.BYTES);
        }
        return out;
    }

    private void put(long number, int size) {
        for (int i = size - 1; i >= 0; i--) {
            bytes[at++] = (byte) (number >>> (i * Byte.SIZE));
        }
    }

    private void putCommand(byte[] command) {
        put(command.length, Integer.BYTES);
        System.arraycopy(command, 0, bytes, at, command.length);
        at += command.length;
    }

    private long number() {
        return number(Long.BYTES);
    }

    private long number(int size) {
        long number = 0;
        for (int left = atMost(bytes.length - at, size); left > 0; left--) {
            number = number << Byte.SIZE | (bytes[at++] & 0xff);
        }
        return number;
    }

    private int count() {
        return atMost(MAX_COUNT, number());
    }

    private List<byte[]> commands() {
        byte[][] commands = new byte[count()][];
        for (int i = 0; i < commands.length; i++) {
            long length = number(Integer.BYTES);
            int end = at + atMost(bytes.length - at, length);
            commands[i] = Arrays.copyOfRange(bytes, at, end);
            at = end;
        }
        return Arrays.asList(commands);
    }

    private static int atMost(int limit, long value) {
        if (value < 0 || value > limit) {
            throw new IllegalArgumentException(value + " is not between 0 and " + limit);
        }
        return (int) value;
    }
}
