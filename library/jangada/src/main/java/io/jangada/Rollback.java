package io.jangada;

import static java.util.Objects.requireNonNull;

import io.jangada.api.error.OutcomeUnknownException;
import io.jangada.api.internal.FirstIdentity;
import io.jangada.api.internal.FolderTree;
import io.jangada.api.spi.Backup;
import io.jangada.core.model.Membership;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.Restore;
import io.jangada.storage.PortableSnapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One call of {@link io.jangada.api.RaftNode#rollBack}: checks the origin of the backup, and saves the state. */
final class Rollback implements Backup {
    private static final Logger LOG = LoggerFactory.getLogger(Rollback.class);

    private final NodeBackups backups;
    private final InputStream exported;
    private @Nullable Backup content;
    private long index;
    private volatile @Nullable Path saved;

    /** True if the call has failed without an effect. Its reader can still be saving the state. */
    private volatile boolean failed;

    Rollback(NodeBackups backups, InputStream exported) {
        this.backups = backups;
        this.exported = exported;
    }

    /** Returns the file with the previous state. */
    Path run(Duration timeout) throws IOException {
        try {
            Restore.run(backups.node(), this, timeout, backups.calls());
        } catch (OutcomeUnknownException e) {
            logSavedFile();
            throw e;
        } catch (IOException | RuntimeException e) {
            failed = true;
            deleteIfFailed();
            throw e;
        }
        logSavedFile();
        return requireNonNull(saved);
    }

    /** The state is unchanged, so repeated attempts must not fill the disk with its copies. */
    private void deleteIfFailed() {
        Path unneeded = saved;
        if (failed && unneeded != null) {
            FolderTree.deleteIfPossible(unneeded);
        }
    }

    private void logSavedFile() {
        LOG.info("the state of group {} before the rollback is in {}", backups.group(), saved);
    }

    @Override
    public @Nullable Piece next(int maxBytes) throws IOException {
        if (content == null) {
            PortableSnapshot backup = PortableSnapshot.open(exported);
            if (!isOwn(backup) && !isOrigin(backup)) {
                throw new IOException("Cannot roll back: the backup is from another group, or from an earlier one with"
                        + " this id. Check the file, or start a new group from it. The state is unchanged");
            }
            index = backup.meta().index();
            content = backup.content();
        }
        return content.next(maxBytes);
    }

    /** Groups that start empty on the same hosts share an identity, so the id of the group must match too. */
    private boolean isOwn(PortableSnapshot backup) {
        Membership current = backups.node().status().raft().currentMembership();
        Membership source = backup.meta().membership().membership();
        long startedFromIt = FirstIdentity.of(backup.meta(), backups.group(), current.members());
        if (FirstIdentity.continues(current.identity(), startedFromIt)) {
            return true;
        } else if (backup.namesOtherGroup(backups.group())) {
            return false;
        } else if (source.identity() != 0) {
            return FirstIdentity.continues(current.identity(), source.identity());
        }
        // A group has no identity until all first members have connected. Its data folders identify it.
        return source.members().stream()
                .anyMatch(member -> current.isMember(member)
                        && source.infoOf(member).incarnation() != 0
                        && source.infoOf(member).incarnation()
                                == current.infoOf(member).incarnation());
    }

    /** The identity of a group does not show its first state if it has a list of members, or other members by now. */
    private boolean isOrigin(PortableSnapshot backup) {
        return backups.await(backups.node().beganWith(FirstIdentity.origin(backup.meta(), backups.group())));
    }

    @Override
    public long index() {
        return index;
    }

    @Override
    public void saveReplaced(SnapshotMeta replaced) throws IOException {
        Path file = backups.fileForReplaced(replaced.index() + "-" + UUID.randomUUID());
        backups.save(() -> backups.export(replaced), file);
        saved = file;
        deleteIfFailed();
    }
}
