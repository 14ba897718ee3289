package io.jangada.backup.format;

import io.jangada.backup.store.ArchiveException;

/** Thrown if an object of an archive is missing, incomplete, altered, or has the content of another one. */
public final class DamagedObjectException extends ArchiveException {
    private static final long serialVersionUID = 1L;

    public DamagedObjectException(ArchiveObject object, String problem) {
        super("the object " + object.path() + " " + problem);
    }
}
