package io.jangada.storage.recovery;

import io.jangada.api.GroupId;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.storage.format.GroupPrefix;
import io.jangada.storage.format.GroupTable;
import io.jangada.storage.format.RecordHeader;
import io.jangada.storage.format.SegmentHeader;
import io.jangada.storage.format.TableRow;
import io.jangada.storage.segment.ScannedRecord;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Distributes the records of a shared log to one {@link ProvenReplay} for each group.
 *
 * <p>A lost record does not show its group. A later {@link GroupTable} that covers the record <em>explains</em> the
 * loss: the groups whose rows are ahead of their records were hit, and no others.
 */
final class SharedReplay implements RecordReplay {
    /**
     * Lost records that no table explains.
     *
     * @param offset the start of the damage in the segment
     */
    record Loss(long first, long last, long segment, long offset) {}

    /** A replica and its latest row. */
    private static final class Replayed {
        final ProvenReplay log = new ProvenReplay(true);

        @Nullable
        TableRow row;
    }

    private final Map<Long, Replayed> replicas = new HashMap<>();
    /** The replicas with headers that are not proven durable. */
    private final Set<Replayed> unproven = new HashSet<>();
    /** In ascending order. */
    private final Deque<Loss> losses = new ArrayDeque<>();

    private long nextSequence = 1;
    private long lastReplica;
    /** The last record that is proven durable. */
    private long durable;
    /** True if that record is known to be a table. */
    private boolean durableIsTable;

    private boolean endsWithTable = true;
    private boolean changedByRecovery;

    @Override
    public long nextSequence() {
        return nextSequence;
    }

    long lastReplica() {
        return lastReplica;
    }

    /** Returns the last record that is proven durable. */
    long durable() {
        return durable;
    }

    @Override
    public String startSegment(@Nullable SegmentHeader header) {
        if (header != null) {
            if (header.firstSequence() < nextSequence) {
                return "the segment starts with record " + header.firstSequence() + " instead of " + nextSequence;
            }
            skipTo(header.firstSequence(), header.number(), 0);
        }
        prove(nextSequence - 1, false);
        return "";
    }

    @Override
    public void interrupt() {
        // The index of a group has the offset of each record.
    }

    private void skipTo(long sequence, long segment, long offset) {
        if (sequence > nextSequence) {
            losses.add(new Loss(nextSequence, sequence - 1, segment, offset));
            nextSequence = sequence;
        }
    }

    /** Adds the proof that all records up to this one are durable. No later record may have been added. */
    void prove(long sequence, boolean isTable) {
        if (sequence > durable) {
            durable = sequence;
            durableIsTable = isTable;
            // Removes each one, because clear() takes as long as the set was ever large.
            List.copyOf(unproven).forEach(replica -> {
                replica.log.proveAll();
                unproven.remove(replica);
            });
        }
    }

    @Override
    public String add(long segment, RecordHeader header, @Nullable ScannedRecord record, long lostFrom) {
        if (header.isRecord()) {
            prove(header.durable(), true); // each write ends with a table
        }
        if (record == null || !header.isRecord()) {
            skipTo(header.lastSequence() + 1, segment, lostFrom);
            return "";
        }
        skipTo(header.sequence(), segment, lostFrom);
        nextSequence++;
        endsWithTable = header.has(RecordHeader.TABLE);
        if (endsWithTable) {
            return add(GroupTable.decode(header, record.body()));
        }
        return header.has(RecordHeader.GROUP) ? add(segment, record) : "the record belongs to no group: " + header;
    }

    private String add(long segment, ScannedRecord record) {
        GroupPrefix prefix = GroupPrefix.decode(record.body());
        ProvenReplay log = changed(prefix.replica()).log;
        RecordHeader header = record.header().renumbered(prefix.sequence(), prefix.synced());
        long lostFrom = prefix.sequence() > log.nextSequence() ? log.nextSequence() - 1 : NO_LOSS;
        return log.add(segment, header, new ScannedRecord(record.position(), header, record.body()), lostFrom);
    }

