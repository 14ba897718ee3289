package io.jangada.coordination.state;

import io.jangada.api.Timers;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A command or a query. Its bytes are a code and then its components. Commands are in logs, so never change them. */
public sealed interface GroupRequest {
    void writeTo(DataOutputStream out) throws IOException;

    default byte[] encode() {
        return WireText.bytes(this::writeTo);
    }

    /** A query that a member holds while its answer is {@code WAITING}, until its topic changes. */
    sealed interface Held extends GroupRequest {
        /** Returns the id of an owner or the name of a map. */
        Object topic();

        /** Returns the time after which the member answers anyway, which shows that it is reachable. */
        int holdMillis();
    }

    /**
     * Creates an owner. The instance chooses a random id, because a restore takes back each counter of the state, and
     * the clocks of the members differ.
     */
    record Open(long owner, String instance, long timeToLiveMillis) implements GroupRequest {
        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(1);
            out.writeLong(owner);
            out.writeUTF(instance);
            out.writeLong(timeToLiveMillis);
        }
    }

    /** Restarts the time to live of an owner. */
    record Renew(long owner) implements GroupRequest {
        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(2);
            out.writeLong(owner);
        }
    }

    /** Ends an owner, with its claims and its entries. */
    record Close(long owner) implements GroupRequest {
        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(3);
            out.writeLong(owner);
        }
    }

    /**
     * Claims permits of a resource. A lock has one permit. A repetition changes nothing. The answer is {@code DONE}
     * with the token, {@code WAITING}, or {@code REFUSED} if the claim may not wait.
     */
    record Acquire(long owner, long claim, String resource, int capacity, int permits, boolean waits, String thread)
            implements GroupRequest {
        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(4);
            out.writeLong(owner);
            out.writeLong(claim);
            out.writeUTF(resource);
            out.writeInt(capacity);
            out.writeInt(permits);
            out.writeBoolean(waits);
            out.writeUTF(thread);
        }
    }

    /** Removes a claim that holds or waits. A repetition changes nothing. */
    record Release(long owner, long claim) implements GroupRequest {
        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(5);
            out.writeLong(owner);
            out.writeLong(claim);
        }
    }

    /** Adds to a counter. The number of the answer is the sum. */
    record Add(String counter, long delta) implements GroupRequest {
        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(6);
            out.writeUTF(counter);
            out.writeLong(delta);
        }
    }

    /** Sets a counter if it has the expected value, and is otherwise {@code REFUSED}. */
    record Swap(String counter, long expected, long value) implements GroupRequest {
        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(7);
            out.writeUTF(counter);
            out.writeLong(expected);
            out.writeLong(value);
        }
    }

    /**
     * Sets an entry, or removes it if the value is null. The text of the answer is the previous value. The entry ends
     * with its owner unless that is 0, and at a time unless that is {@link Timers#NEVER}.
     */
    record Put(
            String map,
            String key,
            boolean compares,
            @Nullable String expected,
            @Nullable String value,
            long owner,
            long untilMillis)
            implements GroupRequest {
        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(8);
            out.writeUTF(map);
            out.writeUTF(key);
            out.writeBoolean(compares);
            WireText.writeOptional(out, expected);
            WireText.writeOptional(out, value);
            out.writeLong(owner);
            out.writeLong(untilMillis);
        }
    }

    /** A query for the value of a counter. */
    record GetCount(String counter) implements GroupRequest {
        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(9);
            out.writeUTF(counter);
        }
    }

    /** A query for the value of a key. */
    record GetValue(String map, String key) implements GroupRequest {
        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(10);
            out.writeUTF(map);
            out.writeUTF(key);
        }
    }

    /** A query for all entries of a map. */
    record GetMap(String map) implements GroupRequest {
        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(11);
            out.writeUTF(map);
        }
    }

    /** A query for the claims on resources whose names start with a prefix. */
    record GetClaims(String prefix, int rows) implements GroupRequest {
        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(12);
            out.writeUTF(prefix);
            out.writeInt(rows);
        }
    }

    /** A query for the claims of an owner that hold after they have waited, in the order of their tokens. */
    record AwaitGrants(long owner, long afterToken, int holdMillis) implements Held {
        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(13);
            out.writeLong(owner);
            out.writeLong(afterToken);
            out.writeInt(holdMillis);
        }

        @Override
        public Object topic() {
            return owner;
        }
    }

    /**
     * A query for the changes of a map. The answer is {@code DONE} with the changes, or {@code WHOLE} with all entries
     * if the member lacks some changes. Its number is the index for the next query.
     */
    record AwaitChanges(String map, long afterIndex, int holdMillis) implements Held {
        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(14);
            out.writeUTF(map);
            out.writeLong(afterIndex);
            out.writeInt(holdMillis);
        }

        @Override
        public Object topic() {
            return map;
        }
    }

    /**
     * A query whether the group is new. The answer is then {@code WAITING}, with the milliseconds until instances may
     * send claims.
     */
    record GetNewGroupWait() implements GroupRequest {
        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(15);
        }
    }

    /** A query for the addresses of the voters, as the names of rows. */
    record GetVoters() implements GroupRequest {
        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(16);
        }
    }

    /** A query for the time of the group. The answer is {@code WAITING} while the member asks the other voters. */
    record GetTime() implements GroupRequest {
        @Override
        public void writeTo(DataOutputStream out) throws IOException {
            out.writeByte(32);
        }
    }

    static GroupRequest decode(byte[] bytes) throws IOException {
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
        GroupRequest request = read(in);
        if (in.available() > 0) {
            throw new IOException("it has " + in.available() + " bytes too many");
        }
        return request;
    }

    static GroupRequest read(DataInputStream in) throws IOException {
        int code = in.readUnsignedByte();
        return switch (code) {
            case 1 -> new Open(in.readLong(), WireText.readName(in), in.readLong());
            case 2 -> new Renew(in.readLong());
            case 3 -> new Close(in.readLong());
            case 4 ->
                new Acquire(
                        in.readLong(),
                        in.readLong(),
                        WireText.readName(in),
                        in.readInt(),
                        in.readInt(),
                        in.readBoolean(),
                        WireText.readName(in));
            case 5 -> new Release(in.readLong(), in.readLong());
            case 6 -> new Add(WireText.readName(in), in.readLong());
            case 7 -> new Swap(WireText.readName(in), in.readLong(), in.readLong());
            case 8 ->
                new Put(
                        WireText.readName(in),
                        WireText.readName(in),
                        in.readBoolean(),
                        WireText.readOptional(in),
                        WireText.readOptional(in),
                        in.readLong(),
                        in.readLong());
            case 9 -> new GetCount(WireText.readName(in));
            case 10 -> new GetValue(WireText.readName(in), WireText.readName(in));
            case 11 -> new GetMap(WireText.readName(in));
            case 12 -> new GetClaims(WireText.readName(in), in.readInt());
            case 13 -> new AwaitGrants(in.readLong(), in.readLong(), in.readInt());
            case 14 -> new AwaitChanges(WireText.readName(in), in.readLong(), in.readInt());
            case 15 -> new GetNewGroupWait();
            case 16 -> new GetVoters();
            case 32 -> new GetTime();
            default -> throw new IOException("the code " + code + " is unknown");
        };
    }
}
