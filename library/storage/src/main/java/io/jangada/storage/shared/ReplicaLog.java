package io.jangada.storage.shared;

import io.jangada.api.GroupId;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.LogState;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipCodec;
import io.jangada.core.model.Promised;
import io.jangada.storage.format.GroupPrefix;
import io.jangada.storage.format.LogSummary;
import io.jangada.storage.format.TableRow;
import io.jangada.storage.index.LogIndex;
import io.jangada.storage.log.LogHead;
import io.jangada.storage.recovery.RecoveredGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The state of one group in a shared log. The lock of the shared log guards it, except for the index. */
public final class ReplicaLog {
    private final long number;
    private final GroupId group;
    private final long folderId;
    private final LogHead head;
    /** The membership entries by index. It can have more than the log, but no other one for an index of the log. */
    private final NavigableMap<Long, MembershipAt> memberships;
    /** {@link TableRow#UNFINISHED} or {@link TableRow#REMOVED}, if one applies. */
    private int flags;

    /** True if the replica has changed since the last sync. */
    boolean changed;
    /** The sequence number of the table that ended the last write with a change of this replica. */
    long changedWith;
    /** The sequence number that the last record of this replica has in the shared log. */
    long lastRecord;
    /** The number of the sync that completes the creation of this replica. */
    long createdWithSync;

    /** The row in the next table; null if it must be encoded again. */
    private byte @Nullable [] encoded;

    private volatile boolean damaged;

    ReplicaLog(RecoveredGroup recovered) {
        TableRow row = recovered.row();
        this.number = row.last().replica();
        this.group = row.group();
        this.folderId = row.folderId();
        this.flags = row.flags() & TableRow.UNFINISHED;
        this.memberships = recovered.memberships();
        this.head = new LogHead(
                recovered.index(),
                row.summary(),
                row.promised(),
                row.last().sequence(),
                row.committed().index());
    }

    /** Returns an empty replica, which recovery discards until it is {@linkplain SharedWriter#publish published}. */
    static ReplicaLog unfinished(long number, GroupId group, long folderId) {
        TableRow row = new TableRow(
                new GroupPrefix(number, 0, 0),
                group,
                folderId,
                LogSummary.EMPTY,
                Promised.NOTHING,
                new LogPosition(0, 0),
                TableRow.UNFINISHED);
        return new ReplicaLog(new RecoveredGroup(row, new LogIndex(true), new TreeMap<>()));
    }

    public GroupId group() {
        return group;
    }

    public long folderId() {
        return folderId;
    }

    public LogHead head() {
        return head;
    }

    public LogIndex index() {
        return head.index();
    }

    /** Returns whether the replica has never stored anything. */
    public boolean isUnused() {
        return head.summary().equals(LogSummary.EMPTY) && head.promised().isNothing();
    }

    /** The state from which a node starts. */
    public record Start(LogState state, long commitIndex) {}

    public Start start() {
        return new Start(state(), head.committed().index());
    }

    /** Returns the log as the protocol sees it. */
    public LogState state() {
        return index().state(head.summary().hardState(), memberships, head.promised());
    }

    /** Records that an entry could not be read. Thread-safe. */
    public void setDamaged() {
        damaged = true;
    }

    public boolean isDamaged() {
        return damaged;
    }

    /** Returns whether {@link #setDamaged} was called since the previous call. */
    boolean takeDamage() {
        boolean before = damaged;
        damaged = false;
        return before;
    }

    boolean isRemoved() {
        return flags == TableRow.REMOVED;
    }

    void setFlags(int value) {
        flags = value;
    }

    GroupPrefix prefix() {
        return new GroupPrefix(number, head.sequence(), head.synced());
    }

    /** Returns the encoded row. Between two syncs, only a changed replica can have another one. */
    byte[] row(byte[] buffer) {
        byte[] known = encoded;
        if (known == null || changed) {
            known = new TableRow(
                            prefix(),
                            group,
                            folderId,
                            head.summary(),
                            head.promised(),
                            head.committed(),
                            flags | head.stateFlags())
                    .encode(buffer);
            encoded = known;
        }
        return known;
    }

    /** Records that the table with this sequence number has ended a write with a change of this replica. */
    void setSynced(long tableSequence) {
        head.setSynced();
        changed = false;
        changedWith = tableSequence;
        // A complete table has no row of a removed replica.
        if (isRemoved() || (encoded != null && !TableRow.setSynced(encoded))) {
            encoded = null;
        }
    }

    /**
     * Records the memberships among consecutive entries that are about to be appended.
     *
     * @throws IllegalArgumentException if a membership cannot be decoded
     */
    public void addMemberships(List<Entry> entries) {
        List<MembershipAt> added = Collections.emptyList();
        for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            if (entry.type() == EntryType.MEMBERSHIP) {
                added = added.isEmpty() ? new ArrayList<>() : added;
                added.add(new MembershipAt(entry.index(), MembershipCodec.decode(entry.payload())));
            }
        }
        if (!entries.isEmpty() && !memberships.isEmpty()) {
            long first = entries.get(0).index();
            if (memberships.lastKey() >= first) {
                memberships.subMap(first, first + entries.size()).clear();
            }
        }
        for (MembershipAt membership : added) {
            memberships.put(membership.index(), membership);
        }
    }

    /** Removes the memberships up to a new base. */
    void compactMemberships(long base) {
        memberships.headMap(base, true).clear();
    }
}
