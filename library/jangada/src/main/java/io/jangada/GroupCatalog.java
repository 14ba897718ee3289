package io.jangada;

import io.jangada.api.GroupId;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The durable list of the groups of a host. Each creation and removal is an entry in a small log, which also provides
 * the lock, the identity and the incarnation of the host.
 *
 * <p>Peers cannot detect that one group has lost its votes and entries. The catalog detects it, because it has the
 * incarnation of each group's log. It also counts the removals of each group, so that each replica has its own
 * incarnation. Thread-safe.
 */
final class GroupCatalog implements Closeable {
    private static final int MAX_SEGMENT_BYTES = 256 << 10;
    private static final long REMOVED = 0;
    private static final long TERM = 1;

    /** The log is compacted when it has this many entries more than twice the number of groups. */
    private static final int SPARE_ENTRIES = 1_000;

    /** The id in the entry that precedes a complete list. The entry has the length of the list as its incarnation. */
    private static final GroupId LIST_FOLLOWS = new GroupId(0);

    /** @param logIncarnation the incarnation of the group's log, or {@link #REMOVED} */
    private record Listing(long logIncarnation, int removals) {}

    private static final Listing UNKNOWN = new Listing(REMOVED, 0);

    private final SegmentedLog log;
    private final Map<GroupId, Listing> groups = new TreeMap<>(Comparator.comparingLong(GroupId::value));

    private long baseIndex;
    private long lastIndex;
    private long sequence;

    private GroupCatalog(SegmentedLog log) {
        this.log = log;
    }

    static GroupCatalog open(Disk disk, LogIdentity owner, LogOptions ofGroups, Resources opened) throws IOException {
        int segmentBytes = Math.min(ofGroups.segmentBytes(), MAX_SEGMENT_BYTES);
        LogOptions options = new LogOptions(segmentBytes, 4 << 10, 0, ofGroups.folderIds(), Runnable::run, 0);
        GroupCatalog catalog = new GroupCatalog(SegmentedLog.openCatalog(disk, owner, options));
        opened.add(catalog);
        catalog.load(disk.location());
        return catalog;
    }

    private synchronized void load(String location) throws IOException {
        LogState state = log.recovered();
        boolean intact = state.promised().certain().index() <= state.lastIndex()
                && state.salvage().isEmpty();
        boolean complete = state.firstIndex() == 1;
        baseIndex = state.firstIndex() - 1;
        lastIndex = baseIndex;
        while (intact && lastIndex < state.lastIndex()) {
            for (Entry entry : log.read(lastIndex + 1, state.lastIndex(), 1 << 20)) {
                ByteBuffer bytes = ByteBuffer.wrap(entry.payload());
                GroupId group = new GroupId(bytes.getLong());
                long incarnation = bytes.getLong();
                lastIndex = entry.index();
                if (group.equals(LIST_FOLLOWS)) {
                    complete |= lastIndex + incarnation <= state.lastIndex();
                } else {
                    groups.put(group, new Listing(incarnation, removalsIn(bytes, incarnation)));
                }
            }
        }
        if (!intact || !complete) {
            throw new IOException("Cannot read the list of groups in " + location + ": it is damaged. In each group,"
                    + " replace this host by one with a new identity and an empty folder");
        }
        proveDurable();
    }

    /** An entry of release 0.2.0 has no count, because that version removes a group at most once. */
    private static int removalsIn(ByteBuffer rest, long incarnation) {
        if (rest.hasRemaining()) {
            return rest.getInt();
        }
        return incarnation == REMOVED ? 1 : 0;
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
        return listingOf(group).logIncarnation() != REMOVED;
    }

    synchronized boolean isRemoved(GroupId group) {
        return groups.containsKey(group) && !contains(group);
    }

    private Listing listingOf(GroupId group) {
        return groups.getOrDefault(group, UNKNOWN);
    }

    /** Returns the number of replicas of a group that this host has removed. */
    synchronized int removals(GroupId group) {
        return listingOf(group).removals();
    }

    /** Adds a new or returning group, or verifies that a listed group still has its log. */
    synchronized void admit(GroupId group, long incarnation) throws IOException {
        Listing known = listingOf(group);
        if (known.logIncarnation() == REMOVED) {
            update(group, new Listing(incarnation, known.removals()));
        } else if (known.logIncarnation() != incarnation) {
            throw new IOException("Cannot start group " + group + ": its log was deleted or replaced, so its votes and"
                    + " entries are lost. Put the log back. Or remove this member from the group, call remove() on"
                    + " this host, and add the member again");
        }
    }

    synchronized void remove(GroupId group) throws IOException {
        update(group, new Listing(REMOVED, removals(group) + 1));
    }

    private void update(GroupId group, Listing listing) throws IOException {
        if (lastIndex - baseIndex > 2L * groups.size() + SPARE_ENTRIES) {
            compact();
        }
        write(null, List.of(entry(lastIndex + 1, group, listing)));
        groups.put(group, listing);
    }

    /** Repeats all listings, and removes the earlier entries when that is durable. */
    private void compact() throws IOException {
        long outdatedIndex = lastIndex;
        List<Entry> entries = new ArrayList<>();
        entries.add(entry(lastIndex + 1, LIST_FOLLOWS, new Listing(groups.size(), 0)));
        groups.forEach((group, listing) -> entries.add(entry(outdatedIndex + entries.size() + 1, group, listing)));
        write(null, entries);
        write(new LogBase(outdatedIndex, TERM, false), List.of());
        baseIndex = outdatedIndex;
    }

    private static Entry entry(long index, GroupId group, Listing listing) {
        byte[] payload = ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES)
                .putLong(group.value())
                .putLong(listing.logIncarnation())
                .putInt(listing.removals())
                .array();
        return Entry.command(index, TERM, payload);
    }

    private void write(@Nullable LogBase base, List<Entry> entries) throws IOException {
        log.write(new WriteBatch(++sequence, new HardState(TERM, NodeId.NONE), base, WriteBatch.KEEP_ALL, entries));
        log.sync();
        lastIndex += entries.size();
        proveDurable();
    }

    /**
     * Without a checkpoint, damage to the last record would look like an interrupted write. The host would then delete
     * a returned replica, and give its incarnation to an empty one.
     */
    private void proveDurable() throws IOException {
        if (log.writeCheckpoint(lastIndex)) {
            log.sync();
        }
    }

    @Override
    public synchronized void close() throws IOException {
        log.close();
    }
}
