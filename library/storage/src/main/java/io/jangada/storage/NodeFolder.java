package io.jangada.storage;

import static java.util.Objects.requireNonNull;

import io.jangada.api.StateSnapshot;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.disk.RealDisk;
import io.jangada.storage.file.FileNames;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/**
 * The data folder of a node that does not run: inspects it, creates it from a snapshot, and recovers its group from the
 * loss of a majority.
 *
 * <p>The folder is the one that the node has or gets as its directory. For a group on a host, it is {@code groups/<id>}
 * in the folder of the host, which must not run. Each method opens and closes it.
 */
public final class NodeFolder {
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
        if (!Files.isRegularFile(path.resolve(FileNames.IDENTITY)) && HostedFolder.at(path) == null) {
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
     * <p>If this fails, the folder does not exist or is empty, as before.
     *
     * @param owner the cluster and the node that will use the folder
     * @param members the members of the new group
     * @param snapshot the output of {@link PortableSnapshot#export}. The caller closes the stream
     * @throws IOException if the folder is not empty, if the snapshot is damaged, or if the disk fails
     */
    public void create(LogIdentity owner, Membership members, InputStream snapshot) throws IOException {
        PortableSnapshot source = PortableSnapshot.open(snapshot);
        SnapshotMeta at = source.meta();
        requireEmpty();
        Path whole = path.toAbsolutePath();
        Path parent = whole.getParent();
        if (parent == null) {
            throw new IOException("Cannot create a node in " + whole + ": it is the root of a file system");
        }
        Path staging = parent.resolve(whole.getFileName() + ".tmp");
        remove(staging);
        try {
            create(staging, owner, files -> source.storeIn(files, at.index(), at.term(), new MembershipAt(0, members)));
            sync(staging);
            Files.deleteIfExists(whole);
            Files.move(staging, whole, StandardCopyOption.ATOMIC_MOVE);
            sync(parent);
        } catch (IOException | RuntimeException | Error e) {
            remove(staging);
            throw e;
        }
    }

    private void requireEmpty() throws IOException {
        if (!Files.exists(path)) {
            return;
        }
        try (Stream<Path> files = Files.list(path)) {
            if (files.findAny().isPresent()) {
                throw new IOException("Cannot create a node in " + path
                        + ": the folder is not empty. Move it away, or use another one");
            }
        }
    }

    /** Stores a snapshot. */
    private interface Source {
        SnapshotMeta storeIn(SnapshotFiles files) throws IOException;
    }

    /**
     * Creates a log that starts after a snapshot of this state, in an empty folder. The term is that of the snapshot,
     * so no earlier term can elect a leader.
     */
    public static void create(Path folder, LogIdentity owner, LogBase start, Membership members, StateSnapshot state)
            throws IOException {
        create(folder, owner, files -> files.take(start.index(), start.term(), new MembershipAt(0, members), state));
    }

    private static void create(Path folder, LogIdentity owner, Source source) throws IOException {
        try (SegmentedLog log = SegmentedLog.open(folder, owner, LogOptions.DEFAULT)) {
            SnapshotMeta snapshot;
            try (SnapshotFiles files = SnapshotFiles.open(log, SnapshotOptions.DEFAULT)) {
                snapshot = source.storeIn(files);
            }
            log.write(new WriteBatch(
                    1,
                    new HardState(snapshot.term(), NodeId.NONE),
                    new LogBase(snapshot.index(), snapshot.term(), true),
                    WriteBatch.KEEP_ALL,
                    List.of()));
            log.sync();
        }
    }

    private static void remove(Path folder) throws IOException {
        List<Path> files;
        try (Stream<Path> found = Files.walk(folder)) {
            files = found.sorted(Comparator.reverseOrder()).toList();
        } catch (NoSuchFileException e) {
            return;
        }
        for (Path file : files) {
            Files.delete(file);
        }
    }

    private static void sync(Path folder) throws IOException {
        RealDisk.open(folder).sync();
    }
}
