package io.jangada.node.host;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The groups whose rows have changed with each of the latest versions of this host's table. Not thread-safe. */
final class RowHistory {
    /** A host that lacks more versions has been silent for seconds, and has discarded its table. */
    private static final int MAX_VERSIONS = 64;

    private final Deque<List<Long>> changes = new ArrayDeque<>();
    private volatile long version;

    RowHistory(long version) {
        this.version = version;
    }

    /** Thread-safe. */
    long version() {
        return version;
    }

    /** Starts the next version. */
    void add(List<Long> groups) {
        if (changes.size() == MAX_VERSIONS) {
            changes.removeLast();
        }
        changes.addFirst(groups);
        long next = version + 1;
        version = next;
    }

    /** Returns the groups that have changed after a version, or null if that is too old or from another run. */
    @Nullable
    Set<Long> since(long base) {
        if (base > version || base < version - changes.size()) {
            return null;
        }
        Set<Long> groups = new HashSet<>();
        changes.stream().limit(version - base).forEach(groups::addAll);
        return groups;
    }
}
