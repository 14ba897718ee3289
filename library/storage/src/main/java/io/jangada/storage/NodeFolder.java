package io.jangada.storage;

import static java.util.Objects.requireNonNull;

import io.jangada.api.GroupId;
import io.jangada.api.StateSnapshot;
import io.jangada.api.internal.FirstIdentity;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.device.RealDisk;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.log.LogFolder;
import io.jangada.storage.snapshot.SnapshotStream;
import io.jangada.storage.snapshot.StoredSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The data folder of a node that does not run: inspects it, creates it from a snapshot, and recovers its group from the
 * loss of a majority.
 *
 * <p>The folder is the one that the node has or gets as its directory. For a group on a host, it is {@code groups/<id>}
 * in the folder of the host, which must not run. Each method opens and closes it.
 */
public final class NodeFolder {
    private static final int READ_BYTES = 1 << 20;

    private final Path path;

    private NodeFolder(Path path) {
        this.path = path;
    }

    /** Returns the folder with this path, which need not exist. */
    public static NodeFolder at(Path path) {
        return new NodeFolder(requireNonNull(path, "path"));
    }

    /**
     * Returns whether a node has stored a term, an entry or a snapshot in the folder. If not, a node that starts with
     * the folder has no past.
     *
     * @throws StorageRefusedException if the folder is in use
     */
    public boolean hasState() throws IOException {
        HostedFolder hosted = HostedFolder.at(path);
        if (hosted == null
                ? !Files.isRegularFile(path.resolve(FileNames.IDENTITY))
                : !Files.exists(path) && !StoppedLog.contains(hosted)) {
            return false;
        }
        ForcedMembership.Survivor content = describe();
        return content.hardState().term() > 0 || content.lastIndex() > 0;
    }

    /**
     * Returns the owner, the membership, the term and the last entry of the folder. Changes nothing.
     *
     * @throws StorageRefusedException if the folder is in use
     */
    public ForcedMembership.Survivor describe() throws IOException {
        return ForcedMembership.describe(path);
    }

    /**
     * Reads the newest snapshot, and then the entries after it, including uncommitted ones. Changes nothing, and reads
     * nothing unless the folder has a log of its own.
     *
     * @param snapshot gets the content if there is a snapshot, and returns whether to read the entries
     * @throws IOException if the folder is damaged, or if its log is in use
     */
    public void read(Predicate<InputStream> snapshot, Consumer<Entry> entries) throws IOException {
        if (!Files.isRegularFile(path.resolve(FileNames.IDENTITY))) {
            return;
        }
        Disk disk = StoppedLog.diskOf(path, true);
        List<String> names = FileNames.snapshotsIn(disk.list());
        long next = 1;
        if (!names.isEmpty()) {
            StoredSnapshot newest = StoredSnapshot.load(disk, FolderIdentity.load(disk), names.get(names.size() - 1));
            try (InputStream content = SnapshotStream.open(disk, newest, () -> {})) {
                if (!snapshot.test(content)) {
                    return;
                }
            }
            next = newest.meta().index() + 1;
        }
        try (StoppedLog stopped = StoppedLog.open(path, true)) {
            LogState log = stopped.log().recovered();
            while (log.firstIndex() <= next && next <= log.lastIndex()) {
                List<Entry> read = stopped.log().read(next, log.lastIndex(), READ_BYTES);
                if (read.isEmpty()) {
                    throw new IOException(
                            "Cannot read entry " + next + " in " + path + ". Start the node to repair it");
                }
                read.forEach(entries);
                next += read.size();
            }
        }
    }

    /**
     * Makes these members the whole group, after a majority of it is lost permanently. See {@link ForcedMembership} for
     * the data that this can lose, and for the choice of the folder.
     *
     * @param voters the remaining voters, with the owner of this folder
     * @return the new content of the folder
     * @throws IllegalArgumentException if one of them is not a member, or if the owner is missing
     */
    public ForcedMembership.Survivor keepOnly(Collection<NodeId> voters) throws IOException {
        ForcedMembership.Survivor before = describe();
        MembershipAt known = before.membership();
        if (known == null) {
            throw new IllegalStateException("Cannot recover the group from " + path
                    + ": the folder does not contain the members yet. Pass them to ForcedMembership.append");
        }
        Membership remaining = ForcedMembership.only(known.membership(), List.copyOf(voters));
        return ForcedMembership.append(path, remaining, before.nextTerm());
    }

