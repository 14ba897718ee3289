package io.jangada;

import io.jangada.api.GroupId;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogState;
import io.jangada.core.model.NodeId;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.storage.disk.Disk;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The durable list of the groups of a host. Each creation and removal is an entry in a small log, which also provides
 * the lock, the identity and the incarnation of the host.
 *
 * <p>Peers see only the incarnation of the host, so they cannot detect that one group has lost its votes and entries.
 * The catalog detects it: it has the incarnation of each group's log, and keeps the ids of removed groups. Thread-safe.
 */
final class GroupCatalog implements Closeable {
    private static final int MAX_SEGMENT_BYTES = 256 << 10;
    private static final long REMOVED = 0;
    private static final long TERM = 1;

    private final SegmentedLog log;
    /** The incarnation of the log of each group, or {@link #REMOVED}. */
    private final Map<GroupId, Long> groups = new TreeMap<>(Comparator.comparingLong(GroupId::value));

    private long lastIndex;
    private long sequence;

    private GroupCatalog(SegmentedLog log) {
        this.log = log;
    }

    static GroupCatalog open(Disk disk, LogIdentity owner, LogOptions ofGroups, Resources opened) throws IOException {
        int segmentBytes = Math.min(ofGroups.segmentBytes(), MAX_SEGMENT_BYTES);
        LogOptions options = new LogOptions(segmentBytes, 4 << 10, 0, ofGroups.folderIds(), Runnable::run, 0);
        GroupCatalog catalog = new GroupCatalog(SegmentedLog.open(disk, owner, options));
        opened.add(catalog);
        catalog.load(disk.location());
        return catalog;
    }

    private synchronized void load(String location) throws IOException {
        LogState state = log.recovered();
        if (state.firstIndex() != 1
                || state.promised().certain().index() > state.lastIndex()
                || !state.salvage().isEmpty()) {
            throw new IOException("Cannot read the list of groups in " + location + ": it is damaged. In each group,"
                    + " replace this host by one with a new identity and an empty folder");
        }
        while (lastIndex < state.lastIndex()) {
            for (Entry entry : log.read(lastIndex + 1, state.lastIndex(), 1 << 20)) {
                ByteBuffer bytes = ByteBuffer.wrap(entry.payload());
                groups.put(new GroupId(bytes.getLong()), bytes.getLong());
                lastIndex = entry.index();
            }
        }
    }

    long incarnation() {
        return log.incarnation();
    }

    synchronized List<GroupId> groups() {
        return groups.keySet().stream().filter(this::contains).toList();
    }

    synchronized List<GroupId> removed() {
        return groups.keySet().stream().filter(this::isRemoved).toList();
    }

    synchronized boolean contains(GroupId group) {
        return groups.getOrDefault(group, REMOVED) != REMOVED;
    }

    synchronized boolean isRemoved(GroupId group) {
        return groups.containsKey(group) && !contains(group);
    }

    /** Adds a new group, or verifies that a known group still has its log. */
    synchronized void admit(GroupId group, long incarnation) throws IOException {
        Long known = groups.get(group);
        if (known == null) {
            append(group, incarnation);
        } else if (known != incarnation) {
            throw new IOException("Cannot start group " + group + ": its log was deleted or replaced, so its votes and"
                    + " entries are lost. Put the log back, or replace this member of the group by another host");
        }
    }

    synchronized void remove(GroupId group) throws IOException {
        append(group, REMOVED);
    }

    private void append(GroupId group, long incarnation) throws IOException {
        byte[] payload = ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(group.value())
                .putLong(incarnation)
                .array();
        List<Entry> entries = List.of(Entry.command(lastIndex + 1, TERM, payload));
        log.write(new WriteBatch(++sequence, new HardState(TERM, NodeId.NONE), WriteBatch.KEEP_ALL, entries));
        log.sync();
        lastIndex++;
        groups.put(group, incarnation);
    }

    @Override
    public synchronized void close() throws IOException {
        log.close();
    }
}
