package io.jangada.storage;

import io.jangada.storage.file.DamagedLogException;
import io.jangada.storage.file.RefusedFolderException;
import io.jangada.storage.snapshot.DamagedSnapshotException;
import java.io.IOException;

/** Converts the exceptions of the internal packages to those that users of this module can catch. */
final class ExportedExceptions {
    private ExportedExceptions() {}

    /** Returns the exported exception for this one, with the same message, cause and stack trace. */
    static IOException of(IOException e) {
        IOException exported;
        if (e instanceof DamagedLogException damage) {
            exported = new CorruptLogException(damage);
        } else if (e instanceof DamagedSnapshotException damage) {
            exported = new CorruptSnapshotException(damage);
        } else if (e instanceof RefusedFolderException refusal) {
            exported = new StorageRefusedException(refusal);
        } else {
            return e;
        }
        exported.setStackTrace(e.getStackTrace());
        exported.initCause(e.getCause());
        for (Throwable suppressed : e.getSuppressed()) {
            exported.addSuppressed(suppressed);
        }
        return exported;
    }
}
