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
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The durable list of the groups of a host. Each creation and removal is an entry in a small log, which also provides
 * the lock, the identity and the incarnation of the host.
 *
 * <p>Peers cannot detect that one group has lost its votes and entries. The catalog detects it, because it has the
 * incarnation of each group's log. It also counts the removals of each group, so that each replica has its own
 * incarnation. Thread-safe, but only one thread at a time may change each group. Reads never wait for the disk.
 */
final class GroupCatalog implements Closeable {
    private static final int MAX_SEGMENT_BYTES = 256 << 10;
    private static final long REMOVED = 0;

    /** The log is compacted when it has this many entries more than it needs, and one more for each eighth group. */
    private static final int SPARE_ENTRIES = 12;

    /** The id in the entry that precedes a complete list. The entry has the length of the list as its incarnation. */
    private static final GroupId LIST_FOLLOWS = new GroupId(0);

    private static final int MAX_MEMBERS_BYTES = 2 << 10;

    /**
     * @param logIncarnation the incarnation of the group's log, or {@link #REMOVED}
     * @param members the first members of a group, or the last ones of a removed group; null if they are not listed
     */
    private record Listing(
            long logIncarnation, int removals, @Nullable Membership members) {}

    private static final Listing UNKNOWN = new Listing(REMOVED, 0, null);

    private final CatalogLog log;
    /** The durable listings. */
    private final Map<GroupId, Listing> groups = new ConcurrentSkipListMap<>(Comparator.comparingLong(GroupId::value));

    private final Map<GroupId, Listing> unwritten = new ConcurrentHashMap<>();

    private GroupCatalog(SegmentedLog log) {
        this.log = new CatalogLog(log);
    }

    static GroupCatalog open(Disk disk, LogIdentity owner, LogOptions ofGroups, Resources opened) throws IOException {
        int segmentBytes = Math.min(ofGroups.segmentBytes(), MAX_SEGMENT_BYTES);
        LogOptions options = new LogOptions(segmentBytes, 4 << 10, 0, ofGroups.folderIds(), Runnable::run, 0);
        GroupCatalog catalog = StoreSettings.whenSpaceAllows(disk, () -> {
            GroupCatalog attempt = new GroupCatalog(SegmentedLog.openCatalog(disk, owner, options));
            try {
                attempt.load(disk.location());
                return attempt;
            } catch (IOException | RuntimeException e) {
                attempt.close();
                throw e;
            }
        });
        opened.add(catalog);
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
                byte[] attached = CatalogLog.attachmentOf(entries.get(i));
                Membership members = attached.length == 0 ? null : MembershipCodec.decode(attached);
                groups.put(group, new Listing(incarnation, removalsIn(bytes, incarnation), members));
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

    List<GroupId> groups() {
        return groups.keySet().stream().filter(this::contains).toList();
    }

    List<GroupId> removed() {
        return groups.keySet().stream().filter(this::isRemoved).toList();
    }

    boolean contains(GroupId group) {
        return listingOf(group).logIncarnation() != REMOVED;
    }

    boolean isRemoved(GroupId group) {
        Listing listing = listingOf(group);
        return listing.removals() > 0 && listing.logIncarnation() == REMOVED;
    }

    /** Records that the data of a group must be deleted, unless {@link #admit} follows. Its id stays usable. */
    void markUnused(GroupId group) throws IOException {
        update(group, UNKNOWN);
    }

    boolean isUnused(GroupId group) {
        return UNKNOWN.equals(groups.get(group));
    }

    List<GroupId> unused() {
        return groups.keySet().stream().filter(this::isUnused).toList();
    }

    /** Ends {@link #markUnused} after the deletion, so that files which an operator adds later stay. */
    synchronized void dropUnused(GroupId group) throws IOException {
        groups.remove(group);
        compact();
    }

    /** Returns the incarnation of the log of a listed group. */
    long logIncarnation(GroupId group) {
        return listingOf(group).logIncarnation();
    }

    private Listing listingOf(GroupId group) {
        return groups.getOrDefault(group, UNKNOWN);
    }

    /** Returns the number of replicas of a group that this host has removed. */
    int removals(GroupId group) {
        return listingOf(group).removals();
    }

    /** Returns whether a listing can hold these first members. Release 0.4.0 ignores them if they have no identity. */
    static boolean canList(Membership first) {
        return first.identity() == 0 && MembershipCodec.encode(first).length <= MAX_MEMBERS_BYTES;
    }

    /** Adds a new or returning group, or replaces the first members of a listed one. */
    void admit(GroupId group, long incarnation, @Nullable Membership first) throws IOException {
        requireSameLog(group, incarnation);
        update(group, new Listing(incarnation, removals(group), first));
    }

    /** Verifies that a group still has its log, if it is listed. */
    void requireSameLog(GroupId group, long incarnation) throws IOException {
        if (contains(group) && logIncarnation(group) != incarnation) {
            throw new IOException("Cannot start group " + group + ": its log was deleted or replaced, so its votes and"
                    + " entries are lost. Put the log back. Or remove this member from the group, call remove() on"
                    + " this host, and add the member again");
        }
    }

    /** @param last the latest membership of the replica, or {@link Membership#NONE} */
    void remove(GroupId group, Membership last) throws IOException {
        SortedMap<NodeId, MemberInfo> addresses = new TreeMap<>();
        last.members()
                .forEach(node ->
                        addresses.put(node, MemberInfo.at(last.infoOf(node).address())));
        Membership members =
                new Membership(last.members(), List.of(), List.of(), new TreeMap<>(), addresses, last.identity());
        boolean usable = last.identity() != 0 && MembershipCodec.encode(members).length <= MAX_MEMBERS_BYTES;
        update(group, new Listing(REMOVED, removals(group) + 1, usable ? members : null));
    }

    @Nullable
    Membership firstMembersOf(GroupId group) {
        return contains(group) ? listingOf(group).members() : null;
    }

    /** Returns the last members of a removed group, or {@link Membership#NONE}. */
    Membership lastMembersOf(GroupId group) {
        Listing listing = listingOf(group);
        return listing.logIncarnation() == REMOVED && listing.members() != null ? listing.members() : Membership.NONE;
    }

    /** Makes a listing durable. The thread that gets the lock also writes those of the waiting ones (group commit). */
    private void update(GroupId group, Listing listing) throws IOException {
        if (listing.equals(groups.get(group))) {
            return;
        }
        unwritten.put(group, listing);
        synchronized (this) {
            Map<GroupId, Listing> batch = new HashMap<>(unwritten);
            if (unwritten.remove(group) != null) {
                if (log.size() > 2L * groups.size() + groups.size() / 8 + SPARE_ENTRIES) {
                    compact();
                }
                log.append(encode(batch));
                groups.putAll(batch);
                batch.forEach(unwritten::remove);
            }
        }
    }

    private void compact() throws IOException {
        List<byte[]> all = encode(groups);
        all.add(0, encode(LIST_FOLLOWS, new Listing(all.size(), 0, null)));
        log.replaceBy(all);
    }

    private static List<byte[]> encode(Map<GroupId, Listing> listings) {
        List<byte[]> entries = new ArrayList<>();
        listings.forEach((group, listing) -> entries.add(encode(group, listing)));
        return entries;
    }

    private static byte[] encode(GroupId group, Listing listing) {
        byte[] members = listing.members() == null ? new byte[0] : MembershipCodec.encode(listing.members());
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
