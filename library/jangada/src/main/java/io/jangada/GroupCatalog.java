package io.jangada;

import io.jangada.api.GroupId;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.NodeId;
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
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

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

    /** The log is compacted when it has this many entries more than it needs, and one more for each eighth group. */
    private static final int SPARE_ENTRIES = 12;

    /** The id in the entry that precedes a complete list. The entry has the length of the list as its incarnation. */
    private static final GroupId LIST_FOLLOWS = new GroupId(0);

    private static final int MAX_MEMBERS_BYTES = 2 << 10;
    private static final byte[] NO_MEMBERS = {};

    /** @param logIncarnation the incarnation of the group's log, or {@link #REMOVED} */
    private record Listing(long logIncarnation, int removals) {}

    private static final Listing UNKNOWN = new Listing(REMOVED, 0);

    private final CatalogLog log;
    private final Map<GroupId, Listing> groups = new TreeMap<>(Comparator.comparingLong(GroupId::value));

    /** The encoded last memberships of removed groups. The heartbeats read them without the lock. */
    private final Map<GroupId, byte[]> lastMembers = new ConcurrentHashMap<>();

    private GroupCatalog(SegmentedLog log) {
        this.log = new CatalogLog(log);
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
        CatalogLog.Content content = log.recover();
        List<byte[]> entries = content == null ? List.of() : content.entries();
        boolean complete = content != null && content.fromStart();
        for (int i = 0; i < entries.size(); i++) {
            ByteBuffer bytes = ByteBuffer.wrap(entries.get(i));
            GroupId group = new GroupId(bytes.getLong());
            long incarnation = bytes.getLong();
            if (group.equals(LIST_FOLLOWS)) {
                complete |= i + incarnation < entries.size();
            } else {
                groups.put(group, new Listing(incarnation, removalsIn(bytes, incarnation)));
                setLastMembers(group, CatalogLog.attachmentOf(entries.get(i)));
            }
        }
        if (content == null || !complete) {
            throw new IOException("Cannot read the list of groups in " + location + ": it is damaged. In each group,"
                    + " replace this host by one with a new identity and an empty folder");
        }
        if (!content.paired()) {
            compact();
        }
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
        return removals(group) > 0 && !contains(group);
    }

    /** Records that the data of a group must be deleted, unless {@link #admit} follows. Its id stays usable. */
    synchronized void markUnused(GroupId group) throws IOException {
        update(group, UNKNOWN, NO_MEMBERS);
    }

    synchronized boolean isUnused(GroupId group) {
        return UNKNOWN.equals(groups.get(group));
    }

    synchronized List<GroupId> unused() {
        return groups.keySet().stream().filter(this::isUnused).toList();
    }

    /** Ends {@link #markUnused} after the deletion, so that files which an operator adds later stay. */
    synchronized void dropUnused(GroupId group) throws IOException {
        groups.remove(group);
        compact();
    }

    /** Returns the incarnation of the log of a listed group. */
    synchronized long logIncarnation(GroupId group) {
        return listingOf(group).logIncarnation();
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
            update(group, new Listing(incarnation, known.removals()), NO_MEMBERS);
        } else if (known.logIncarnation() != incarnation) {
            throw new IOException("Cannot start group " + group + ": its log was deleted or replaced, so its votes and"
                    + " entries are lost. Put the log back. Or remove this member from the group, call remove() on"
                    + " this host, and add the member again");
        }
    }

    /** @param last the latest membership of the replica, or {@link Membership#NONE} */
    synchronized void remove(GroupId group, Membership last) throws IOException {
        SortedMap<NodeId, MemberInfo> addresses = new TreeMap<>();
        last.members()
                .forEach(node ->
                        addresses.put(node, MemberInfo.at(last.infoOf(node).address())));
        byte[] members = MembershipCodec.encode(
                new Membership(last.members(), List.of(), List.of(), new TreeMap<>(), addresses, last.identity()));
        boolean usable = last.identity() != 0 && members.length <= MAX_MEMBERS_BYTES;
        update(group, new Listing(REMOVED, removals(group) + 1), usable ? members : NO_MEMBERS);
    }

    /** Returns the last members of a removed group, or {@link Membership#NONE}. Never waits for the disk. */
    Membership lastMembersOf(GroupId group) {
        byte[] members = lastMembers.get(group);
        return members == null ? Membership.NONE : MembershipCodec.decode(members);
    }

    private void setLastMembers(GroupId group, byte[] members) {
        lastMembers.compute(group, (key, previous) -> members.length == 0 ? null : members);
    }

    private void update(GroupId group, Listing listing, byte[] members) throws IOException {
        if (log.size() > 2L * groups.size() + groups.size() / 8 + SPARE_ENTRIES) {
            compact();
        }
        log.append(List.of(encode(group, listing, members)));
        groups.put(group, listing);
        setLastMembers(group, members);
    }

    private void compact() throws IOException {
        List<byte[]> all = new ArrayList<>();
        all.add(encode(LIST_FOLLOWS, new Listing(groups.size(), 0), NO_MEMBERS));
        groups.forEach(
                (group, listing) -> all.add(encode(group, listing, lastMembers.getOrDefault(group, NO_MEMBERS))));
        log.replaceBy(all);
    }

    private static byte[] encode(GroupId group, Listing listing, byte[] members) {
        return ByteBuffer.allocate(CatalogLog.LISTING_BYTES + members.length)
                .putLong(group.value())
                .putLong(listing.logIncarnation())
                .putInt(listing.removals())
                .put(members)
                .array();
    }

    @Override
    public synchronized void close() throws IOException {
        log.close();
    }
}
