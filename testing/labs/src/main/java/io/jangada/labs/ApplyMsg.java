package io.jangada.labs;

/**
 * A message from Raft to its service: a committed command, or a snapshot that replaces all commands up to its index.
 * Immutable.
 */
public final class ApplyMsg {
    private final boolean isCommand;
    private final long index;
    private final long term;
    private final byte[] bytes;

    private ApplyMsg(boolean isCommand, long index, long term, byte[] bytes) {
        this.isCommand = isCommand;
        this.index = index;
        this.term = term;
        this.bytes = bytes.clone();
    }

    static ApplyMsg ofCommand(long index, byte[] command) {
        return new ApplyMsg(true, index, 0, command);
    }

    static ApplyMsg ofSnapshot(long index, long term, byte[] snapshot) {
        return new ApplyMsg(false, index, term, snapshot);
    }

    /** Returns whether this message is a command. */
    public boolean commandValid() {
        return isCommand;
    }

    /** Returns the command that was passed to {@link LabRaft#start}. */
    public byte[] command() {
        requireKind(true);
        return bytes.clone();
    }

    /** Returns the number of the command, from 1. Only commands are counted. */
    public long commandIndex() {
        requireKind(true);
        return index;
    }

    /** Returns whether this message is a snapshot. */
    public boolean snapshotValid() {
        return !isCommand;
    }

    /** Returns the snapshot that was passed to {@link LabRaft#snapshot} on this or another server. */
    public byte[] snapshot() {
        requireKind(false);
        return bytes.clone();
    }

    /** Returns the number of the last command that the snapshot covers. */
    public long snapshotIndex() {
        requireKind(false);
        return index;
    }

    /** Returns the term of that command. */
    public long snapshotTerm() {
        requireKind(false);
        return term;
    }

    private void requireKind(boolean command) {
        if (isCommand != command) {
            throw new IllegalStateException("this message is a " + this + "; check commandValid() first");
        }
    }

    @Override
    public String toString() {
        return isCommand
                ? "command " + index
                : "snapshot up to command " + index + " of term " + term + ", " + bytes.length + " bytes";
    }
}
