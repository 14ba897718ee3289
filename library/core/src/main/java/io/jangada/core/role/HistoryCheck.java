package io.jangada.core.role;

import io.jangada.core.event.Effects;
import io.jangada.core.event.Event;
import io.jangada.core.log.RaftLog;
import io.jangada.core.message.AppendRequest;
import io.jangada.core.message.Message;
import io.jangada.core.message.ReadIndexResponse;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.Entry;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Stops a follower whose history contradicts its leader's.
 *
 * <p>Raft excludes that unless a member has lost synced writes unnoticed, for example because its folder was put back
 * from an older copy. There are two proofs:
 *
 * <ul>
 *   <li>Both nodes have committed an entry at one index, with different terms. An uncommitted entry of the leader
 *       proves nothing: the leader may be deposed, and this node may have lost the later term in a crash.
 *   <li>Two entries have the same index and term, but different content. Then a member has voted twice in that term.
 * </ul>
 */
final class HistoryCheck {
    /** The limit for appends that wait until this node has read its own entries from the disk. */
    private static final int MAX_WAITING = 4;

    private final Context context;
    private final RaftLog log;
    private final Map<Effects.Load, List<Entry>> waiting = new HashMap<>();
    private boolean warned;

    HistoryCheck(Context context) {
        this.context = context;
        this.log = context.log;
    }

    /** Checks a well-formed append before it changes the log. Returns false if this node has stopped. */
    boolean passes(AppendRequest append) {
        long committedByBoth = Math.min(append.leaderCommit(), log.commitIndex());
        if (append.prevLogIndex() <= committedByBoth && !passes(append, append.prevLogIndex(), append.prevLogTerm())) {
            return false;
        }
        List<Entry> entries = append.entries();
        int known = 0;
        while (known < entries.size()
                && log.matches(entries.get(known).index(), entries.get(known).term())) {
            known++;
        }
        if (known < entries.size() && entries.get(known).index() <= committedByBoth) {
            return passes(append, entries.get(known).index(), entries.get(known).term());
        }
        int compacted = (int) Math.max(0, Math.min(known, log.baseIndex() - append.prevLogIndex()));
        return compacted == known || compare(append.from(), entries.subList(compacted, known));
    }

    /** Checks a snapshot, which contains only committed entries. Returns false if this node has stopped. */
    boolean passes(SnapshotRequest request) {
        SnapshotMeta snapshot = request.snapshot();
        return !context.snapshotReceiver.contradictsCommitted(snapshot)
                || stop(request.from(), "has a snapshot of entry " + snapshot.index() + " of term " + snapshot.term());
    }

    /**
     * Checks a confirmed read index, which is a committed entry of the leader's term. Returns false if this node has
     * stopped.
     */
    boolean passes(ReadIndexResponse response) {
        return response.readIndex() < 1
                || response.readIndex() > log.commitIndex()
                || passes(response, response.readIndex(), response.term());
    }

    private boolean passes(Message message, long index, long term) {
        return log.matches(index, term) || stop(message.from(), "has committed entry " + index + " of term " + term);
    }

    /** Compares entries that the leader has sent again with those of this log, at once or after reading them. */
    private boolean compare(NodeId leader, List<Entry> sent) {
        long first = sent.get(0).index();
        long last = sent.get(sent.size() - 1).index();
        List<Entry> own = log.slice(first, last, Long.MAX_VALUE);
        if (own.isEmpty() && waiting.size() < MAX_WAITING) {
            int weight = 0;
            for (Entry entry : sent) {
                weight += entry.weight();
            }
            Effects.Load load = new Effects.Load(leader, context.term(), first, last, weight);
            if (waiting.putIfAbsent(load, sent) == null) {
                context.out().load(load);
            }
        }
        return areEqual(leader, sent, own);
    }

    /** Reports that an append would replace committed entries, although its leader has not committed its own. */
    void ignored(AppendRequest append) {
        if (!warned) {
            warned = true;
            context.out()
                    .warn("the leader " + append.from() + " of term " + append.term()
                            + " sends entries that contradict committed ones of this node. They are ignored, and"
                            + " this node stops if that leader commits them. Check whether a data folder was put"
                            + " back from an older copy");
        }
    }

    void onLoaded(Event.Loaded loaded) {
        List<Entry> sent = waiting.remove(loaded.request());
        if (sent != null) {
            areEqual(loaded.request().peer(), sent, loaded.entries());
        }
    }

    private boolean areEqual(NodeId leader, List<Entry> sent, List<Entry> own) {
        for (int i = 0; i < Math.min(sent.size(), own.size()); i++) {
            Entry entry = sent.get(i);
            // The disk may still have an entry of another term, whose truncation is not written yet.
            if (entry.term() == own.get(i).term() && !entry.equals(own.get(i))) {
                return stop(leader, "has another entry " + entry.index() + " of term " + entry.term());
            }
        }
        return true;
    }

    private boolean stop(NodeId leader, String evidence) {
        context.stop("Cannot continue node " + context.self() + ": its history differs from its group's. The leader "
                + leader + " " + evidence + ", which contradicts the log of this node, committed up to entry "
                + log.commitIndex() + ". Other members have lost acknowledged entries, for example because a data"
                + " folder was put back from an older copy. Keep this node's folder, which may have the only copy of"
                + " those entries. To continue with the group's history, remove this member and add a new one");
        return false;
    }
}
