package io.jangada.objects.formatone;

import io.jangada.api.internal.DurableFiles;
import io.jangada.api.internal.FolderTree;
import io.jangada.api.internal.PrivateFiles;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.objects.json.UnstorableException;
import io.jangada.storage.NodeFolder;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/** Examines a data folder before the node opens it. If it has format 1, tests the move, and keeps a copy. */
final class OldFolder {
    static final String COPY = "OLD_FOLDER";

    private final OldLog log = new OldLog();
    private boolean hasOldSnapshot;

    /** True if all members have run this release. Each has then passed the test, and 0.7.0 rejects the folder. */
    private boolean upgraded;

    private OldFolder() {}

    /** Prepares a machine for the data in this folder. Changes nothing if the move would fail. */
    static void prepare(Path folder, NewClasses classes, MovingMachine machine) throws IOException {
        OldFolder found = new OldFolder();
        try {
            NodeFolder.at(folder).read(found::readSnapshot, found::readEntry);
        } catch (IOException | UncheckedIOException e) {
            return; // The node reports a folder that is in use, and repairs or reports a damaged one.
        }
        if (found.log.exists && !found.upgraded) {
            try {
                new TailReplay(classes, found.log).run(found.log.tail).close();
            } catch (UnstorableException e) {
                throw new IOException(MovingNode.CANNOT_MOVE + e.getMessage() + ". " + folder + " is unchanged", e);
            }
            copy(folder);
        }
        machine.fits = found.log.exists;
        if (found.hasOldSnapshot) {
            machine.holdCalls();
        }
    }

    private boolean readSnapshot(InputStream snapshot) {
        try {
            log.sessions.restore(0, 0, snapshot);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        hasOldSnapshot = log.exists;
        upgraded = log.sessions.keepsOrder();
        return hasOldSnapshot;
    }

    private void readEntry(Entry entry) {
        if (entry.type() == EntryType.COMMAND && !MovingMachine.isPiece(entry.payload())) {
            log.sessions.apply(entry.index(), entry.term(), entry.payload());
        } else {
            upgraded |= entry.type() == EntryType.COMMAND || entry.type() == EntryType.UPGRADE;
        }
    }

    /** Replaces an earlier copy, because release 0.7.0 can have continued in the folder. */
    private static void copy(Path folder) throws IOException {
        Path partial = folder.resolve(COPY + "-partial");
        FolderTree.delete(partial);
        PrivateFiles.createFolder(partial);
        for (Path file : FolderTree.list(folder)) {
            if (Files.isRegularFile(file) && !file.toString().matches(".*[.](spare|tmp)")) {
                DurableFiles.syncFile(
                        Files.copy(file, partial.resolve(file.getFileName()), StandardCopyOption.COPY_ATTRIBUTES));
            }
        }
        DurableFiles.syncFolder(partial);
        FolderTree.delete(folder.resolve(COPY));
        DurableFiles.rename(partial, folder.resolve(COPY));
    }
}
