package io.jangada.kv.engine;

/** A cursor over the last visible change of each key in a part of a run. It includes deletions. */
final class ChangeCursor implements Cursor {
    private final WriteBuffer buffer;
    private final SortedRun run;
    private final int to;
    private final int before;
    private int next;
    private byte[] key = {};
    private int address;

    /** Creates a cursor from one position in the run to another, for the changes before an address. */
    ChangeCursor(WriteBuffer buffer, SortedRun run, int from, int to, int before) {
        this.buffer = buffer;
        this.run = run;
        this.next = from;
        this.to = to;
        this.before = before;
    }

    @Override
    public boolean next() {
        while (next < to) {
            int oldest = next;
            key = run.keyAt(oldest);
            // A key can have thousands of changes, so they are not visited one by one.
            next = run.isLastOfKey(oldest) ? oldest + 1 : run.search(key, Integer.MAX_VALUE);
            int visible = run.addressAt(next - 1) < before ? next - 1 : run.search(key, before) - 1;
            if (visible >= oldest) {
                address = run.addressAt(visible);
                return true;
            }
        }
        return false;
    }

    boolean isDeletion() {
        return buffer.isDeletion(address);
    }

    @Override
    public byte[] key() {
        return key;
    }

    @Override
    public byte[] value() {
        return buffer.copyOfValue(address);
    }

    @Override
    public void close() {}
}
