package io.jangada.core.role;

import io.jangada.core.event.Event;
import io.jangada.core.log.AppendCheck;
import io.jangada.core.model.Entry;
import io.jangada.core.model.EntryType;
import io.jangada.core.model.SpaceLevel;
import java.util.List;
import java.util.function.Predicate;

/**
 * Decides which commands a node accepts, depending on its free disk space.
 *
 * <ul>
 *   <li>A leader rejects commands as soon as the reserve is touched, so that terms, votes, memberships and the next
 *       snapshot always fit.
 *   <li>A follower accepts entries for longer. Then it ignores appends with commands, as if they were lost, and the
 *       leader repeats them until there is space.
 *   <li>If the leader cannot commit such a command without this follower, the follower accepts it after all. The
 *       command would block all later ones. The leader appends no more of them, because no quorum has space.
 *   <li>A follower treats the pieces of a backup like commands, but accepts the append that ends a restore. Only after
 *       that append can it remove the pieces from its log.
 *   <li>Both accept commands that free space until the disk is full. Otherwise no client could free any.
 * </ul>
 */
final class DiskSpace {
    private final Predicate<byte[]> freesSpace;
    private long pauseNanos;
    private SpaceLevel level = SpaceLevel.AMPLE;
    private boolean full;
    private boolean ignoredCommands;
    private long ignoredAtNanos;
    /** The command at which the log has stopped, and the time since when; 0 if there is none. */
    private long blockedIndex;

    private long blockedAtNanos;

    DiskSpace(Predicate<byte[]> freesSpace, long pauseNanos) {
        this.freesSpace = freesSpace;
        this.pauseNanos = pauseNanos;
    }

    void update(Event.Space space) {
        level = space.level();
        full = space.full();
        ignoredCommands = ignoredCommands && level == SpaceLevel.EXHAUSTED;
        blockedIndex = ignoredCommands ? blockedIndex : 0;
    }

    boolean isAmple() {
        return level == SpaceLevel.AMPLE;
    }

    /** Returns whether this node, as the leader, accepts the command. */
    boolean leaderAccepts(byte[] command) {
        return isAmple() || canFreeSpace(command);
    }

    /** Returns whether this node, as a follower, accepts the command from a client or from the leader. */
    boolean followerAccepts(byte[] command) {
        return level != SpaceLevel.EXHAUSTED || canFreeSpace(command);
    }

    boolean canFreeSpace(byte[] command) {
        return !full && freesSpace.test(command);
    }

    /**
     * Returns whether this node ignores an append. For a while after it has ignored commands, it also ignores probes:
     * after a response, the leader would send all the commands again at once.
     */
    boolean ignores(AppendCheck check, long leaderCommit, long nowNanos) {
        if (level != SpaceLevel.EXHAUSTED || (!full && endsRestore(check.fresh()))) {
            return false;
        }
        boolean needed = !full && leaderCommit < blockedIndex && nowNanos - blockedAtNanos >= pauseNanos / 4;
        for (Entry entry : check.fresh()) {
            if (entry.type() == EntryType.RESTORE
                    || (entry.type() == EntryType.COMMAND && !needed && !followerAccepts(entry.payload()))) {
                ignoredCommands = true;
                ignoredAtNanos = nowNanos;
                long index = entry.type() == EntryType.COMMAND ? entry.index() : 0;
                blockedAtNanos = index == blockedIndex ? blockedAtNanos : nowNanos;
                blockedIndex = index;
                return true;
            }
        }
        return check.fresh().isEmpty() && !needed && ignoredCommands && nowNanos - ignoredAtNanos < pauseNanos;
    }

    private static boolean endsRestore(List<Entry> entries) {
        for (int i = 1; i < entries.size(); i++) {
            if (entries.get(i - 1).type() == EntryType.RESTORE && entries.get(i).type() != EntryType.RESTORE) {
                return true;
            }
        }
        return false;
    }

    void setPauseNanos(long value) {
        pauseNanos = value;
    }
}