    /**
     * Creates the folder of a member of a new group that starts with the state of an exported snapshot. Create the
     * folders of all members from the same snapshot and with the same members, and then start the nodes.
     *
     * <p>The folder can be a mount point. After a failure or a crash, it has the whole snapshot or accepts another
     * call.
     *
     * @param owner the cluster and the node that will use the folder
     * @param members the members of the new group. If they have no identity, it is derived from them and the snapshot
     * @param snapshot the output of {@link PortableSnapshot#export}. The caller closes the stream
     * @throws IOException if the folder is not empty, if the snapshot is damaged, or if the disk fails
     */
    public void create(LogIdentity owner, Membership members, InputStream snapshot) throws IOException {
        PortableSnapshot source = PortableSnapshot.open(snapshot);
        SnapshotMeta at = source.meta();
        Membership first = members.identity() != 0 ? members : FirstIdentity.given(members, at, GroupId.FIRST);
        boolean existed = Files.exists(path);
        Disk folder = RealDisk.open(path);
        List<String> before = folder.list();
        // A crash in an earlier call can have left an empty log.
        if (!FileNames.foreignIn(before).isEmpty()
                || before.contains(FileNames.MEMBERS)
                || !FileNames.snapshotsIn(before).isEmpty()
                || (before.contains(FileNames.IDENTITY) && hasState())) {
            throw new IOException(
                    "Cannot create a node in " + path + ": the folder is not empty. Move it away, or use another one");
        }
        AtomicBoolean owned = new AtomicBoolean();
        try {
            create(RealDisk.open(path), owner, at.term(), files -> {
                if (files.newest().isPresent()) {
                    throw new IOException("Cannot create a node in " + path + ": another call has just done so");
                }
                owned.set(true);
                return source.storeIn(files, at.index(), at.term(), new MembershipAt(0, first));
            });
        } catch (Throwable e) {
            if (owned.get()) {
                empty(folder);
                if (!existed) {
                    Files.delete(path);
                }
            }
            throw e;
        }
    }

    private static void empty(Disk folder) throws IOException {
        List<String> names = folder.list();
        LogFolder.deleteIfPresent(folder, names, FileNames.snapshotsIn(names));
        LogFolder.deleteIfPresent(folder, names, FileNames.partsIn(names));
        LogFolder.deleteIfPresent(folder, names, List.of(FileNames.SNAPSHOT_INCOMING, FileNames.PART_INCOMING));
        LogFolder.deleteLog(folder);
    }

    /** Stores a snapshot. */
    private interface Source {
        SnapshotMeta storeIn(SnapshotFiles files) throws IOException;
    }

    /**
     * Creates a log that starts after a snapshot of this state, in an empty folder.
     *
     * @param term the current term. It is at least that of the snapshot, so no earlier term can elect a leader
     */
    public static void create(
            Disk folder, LogIdentity owner, LogBase start, Membership members, StateSnapshot state, long term)
            throws IOException {
        MembershipAt first = new MembershipAt(0, members);
        create(folder, owner, term, files -> files.take(start.index(), start.term(), first, state));
    }

    private static void create(Disk folder, LogIdentity owner, long term, Source source) throws IOException {
        try (SegmentedLog log = SegmentedLog.open(folder, owner, LogOptions.DEFAULT)) {
            SnapshotMeta snapshot;
            try (SnapshotFiles files = SnapshotFiles.open(log, SnapshotOptions.DEFAULT)) {
                snapshot = source.storeIn(files);
            }
            log.write(new WriteBatch(
                    1,
                    new HardState(term, NodeId.NONE),
                    new LogBase(snapshot.index(), snapshot.term(), true),
                    WriteBatch.KEEP_ALL,
                    List.of()));
            log.sync();
        }
    }
}
