package io.jangada.storage;

import io.jangada.core.model.Promised;
import io.jangada.storage.file.Remedies;
import java.io.IOException;
import java.io.Serial;

/**
 * Thrown if a log lacks data that it had stored durably: when it is opened, if nothing shows what was lost, or when a
 * damaged record is read.
 *
 * <p>Do not start the node with this log, and do not truncate it manually: a vote or a committed entry may be lost. The
 * message contains the file and the offset. Opening the log again usually has the same result. Only if the damage was
 * found while reading, the next start may be able to determine what is missing ({@link Promised}).
 */
public final class CorruptLogException extends IOException {
    @Serial
    private static final long serialVersionUID = 1L;

    private final String file;
    private final long offset;

    /** Creates an exception for a problem at this offset of a file in the folder. */
    public CorruptLogException(String folder, String file, long offset, String problem) {
        super("log file " + file + " in " + folder + " is damaged at offset " + offset + ": " + problem
                + ". An interrupted write cannot cause this, so votes or acknowledged entries may be lost. Keep the"
                + " folder, check the disk, " + Remedies.replaceNode());
        this.file = file;
        this.offset = offset;
    }

    /** Returns the name of the damaged file in the folder. */
    public String file() {
        return file;
    }

    /** Returns the offset of the first damage in bytes. */
    public long offset() {
        return offset;
    }
}
