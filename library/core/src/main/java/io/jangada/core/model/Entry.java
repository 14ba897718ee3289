package io.jangada.core.model;

import java.util.Arrays;
import java.util.Objects;
import java.util.OptionalLong;

/**
 * An entry of the log.
 *
 * <p>The payload array is shared, not copied. Do not modify it after it has been passed to an entry.
 */
public final class Entry {
    private static final byte[] EMPTY = new byte[0];
    private static final byte MARK = 1;
    private static final byte EPOCH_NOTICE = 2;
    private static final byte EPOCH_JUMP = 3;

    private final long index;
    private final long term;
    private final EntryType type;
    private final byte[] payload;
    private final long origin;

    /** The length of the payload is in another cache line, which most readers of the weight do not need. */
    private final int weight;

    public Entry(long index, long term, EntryType type, byte[] payload) {
        this(index, term, type, payload, 0);
    }

    /** Creates an entry with an {@link #origin}. */
    public Entry(long index, long term, EntryType type, byte[] payload, long origin) {
        this.origin = origin;
        this.index = index;
        this.term = term;
        this.type = Objects.requireNonNull(type);
        this.payload = Objects.requireNonNull(payload);
        this.weight = weightOf(payload.length);
    }

    public static Entry noOp(long index, long term) {
        return new Entry(index, term, EntryType.NO_OP, EMPTY);
    }

    /** Returns a no-op that contains the clock of its leader, in milliseconds since 1970. */
    public static Entry time(long index, long term, long epochMillis) {
        return new Entry(
                index,
                term,
                EntryType.NO_OP,
                new PayloadWriter().u64(epochMillis).toBytes());
    }

    /** Returns a no-op at which the members compare their states. */
    public static Entry mark(long index, long term, long id) {
        return tagged(index, term, id, MARK);
    }

    /** Returns a no-op that reports the start of an epoch to the state machine. */
    public static Entry epochNotice(long index, long term, long start) {
        return tagged(index, term, start, EPOCH_NOTICE);
    }

    /** Returns a no-op that moves the state before it to the start of an epoch. The entries after it are void. */
    public static Entry epochJump(long index, long term, long start) {
        return tagged(index, term, start, EPOCH_JUMP);
    }

    private static Entry tagged(long index, long term, long number, byte tag) {
        return new Entry(
                index,
                term,
                EntryType.NO_OP,
                new PayloadWriter().u64(number).u8(tag).toBytes());
    }

    public static Entry upgrade(long index, long term) {
        return new Entry(index, term, EntryType.UPGRADE, EMPTY);
    }

    public static Entry command(long index, long term, byte[] payload) {
        return new Entry(index, term, EntryType.COMMAND, payload);
    }

    public static Entry membership(long index, long term, Membership membership) {
        return new Entry(index, term, EntryType.MEMBERSHIP, MembershipCodec.encode(membership));
    }

    public long index() {
        return index;
    }

    public long term() {
        return term;
    }

    public EntryType type() {
        return type;
    }

    /** Returns the payload without copying it. */
    public byte[] payload() {
        return payload;
    }

    /**
     * Returns a number that identifies the request that has caused this entry, or 0 if it is unknown. The log does not
     * store it, and {@link #equals} ignores it. If a transport carries it, a node can distinguish its command from an
     * equal one after the loss of a leader.
     */
    public long origin() {
        return origin;
    }

    /** Returns the time of an entry that {@link #time} has created; empty for all other entries. */
    public OptionalLong epochMillis() {
        return type == EntryType.NO_OP && payload.length == Long.BYTES
                ? OptionalLong.of(new PayloadReader(payload, "a time").u64())
                : OptionalLong.empty();
    }

    /** Returns the id of an entry that {@link #mark} has created; empty for all other entries. */
    public OptionalLong markId() {
        return numberWith(MARK);
    }

    /** Returns the start in an entry that {@link #epochNotice} has created; empty for all other entries. */
    public OptionalLong noticedEpoch() {
        return numberWith(EPOCH_NOTICE);
    }

    /** Returns the start in an entry that {@link #epochJump} has created; empty for all other entries. */
    public OptionalLong jumpTarget() {
        return numberWith(EPOCH_JUMP);
    }

    private OptionalLong numberWith(byte tag) {
        return type == EntryType.NO_OP && payload.length == Long.BYTES + 1 && payload[Long.BYTES] == tag
                ? OptionalLong.of(new PayloadReader(payload, "a mark").u64())
                : OptionalLong.empty();
    }

    /** Returns the size that counts against limits, in bytes: the payload and a fixed overhead. */
    public int weight() {
        return weight;
    }

    /** Returns the {@link #weight} of an entry with a payload of this size. */
    public static int weightOf(int payloadBytes) {
        return payloadBytes + 32;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Entry that
                && index == that.index
                && term == that.term
                && type == that.type
                && Arrays.equals(payload, that.payload);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(index) * 31 + Long.hashCode(term);
    }

    @Override
    public String toString() {
        return index + "@" + term
                + switch (type) {
                    case NO_OP -> epochMillis().isPresent() ? " time" : " no-op";
                    case COMMAND -> " " + payload.length + " B";
                    case MEMBERSHIP -> " membership";
                    case RESTORE -> " restore";
                    case UPGRADE -> " upgrade";
                };
    }
}
