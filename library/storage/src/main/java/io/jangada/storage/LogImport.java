package io.jangada.storage;

import io.jangada.api.GroupId;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogState;
import io.jangada.core.model.Salvage;
import io.jangada.core.step.WriteBatch;
import io.jangada.core.step.WriteBatch.SalvageFate;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.file.FileNames;
import io.jangada.storage.format.FolderIdentity;
import io.jangada.storage.log.LogFolder;
import io.jangada.storage.shared.ReplicaLog;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Copies the {@link SegmentedLog} of one group into a {@link SharedLog}. A crash before the end has no effect. */
final class LogImport {
    private static final Logger LOG = LoggerFactory.getLogger(LogImport.class);
    private static final int CHUNK_BYTES = 1 << 20;

    private final SharedLog target;
    private final SegmentedLog source;
    private final ReplicaLog replica;

    private LogImport(SharedLog target, SegmentedLog source, ReplicaLog replica) {
        this.target = target;
        this.source = source;
        this.replica = replica;
    }

    /** Copies the log in this folder, and returns the durable result. */
    static ReplicaLog run(SharedLog target, GroupId group, Disk folder, LogOptions options) throws IOException {
        // If recovery needs a new segment, a small one is enough.
        LogOptions small = new LogOptions(32 << 10, 4 << 10, 0, options.folderIds(), Runnable::run, 0);
        try (SegmentedLog source = SegmentedLog.open(folder, LogIdentity.of(target.owner()), small)) {
            long neededBytes = source.liveBytes() + 2L * options.segmentBytes();
            if (target.usableBytes() < neededBytes) {
                throw new IOException("Cannot move the log in " + folder.location() + " to " + target.location()
                        + ": that needs " + neededBytes + " bytes, but only " + target.usableBytes()
                        + " are free. Free space there");
            }
            ReplicaLog replica = target.callWithSpace(
                    writer -> 1, writer -> writer.create(group, source.folder().folderId()));
            try {
                new LogImport(target, source, replica).copy();
                target.callWithSpace(
                        writer -> 3 + writer.syncsForStart(replica),
                        writer -> writer.prepareStart(writer.publish(replica)));
            } catch (IOException | RuntimeException e) {
                discard(target, replica, e);
                throw e;
            }
            LOG.info("moved the log of group {} from {} to {}", group, folder.location(), target.location());
            return replica;
        }
    }

    /**
     * Returns whether this replica equals the log in the folder, as after a crash between the copy and the deletion.
     * The folder id alone does not show that: an operator may have put a newer or older state of the log there.
     */
    static boolean hasCopied(SharedLog target, ReplicaLog replica, Disk folder) throws IOException {
        if (replica.folderId() != FolderIdentity.load(folder).folderId()) {
            return false;
        }
        try (StoppedLog source = StoppedLog.read(folder)) {
            return source.log().recovered().equals(target.call(writer -> replica.state()));
        }
    }

    private static void discard(SharedLog target, ReplicaLog replica, Exception cause) {
        try {
            target.remove(replica);
        } catch (IOException e) {
            cause.addSuppressed(e); // the next recovery discards it
        }
    }

    /** Refuses a folder of an unknown group that has segments or snapshots, but no identity. */
    static void requireNoLostLog(Disk folder, List<String> names) throws IOException {
        // The first segment exists before the identity, and is empty then.
        List<String> segments = FileNames.segmentsIn(names);
        boolean hasSegments = !segments.isEmpty()
                && (!segments.equals(List.of(FileNames.segment(1))) || LogFolder.hasRecords(folder, segments.get(0)));
        if (hasSegments || !FileNames.snapshotsIn(names).isEmpty()) {
            throw new StorageRefusedException(
                    folder.location(),
                    "data of a group whose log was deleted or replaced",
                    "its log in the folder 'log' of the host",
                    "Put the log back, or remove the group from this host and add it again as a new member.");
        }
    }

    private void copy() throws IOException {
        LogState state = source.recovered();
        LogBase base = state.firstIndex() == 1 ? null : new LogBase(state.firstIndex() - 1, state.prevTerm(), true);
        target.append(replica, new WriteBatch(0, state.hardState(), base, WriteBatch.KEEP_ALL, List.of()));
        long next = state.firstIndex();
        while (next <= state.lastIndex()) {
            List<Entry> entries = read(next, state.lastIndex());
            target.append(replica, new WriteBatch(0, null, WriteBatch.KEEP_ALL, entries));
            next += entries.size();
        }
        target.append(
                replica,
                new WriteBatch(0, null, null, WriteBatch.KEEP_ALL, List.of(), state.promised(), SalvageFate.KEEP));
        for (Salvage part : state.salvage()) {
            copy(part);
        }
        target.callWithSpace(writer -> 1, writer -> writer.appendCheckpoint(replica, source.recoveredCommitIndex()));
    }

    private void copy(Salvage part) throws IOException {
        long next = part.firstIndex();
        while (next <= part.lastIndex()) {
            List<Entry> entries = read(next, part.lastIndex());
            target.change(writer -> {
                replica.addMemberships(entries);
                writer.appendAfterGap(replica, entries);
            });
            next += entries.size();
        }
    }

    private List<Entry> read(long from, long to) throws IOException {
        List<Entry> entries = source.read(from, to, CHUNK_BYTES);
        if (entries.isEmpty()) {
            throw new IllegalStateException("the log of group " + replica.group() + " lacks its entry " + from);
        }
        return entries;
    }
}
