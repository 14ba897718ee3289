package io.jangada.storage.file;

import java.io.IOException;
import java.io.Serial;

/**
 * Thrown if a log lacks data that it had stored durably, and nothing shows what was lost.
 *
 * <p>Callers of this module see {@code CorruptLogException}.
 */
public final class DamagedLogException extends IOException {
    /** How to replace a node that has lost a part of its folder. */
    public static final String REPLACE_NODE =
            "remove this node from the cluster, and add a new node with a new identity and an empty folder. Do not"
                    + " restore an older copy of the folder: it lacks votes and acknowledged entries.";

    @Serial
    private static final long serialVersionUID = 1L;

    private final String file;
    private final long offset;

    public DamagedLogException(String folder, String file, long offset, String problem) {
        super("log file " + file + " in " + folder + " is damaged at offset " + offset + ": " + problem
                + ". An interrupted write cannot cause this, so votes or acknowledged entries may be lost. Keep the"
                + " folder, check the disk, " + REPLACE_NODE);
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
