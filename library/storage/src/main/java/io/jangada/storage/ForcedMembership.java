package io.jangada.storage;

import io.jangada.api.spi.Storage;
import io.jangada.core.membership.Succession;
import io.jangada.core.model.Entry;
import io.jangada.core.model.HardState;
import io.jangada.core.model.LogBase;
import io.jangada.core.model.LogState;
import io.jangada.core.model.MemberInfo;
import io.jangada.core.model.Membership;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.Promised;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.model.TermStart;
import io.jangada.core.step.WriteBatch;
import io.jangada.storage.disk.Disk;
import io.jangada.storage.snapshot.SnapshotRecovery;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Gives a stopped node a new membership without agreement of the group, after a majority of its members is lost for
 * good.
 *
 * <p>This is unsafe. Committed entries that did not reach this node are lost. Entries that it has become committed,
 * even if they were not. An old member that starts again forms a second group until it reaches this one. So
 * administrators must first compare the results of {@link #describe} for all survivors, choose the one with the highest
 * last term and index, and never start the others again with their folders.
 */
public final class ForcedMembership {
    private ForcedMembership() {}

    /**
     * The content of the folder of a stopped node.
     *
     * @param hardState the latest term and vote
     * @param firstIndex the first entry in the log
     * @param lastIndex the last entry, in the log or covered by the snapshot
     * @param lastTerm the term of that entry, 0 if there is none
     * @param snapshot the newest intact snapshot, null if there is none
     * @param missing what the node may have acknowledged after {@code lastIndex} and has lost through damage; a forced
     *     membership gives up these entries
     * @param membership the latest membership and its index; null if neither log nor snapshot has one, so that of the
     *     configuration applies
     */
    public record Survivor(
            LogIdentity owner,
            long incarnation,
            HardState hardState,
            long firstIndex,
            long lastIndex,
            long lastTerm,
            @Nullable SnapshotMeta snapshot,
            @Nullable MembershipAt membership,
            Promised missing) {

        /**
         * Returns the number of entries after the snapshot. Entries up to the snapshot were committed. For later ones
         * the folder does not show that.
         */
        public long entriesAfterSnapshot() {
            return lastIndex - (snapshot == null ? 0 : snapshot.index());
        }

        /** Returns the lowest term in which a membership can be forced. */
        public long nextTerm() {
            return Math.max(hardState.term(), lastTerm) + 1;
        }
    }

    /**
     * Returns the content of this folder. Changes nothing, and does not repair damage.
     *
     * @throws StorageRefusedException if the folder is in use
     */
    public static Survivor describe(Path folder) throws IOException {
        try (StoppedLog log = StoppedLog.open(folder, true)) {
            return survivor(log);
        }
    }

    /** Returns the content of this folder as {@link #describe(Path)} does. */
    public static Survivor describe(Disk disk) throws IOException {
        try (StoppedLog log = StoppedLog.read(disk)) {
            return survivor(log);
        }
    }

    /**
     * Returns a membership in which only these members of another one remain, as voters. If it omits a member, its
     * identity names the other one as its predecessor, whose nodes stop when they reach the new group. The group then
     * skips the terms that the lost members may have used.
     *
     * @throws IllegalArgumentException if one of them is not a member
     */
    public static Membership only(Membership before, List<NodeId> voters) {
        SortedMap<NodeId, MemberInfo> info = new TreeMap<>();
        for (NodeId voter : voters) {
            if (!before.isMember(voter)) {
                throw new IllegalArgumentException(
                        "Node " + voter + " is not a member of the group. Its members are " + before.members());
            }
            info.put(voter, before.infoOf(voter));
        }
        long identity =
                voters.containsAll(before.members()) ? before.identity() : Succession.after(before.identity(), 0);
        return new Membership(voters, List.of(), List.of(), new TreeMap<>(), info, identity);
    }

    /** Appends a membership as {@link #append(Disk, LogOptions, Membership, long)} does. */
    public static Survivor append(Path folder, Membership membership, long newTerm) throws IOException {
        requireVoter(StoppedLog.ownerOf(folder), membership);
        try (StoppedLog log = StoppedLog.open(folder, false)) {
            return append(log, membership, newTerm);
        }
    }

    /**
     * Durably appends the membership as the next entry, in a new term without a vote. Returns the new content of the
     * folder.
     *
     * <p>This can be repeated, also after a failure. It then needs a higher term, and appends another entry.
     *
     * @throws IllegalArgumentException if the membership is joint or does not have this node as a voter, or if the node
     *     knows this term or a higher one
     */
    public static Survivor append(Disk disk, LogOptions options, Membership membership, long newTerm)
            throws IOException {
        requireVoter(StoppedLog.ownerOf(disk), membership);
        try (StoppedLog log = StoppedLog.open(disk, options)) {
            return append(log, membership, newTerm);
        }
    }

    private static void requireVoter(LogIdentity owner, Membership membership) {
        if (membership.isJoint() || !membership.voters().contains(owner.node())) {
            throw new IllegalArgumentException("cannot force voters " + membership.voters() + " and outgoing voters "
                    + membership.outgoing() + ": this node, " + owner.node()
                    + ", must be a voter, and there must be no outgoing voters");
        }
    }

    private static Survivor append(StoppedLog stopped, Membership membership, long newTerm) throws IOException {
        LogIdentity owner = stopped.owner();
        Storage log = stopped.log();
        Survivor before = survivor(stopped);
        if (newTerm < before.nextTerm()) {
            throw new IllegalArgumentException("cannot use term " + newTerm + ": this node knows term "
                    + (before.nextTerm() - 1) + ". Use " + before.nextTerm() + " or a higher term");
        }
        SnapshotMeta snapshot = before.snapshot();
        LogBase base = snapshot != null && !contains(log.recovered(), snapshot)
                ? new LogBase(snapshot.index(), snapshot.term(), true)
                : null;
        long index = before.lastIndex() + 1;
        log.write(new WriteBatch(
                1,
                new HardState(newTerm, NodeId.NONE),
                base,
                WriteBatch.KEEP_ALL,
                List.of(Entry.membership(index, newTerm, membership)),
                Promised.NOTHING,
                WriteBatch.SalvageFate.DROP));
        log.sync();
        return new Survivor(
                owner,
                before.incarnation(),
                new HardState(newTerm, NodeId.NONE),
                base != null ? index : before.firstIndex(),
                index,
                newTerm,
                snapshot,
                new MembershipAt(index, membership),
                Promised.NOTHING);
    }

    private static Survivor survivor(StoppedLog stopped) throws IOException {
        LogIdentity owner = stopped.owner();
        Storage log = stopped.log();
        LogState state = log.recovered();
        SnapshotMeta snapshot;
        try (SnapshotFiles snapshots =
                SnapshotFiles.open(stopped.home(), SnapshotOptions.DEFAULT, SnapshotRecovery.Needed.ALWAYS)) {
            snapshots.requireReach();
            snapshot = snapshots.newest().orElse(null);
        }
        if (snapshot != null && !contains(state, snapshot)) {
            return new Survivor(
                    owner,
                    log.incarnation(),
                    state.hardState(),
                    snapshot.index() + 1,
                    snapshot.index(),
                    snapshot.term(),
                    snapshot,
                    snapshot.membership(),
                    state.promised());
        }
        List<MembershipAt> inLog = state.memberships();
        MembershipAt inSnapshot = snapshot == null ? null : snapshot.membership();
        return new Survivor(
                owner,
                log.incarnation(),
                state.hardState(),
                state.firstIndex(),
                state.lastIndex(),
                termOf(state, state.lastIndex()),
                snapshot,
                inLog.isEmpty() ? inSnapshot : inLog.get(inLog.size() - 1),
                state.promised());
    }

    /**
     * Returns whether the log contains the last entry of the snapshot. If not, a crash came between the installation of
     * the snapshot and the reset of the log. The snapshot was committed, so it replaces the log.
     */
    private static boolean contains(LogState log, SnapshotMeta snapshot) {
        return snapshot.index() <= log.lastIndex() && termOf(log, snapshot.index()) == snapshot.term();
    }

    private static long termOf(LogState log, long index) {
        long term = log.prevTerm();
        for (TermStart run : log.terms()) {
            term = run.index() <= index ? run.term() : term;
        }
        return term;
    }
}
