package io.jangada.testkit.sim;

import io.jangada.api.ClusterId;
import io.jangada.core.model.Entry;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.LogIdentity;
import io.jangada.storage.LogOptions;
import io.jangada.storage.SegmentedLog;
import io.jangada.testkit.disk.SimDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** The logs of all leaders of a group, one for each term. Each leader has the entries that were committed before. */
final class ModelLeaders {
    static final Membership MEMBERS = Membership.ofVoters(NodeId.of(1), NodeId.of(2), NodeId.of(3));

    private static final int MAX_REPLACED = 8;
    private static final byte[] OTHER_LOG = otherLog();

    private final SimRandom chance;
    private final int maxPayloadBytes;
    /** The logs by term. Term 0 has an empty one. */
    private final List<List<Entry>> logs = new ArrayList<>(List.of(List.of()));

    private long commitIndex;

    ModelLeaders(SimRandom chance) {
        this.chance = chance;
        this.maxPayloadBytes = chance.pick(List.of(300, 1_000, 3_000));
        elect();
    }

    long term() {
        return logs.size() - 1L;
    }

    /** Returns the leader of the current term: node 2 or 3. */
    NodeId leader() {
        return NodeId.of(2 + term() % 2);
    }

    long commitIndex() {
        return commitIndex;
    }

    long lastIndex() {
        return logOf(term()).size();
    }

    private List<Entry> logOf(long term) {
        return logs.get((int) term);
    }

    /** Starts the next term. Its leader may lack some entries that are not committed. */
    void elect() {
        long kept = chance.between(Math.max(commitIndex, lastIndex() - MAX_REPLACED), lastIndex());
        logs.add(new ArrayList<>(entries(term(), 0, kept)));
        logOf(term()).add(Entry.noOp(kept + 1, term()));
    }

    /** Appends a command or a membership. */
    void append() {
        long index = lastIndex() + 1;
        logOf(term())
                .add(
                        chance.chance(0.1)
                                ? Entry.membership(index, term(), MEMBERS)
                                : Entry.command(index, term(), command()));
    }

    /** Returns random bytes, or sometimes a part of a log file: a command can have any content. */
    private byte[] command() {
        int length = chance.below(maxPayloadBytes);
        if (chance.chance(0.1)) {
            int from = chance.below(OTHER_LOG.length - length);
            return Arrays.copyOfRange(OTHER_LOG, from, from + length);
        }
        byte[] command = new byte[length];
        new Random(chance.next()).nextBytes(command);
        return command;
    }

    /** Returns a segment of a log in another folder. */
    private static byte[] otherLog() {
        SimDisk disk = new SimDisk("other");
        LogOptions options = LogOptions.DEFAULT.withSegmentBytes(128 << 10).deterministic(1);
        try (SegmentedLog log = SegmentedLog.open(disk, new LogIdentity(new ClusterId(1), NodeId.of(1)), options)) {
            for (long index = 1; index <= 600; index++) {
                log.write(new WriteBatch(index, null, WriteBatch.KEEP_ALL, List.of(Entry.noOp(index, 1))));
            }
            log.sync();
            return disk.contents("0000000000000001.log");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Commits some of the open entries. */
    void commit() {
        commitIndex = chance.between(commitIndex, lastIndex());
    }

    /** Returns the entries of the leader of this term, after one index and up to another. */
    List<Entry> entries(long term, long afterIndex, long toIndex) {
        return logOf(term).subList((int) afterIndex, (int) toIndex);
    }

    /** Returns the position with this index in the current log. */
    LogPosition position(long index) {
        return new LogPosition(
                index, index == 0 ? 0 : logOf(term()).get((int) index - 1).term());
    }

    /** Returns whether the leader of this term has an entry with this position. */
    boolean has(long term, LogPosition entry) {
        if (entry.index() == 0) {
            return true;
        }
        return term <= term()
                && entry.index() <= logOf(term).size()
                && logOf(term).get((int) entry.index() - 1).term() == entry.term();
    }

    /** Returns whether a leader has created this entry. */
    boolean hasCreated(Entry entry) {
        return has(entry.term(), new LogPosition(entry.index(), entry.term()))
                && logOf(entry.term()).get((int) entry.index() - 1).equals(entry);
    }

    /** Returns the last index, at most this one, up to which the log of this term equals the current one. */
    long lastShared(long term, long index) {
        long shared = Math.min(index, lastIndex());
        while (!has(term, position(shared))) {
            shared--;
        }
        return shared;
    }

    /** Returns an empty snapshot of a committed entry. */
    SnapshotMeta snapshot(long index) {
        return new SnapshotMeta(index, position(index).term(), new MembershipAt(0, MEMBERS), 0, 0);
    }
}