    private Replayed changed(long number) {
        lastReplica = Math.max(lastReplica, number);
        Replayed replica = replicas.computeIfAbsent(number, key -> new Replayed());
        unproven.add(replica);
        return replica;
    }

    private String add(GroupTable table) {
        lastReplica = Math.max(lastReplica, table.lastReplica());
        for (TableRow row : table.rows()) {
            if (row.has(TableRow.REMOVED)) {
                replicas.remove(row.last().replica());
                continue;
            }
            Replayed replica = changed(row.last().replica());
            replica.row = row;
            String contradiction = replica.log.add(row);
            if (!contradiction.isEmpty()) {
                return contradiction;
            }
        }
        if (table.isComplete() && replicas.size() > table.rows().size()) {
            Set<Long> listed = new HashSet<>();
            table.rows().forEach(row -> listed.add(row.last().replica()));
            replicas.keySet().retainAll(listed);
        }
        while (!losses.isEmpty() && losses.getLast().last() >= table.from()) {
            Loss loss = losses.removeLast();
            if (loss.first() < table.from()) {
                losses.add(new Loss(loss.first(), table.from() - 1, loss.segment(), loss.offset()));
            }
        }
        return "";
    }

    /**
     * Returns the first loss that no table explains, or null. The table of the last durable write does not count: it
     * only repeats records, and a creation or removal of a group is complete only with a second table.
     */
    @Nullable
    Loss unexplained() {
        for (Loss loss : losses) {
            long first = durableIsTable && loss.first() == durable ? durable + 1 : loss.first();
            if (first <= loss.last()) {
                return new Loss(first, loss.last(), loss.segment(), loss.offset());
            }
        }
        return null;
    }

    @Override
    public boolean isComplete() {
        Loss loss = unexplained();
        return (loss == null || loss.first() > durable)
                && replicas.values().stream().allMatch(replica -> replica.log.isComplete());
    }

    /** Returns whether the records so far describe the result of {@link #finish}, and end with a complete write. */
    boolean isSettled() {
        return endsWithTable && !changedByRecovery;
    }

    /**
     * Ends the replay, and returns the groups, ordered by replica.
     *
     * @param states receives the log of each group
     * @throws IllegalArgumentException if the records do not add up to logs
     */
    List<RecoveredGroup> finish(Map<GroupId, LogState> states) {
        List<RecoveredGroup> groups = new ArrayList<>();
        for (Replayed replica : new TreeMap<>(replicas).values()) {
            TableRow row = replica.row;
            if (row == null || row.has(TableRow.UNFINISHED)) {
                continue;
            }
            LogState state = replica.log.finish();
            if (states.put(row.group(), state) != null) {
                throw new IllegalArgumentException("the log has two replicas of group " + row.group());
            }
            groups.add(recovered(row, replica.log.replay(), state));
        }
        return groups;
    }

    private RecoveredGroup recovered(TableRow row, Replay replay, LogState state) {
        TableRow result = resultOf(row, replay, state, replay.nextSequence() - 1);
        boolean damaged = !replay.isUndamaged() || !state.promised().isNothing();
        if (damaged && !result.equals(row)) {
            // A skipped sequence number makes the next recovery take this result from the row.
            result = resultOf(row, replay, state, replay.nextSequence());
            changedByRecovery = true;
        }
        return new RecoveredGroup(result, replay.index(), replay.memberships());
    }

    private static TableRow resultOf(TableRow row, Replay replay, LogState state, long sequence) {
        long committed = replay.checkpoint().commitIndex();
        return new TableRow(
                new GroupPrefix(row.last().replica(), sequence, sequence),
                row.group(),
                row.folderId(),
                replay.summary(),
                state.promised(),
                new LogPosition(committed, committed == 0 ? 0 : replay.index().termOf(committed)),
                state.salvage().isEmpty() ? 0 : RecordHeader.SALVAGE);
    }
}
