package io.jangada.node.disk;

import io.jangada.api.spi.Storage;
import io.jangada.core.model.Entry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Reads the log of a running node. Copies from other members replace the entries that its disk cannot read.
 * Thread-safe.
 */
public final class LogReads {
    /** Limits the memory. Each copy has the entries of one message. */
    private static final int MAX_COPIES = 8;

    private final Storage storage;
    /** Only committed entries, so no truncation can outdate them. Only the event loop changes this list. */
    private final List<List<Entry>> copies = new CopyOnWriteArrayList<>();

    private volatile long lastUnreadable;

    public LogReads(Storage storage) {
        this.storage = storage;
    }

    /** Reads as {@link Storage#read} does, but can return fewer entries. Fails only if the first one is unreadable. */
    public List<Entry> read(long fromIndex, long toIndex, int maxBytes) throws UnreadableEntryException {
        List<Entry> copy = copyWith(fromIndex);
        if (!copy.isEmpty()) {
            return slice(copy, fromIndex, toIndex, maxBytes);
        }
        // The storage does not report which entry is damaged. Each failed read can take seconds.
        long last = fromIndex == lastUnreadable ? Math.min(fromIndex, toIndex) : toIndex;
        for (long more = last - fromIndex; ; more /= 8) {
            try {
                return storage.read(fromIndex, fromIndex + more, maxBytes);
            } catch (IOException | UncheckedIOException e) {
                if (more <= 0) {
                    lastUnreadable = fromIndex;
                    throw new UnreadableEntryException(fromIndex, e);
                }
            }
        }
    }

    /** Returns whether a read of this entry succeeds, even if the entry is compacted. */
    public boolean canRead(long index) {
        try {
            read(index, index, 1);
            return true;
        } catch (UnreadableEntryException e) {
            return false;
        }
    }

    /** Returns the copy that contains this entry; empty if there is none. */
    public List<Entry> copyWith(long index) {
        for (List<Entry> copy : copies) {
            if (copy.get(0).index() <= index && index <= lastIndexOf(copy)) {
                return copy;
            }
        }
        return List.of();
    }

    private static List<Entry> slice(List<Entry> copy, long fromIndex, long toIndex, int maxBytes) {
        int from = (int) (fromIndex - copy.get(0).index());
        int end = from;
        long weight = 0;
        while (end < copy.size()
                && copy.get(end).index() <= toIndex
                && (end == from || weight + copy.get(end).weight() <= maxBytes)) {
            weight += copy.get(end++).weight();
        }
        return copy.subList(from, end);
    }

    private static long lastIndexOf(List<Entry> copy) {
        return copy.get(copy.size() - 1).index();
    }

    /** Adds consecutive committed entries. Only for the thread of the loop. */
    public void addCopy(List<Entry> entries) {
        if (copies.size() == MAX_COPIES) {
            copies.remove(0);
        }
        copies.add(entries);
    }

    /** Removes the copies of compacted entries, and returns whether others remain. Only for the thread of the loop. */
    public boolean removeBefore(long firstIndex) {
        copies.removeIf(copy -> lastIndexOf(copy) < firstIndex);
        return !copies.isEmpty();
    }
}
