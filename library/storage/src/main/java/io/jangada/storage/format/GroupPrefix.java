package io.jangada.storage.format;

import java.nio.ByteBuffer;

/**
 * The start of the body of a group's record in a shared log.
 *
 * @param replica identifies the log of the group; a group that is removed and created again gets another number
 * @param sequence increases by one with each record of this replica, from 1
 * @param synced the last record of this replica that was synced before this one was written
 */
public record GroupPrefix(long replica, long sequence, long synced) {
    public static final int BYTES = 24;

    public void encode(ByteBuffer target) {
        target.putLong(replica).putLong(sequence).putLong(synced);
    }

    public static GroupPrefix decode(ByteBuffer body) {
        return new GroupPrefix(body.getLong(0), body.getLong(8), body.getLong(16));
    }
}
