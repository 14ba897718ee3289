package io.jangada.core.role;

import io.jangada.core.event.Event;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.replication.Replicator;

/**
 * Reserves the log of a leader for the entries of a restore, which must be consecutive. The reservation ends with the
 * leadership, and the first entry of the next leader then cancels an unfinished restore.
 */
final class LeaderRestore {
    private final Context context;
    private final Replicator replicator;
    private final LeaderProposals proposals;
    private boolean appended;

    LeaderRestore(Context context, Replicator replicator, LeaderProposals proposals) {
        this.context = context;
        this.replicator = replicator;
        this.proposals = proposals;
    }

    void reserve(Event.Reserve event) {
        proposals.setReserved(event.reserved());
        if (!event.reserved() && appended) {
            appended = false;
            // Members take no snapshot while the last entry is a piece of a backup.
            append(Entry.noOp(context.log.lastIndex() + 1, context.term()));
        }
    }

    void fill(long lastIndex) {
        if (proposals.isReserved() && context.disk.space().isAmple()) {
            while (context.log.lastIndex() < lastIndex) {
                proposals.append(Entry.noOp(context.log.lastIndex() + 1, context.term()));
            }
            replicator.sendToAll(context.now(), context.out());
        }
    }

    void append(Event.AppendRestore event) {
        if (proposals.isReserved() && context.disk.space().isAmple()) {
            appended = true;
            append(new Entry(context.log.lastIndex() + 1, context.term(), EntryType.RESTORE, event.payload()));
        }
    }

    private void append(Entry entry) {
        proposals.append(entry);
        replicator.sendToAll(context.now(), context.out());
    }
}
