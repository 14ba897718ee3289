package io.jangada.node;

import io.jangada.api.spi.Backup;
import io.jangada.api.spi.Storage;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.MembershipCodec;
import io.jangada.node.apply.LoggedBackup;
import io.jangada.node.disk.LogReads;

/** Gives the fuzz tests access to the formats that only this package reads. */
public final class NodeParsers {
    private NodeParsers() {}

    public static byte[] restorePiece() {
        return LoggedBackup.encode(new Backup.Piece("a", new byte[] {1, 2}));
    }

    /** Reads the payload of an entry as a node does when it appends or applies the entry. */
    public static void readPayload(Entry entry, Storage log) {
        if (entry.type() == EntryType.MEMBERSHIP) {
            MembershipCodec.decode(entry.payload());
        } else if (LoggedBackup.isPiece(entry)) {
            new LoggedBackup(new LogReads(log), entry.index()).add(entry);
        }
    }
}
