package io.jangada.kv.mvcc;

import io.jangada.kv.encoding.CommandReader;
import io.jangada.kv.encoding.CommandWriter;
import io.jangada.kv.engine.Keyspace;
import io.jangada.kv.model.Bytes;
import io.jangada.kv.model.RestoreState;

/** The record of the {@link RestoreState}. */
public final class RestoreTable {
    private static final byte[] KEY = {RecordKeys.RESTORE};

    private RestoreTable() {}

    public static RestoreState load(Keyspace keyspace) {
        byte[] record = keyspace.get(KEY);
        return record == null ? RestoreState.NONE : decode(record);
    }

    /** Throws an {@link IllegalArgumentException} if the record is invalid. */
    public static RestoreState decode(byte[] record) {
        CommandReader in = new CommandReader(record);
        RestoreState state =
                new RestoreState(in.number(), in.bytes().toString(), in.number(), in.number(), in.number());
        in.end();
        return state;
    }

    /** Writes the record. From then on, release 0.7.0 cannot read the store. */
    static void write(Overlay overlay, RestoreState state) {
        Meta.requireFormat(overlay, Meta.FORMAT_OF_0_8);
        overlay.put(KEY, encode(state));
    }

    public static byte[] encode(RestoreState state) {
        return CommandWriter.encode(out -> {
            out.number(state.leaseSeconds());
            out.bytes(Bytes.of(state.members()));
            out.number(state.epochIndex());
            out.number(state.epochRevision());
            out.number(state.waitSeconds());
        });
    }
}
