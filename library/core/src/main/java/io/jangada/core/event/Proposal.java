package io.jangada.core.event;

/** A command to append to the log, with a number that identifies it in the results. */
public final class Proposal {
    private final long requestId;
    private final byte[] command;

    /** Creates a proposal. The command is shared, not copied: do not modify it after this call. */
    public Proposal(long requestId, byte[] command) {
        this.requestId = requestId;
        this.command = command;
    }

    public long requestId() {
        return requestId;
    }

    /** Returns the command without copying it. */
    public byte[] command() {
        return command;
    }
}
