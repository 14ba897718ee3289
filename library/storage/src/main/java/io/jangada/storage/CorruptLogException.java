package io.jangada.storage;

import io.jangada.core.model.Promised;
import io.jangada.storage.file.DamagedLogException;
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

    CorruptLogException(DamagedLogException damage) {
        super(damage.getMessage());
        this.file = damage.file();
        this.offset = damage.offset();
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
