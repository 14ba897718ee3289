package io.jangada.core.role;

import io.jangada.core.event.Effects;
import io.jangada.core.log.RaftLog;
import io.jangada.core.message.AppendResponse;
import io.jangada.core.message.RepairRequest;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.NodeId;
import java.util.List;

/**
 * Fetches a committed entry that the disk of this running node cannot read, and the entries that follow it.
 *
 * <p>The log keeps its indexes and terms, so this node votes and leads as before. By Log Matching (§5.3), any entry
 * with the same index and term is the right one. If the leader lacks the entry, a follower reports it as lost, and so
 * receives a snapshot. A witness waits for its compaction permit instead, because a full voter may need its entries.
 */
final class EntryFetch {
    private static final int MAX_ENTRIES = 1_024;

    private final Context context;
    /** The unreadable entry; 0 if there is none. */
    private long index;

    private List<Entry> received = List.of();
    private long rounds;
    private long nextRoundNanos;
    private boolean leaderLacksEntry;

    EntryFetch(Context context) {
        this.context = context;
    }

    /** See {@code Raft.fetch}. */
    List<Entry> poll(long unreadableIndex, long nowNanos, Effects out) {
        List<Entry> result = unreadableIndex == index ? received : List.of();
        if (unreadableIndex != index || !result.isEmpty()) {
            index = result.isEmpty() ? unreadableIndex : 0;
            received = List.of();
            rounds = 0;
            nextRoundNanos = nowNanos;
            leaderLacksEntry = false;
        }
        if (isCommittedInLog(index) && nowNanos - nextRoundNanos >= 0) {
            rounds++;
            nextRoundNanos = nowNanos + context.config.timing().electionTimeoutMinNanos() / 2;
            request(out);
        }
        return result;
    }

    private boolean isCommittedInLog(long entry) {
        return entry > context.log.baseIndex() && entry <= context.log.commitIndex();
    }

    /** A member answers only if it has an entry of the last requested term, so a request stays within one term. */
    private void request(Effects out) {
        RaftLog log = context.log;
        long term = log.termAt(index);
        LogPosition previous = new LogPosition(index - 1, log.termAt(index - 1));
        LogPosition last = new LogPosition(
                log.lastIndexWithTermAtMost(term, Math.min(log.commitIndex(), index + MAX_ENTRIES)), term);
        for (NodeId member : context.others()) {
            out.send(new RepairRequest(context.self(), member, context.term(), previous, last.index(), last, last));
        }
    }

    void onResponse(RepairResponse response, NodeId leader) {
        if (!isCommittedInLog(index) || response.previous().index() != index - 1 || !received.isEmpty()) {
            return;
        }
        if (!response.entries().isEmpty()) {
            received = areOfThisLog(response.entries()) ? response.entries() : List.of();
        } else if (response.from().equals(leader) && rounds > 1 && !context.log.isOfWitness()) {
            // The other members have had a round to answer. An idle leader sends no append that this node could reject.
            leaderLacksEntry = true;
            rejectsAppendAfter(index, leader);
        }
    }

    private boolean areOfThisLog(List<Entry> entries) {
        long next = index;
        for (Entry entry : entries) {
            if (entry.index() != next++
                    || !isCommittedInLog(entry.index())
                    || !context.log.matches(entry.index(), entry.term())) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether this node needs a snapshot in place of an entry at or before this index. */
    boolean needsSnapshotUpTo(long lastIndex) {
        return leaderLacksEntry && index > context.log.snapshotIndex() && index <= lastIndex;
    }

    /** Rejects an append if this node needs a snapshot, because an acknowledgement would end its transfer. */
    boolean rejectsAppendAfter(long previousIndex, NodeId leader) {
        boolean rejects = needsSnapshotUpTo(previousIndex);
        if (rejects) {
            context.sendAfterTerm(new AppendResponse(
                    context.self(),
                    leader,
                    context.term(),
                    false,
                    previousIndex,
                    context.log.termAt(index - 1),
                    index - 1,
                    true));
        }
        return rejects;
    }
}
