package io.jangada.node.disk;

import java.io.IOException;

/** The disk cannot read an entry of the log, and no other member has sent it yet. */
public final class UnreadableEntryException extends IOException {
    private static final long serialVersionUID = 1;

    public final long index;

    UnreadableEntryException(long index, Exception cause) {
        super("Cannot read entry " + index + " of the log: " + cause, cause);
        this.index = index;
    }
}
