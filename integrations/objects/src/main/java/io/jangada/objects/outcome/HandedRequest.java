package io.jangada.objects.outcome;

import io.jangada.core.model.NodeId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One attempt of a command that a member hands to the leader, or a message about such an attempt. Immutable. */
final class HandedRequest {
    private static final int HEADER_BYTES = 1 + 6 * Long.BYTES;

    /** The memory of a request without its command. */
    private static final int OVERHEAD_BYTES = 256;

    /** The position in this list is sent. */
    private static final List<Kind> KINDS =
            List.of(Kind.FIRST, Kind.REPEATED, Kind.QUERY, Kind.DECLINED, Kind.OVERLOADED, Kind.LOST);

    enum Kind {
        /** No earlier attempt has run. */
        FIRST,
        /** An earlier attempt may have run, and may have ended the JVM of a leader. */
        REPEATED,
        /** Asks the leader to report the attempt if it is lost. */
        QUERY,
        /** The attempt has no effect. A copy in the log gets the reason. */
        DECLINED,
        /** The attempt has no effect, because too many wait for the leader. */
        OVERLOADED,
        /** The answer to a query. */
        LOST
    }

    /** Identifies a command in all its attempts. */
    record Name(long session, long sequence) {
        /** Returns the id of the command among all work of the leader. */
        String id() {
            ByteBuffer bytes = ByteBuffer.allocate(1 + 2 * Long.BYTES);
            return new String(
                    bytes.put((byte) 'S').putLong(session).putLong(sequence).array(), StandardCharsets.ISO_8859_1);
        }

        static Name of(String id) {
            return new Name(RowMap.numberOf(id.substring(1)), RowMap.numberOf(id.substring(1 + Long.BYTES)));
        }
    }

    /** One start of a member. */
    record Origin(NodeId member, long run) {}

    /** Identifies an attempt, for the leader of one term. The numbers of one origin rise. */
    record Ticket(Origin origin, long term, long number) {}

    final Kind kind;
    final Ticket ticket;
    final Name name;
    final long acknowledged;

    /** The request, which is empty unless the kind is {@code FIRST} or {@code REPEATED}. */
    final byte[] request;

    /** The time at which this member has got it. */
    final long arrivalNanos;

    HandedRequest(Kind kind, Ticket ticket, Name name, long acknowledged, byte[] request, long arrivalNanos) {
        this.kind = kind;
        this.ticket = ticket;
        this.name = name;
        this.acknowledged = acknowledged;
        this.request = request;
        this.arrivalNanos = arrivalNanos;
    }

    /** Returns a message about this attempt. */
    HandedRequest as(Kind other) {
        return new HandedRequest(other, ticket, name, acknowledged, new byte[0], arrivalNanos);
    }

    boolean isForLeader() {
        return kind == Kind.FIRST || kind == Kind.REPEATED || kind == Kind.QUERY;
    }

    long cost() {
        return (long) OVERHEAD_BYTES + request.length;
    }

    byte[] encode() {
        return ByteBuffer.allocate(HEADER_BYTES + request.length)
                .put((byte) KINDS.indexOf(kind))
                .putLong(ticket.origin.run)
                .putLong(ticket.term)
                .putLong(ticket.number)
                .putLong(name.session)
                .putLong(name.sequence)
                .putLong(acknowledged)
                .put(request)
                .array();
    }

    /** Returns the message in these bytes, with the sender as its origin, or null if this release does not know it. */
    static @Nullable HandedRequest decode(NodeId sender, byte[] bytes, long nowNanos) {
        if (bytes.length < HEADER_BYTES || Byte.toUnsignedInt(bytes[0]) >= KINDS.size()) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return new HandedRequest(
                KINDS.get(in.get()),
                new Ticket(new Origin(sender, in.getLong()), in.getLong(), in.getLong()),
                new Name(in.getLong(), in.getLong()),
                in.getLong(),
                Arrays.copyOfRange(bytes, HEADER_BYTES, bytes.length),
                nowNanos);
    }
}
