package io.jangada.api;

import io.jangada.core.model.Membership;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The application state that a group replicates. Every node applies the same commands in the same order, so all nodes
 * have the same state.
 *
 * <pre>{@code
 * final class Counter implements StateMachine<Long> {
 *     private long sum;
 *
 *     public Long apply(long index, long term, byte[] command) {
 *         sum += ByteBuffer.wrap(command).getLong();
 *         return sum;
 *     }
 *
 *     long sum() {
 *         return sum;
 *     }
 * }
 * }</pre>
 *
 * <ul>
 *   <li><strong>Deterministic</strong>: the effect and the result of a command depend only on the command and the
 *       state. Do not use clocks, random numbers or the iteration order of hash tables.
 *   <li><strong>Exceptions</strong>: an exception in a call that changes the state stops this node
 *       ({@link NodeStatus.Health#FAILED}), because its state could differ from that of the others. Return a result for
 *       a command that every version rejects. Throw an exception for an unknown command, which a later version may
 *       execute.
 *   <li><strong>Threads</strong>: the node makes one call at a time, on one thread. Only {@link #validateProposal} and
 *       {@link #freesSpace} can be called by any thread. Use {@link RaftNode#read} to query the state.
 *   <li><strong>Storage</strong>: a state machine in memory implements {@link #snapshot} and {@link #restore}, or the
 *       node applies the whole log at each start. A durable one also implements {@link #lastApplied}.
 *   <li><strong>Wrappers</strong>: extend {@link ForwardingStateMachine}.
 * </ul>
 *
 * @param <R> the result of a command, which {@link RaftNode#propose} returns
 */
public interface StateMachine<R extends @Nullable Object> {

    /**
     * Returns the index of the last entry whose effects are in the state machine's own durable storage. Store it
     * atomically with these effects. The node then applies only later entries.
     *
     * <p>Returns 0 if the state is in memory: the node then restores it from its snapshot and log. Called once, at the
     * start.
     */
    default long lastApplied() {
        return 0;
    }

    /**
     * Returns the term of the entry {@link #lastApplied}, stored together with the index; 0 if it is unknown.
     *
     * <p>If a damaged disk has shortened the log to less than the state machine has applied, the node needs this term
     * to vote only for members that have the lost entries. Called once, at the start.
     */
    default long lastAppliedTerm() {
        return 0;
    }

    /**
     * Returns whether the node accepts this command while its disk is nearly full. Return true for commands that delete
     * data, and for those that clients need to do so. Otherwise clients cannot free space.
     *
     * <p>The command must be small and write little. This method is called by any thread and for any bytes that a
     * client proposes. It must be fast and must not throw an exception. The node calls it only while there is too
     * little space.
     */
    default boolean freesSpace(byte[] command) {
        return false;
    }

    /**
     * Checks a command before this node passes it to the log. Any exception rejects only this command, with a
     * {@link io.jangada.api.error.CommandRejectedException}. The default accepts all commands.
     *
     * <p>Called by the proposing thread, for any bytes. At the start, the node calls it with a single zero byte to
     * detect sessions, and can call it with commands of its log; an exception then rejects no proposal. It must be fast
     * and thread-safe, and must not modify the array. Check only the command: the state can change before it is
     * applied.
     */
    default void validateProposal(byte[] command) throws Exception {}

    /**
     * Applies a command and returns its result.
     *
     * @param index the index of the entry; greater than that of the previous command, with gaps for entries that are
     *     not commands
     * @param term the term of the entry
     * @param command the proposed bytes. The array is shared: do not modify it
     */
    R apply(long index, long term, byte[] command);

    /**
     * Applies a committed entry with a membership. All nodes make this call between the same commands, so it may change
     * the state. As with commands, there is no call for the entries in a restored snapshot.
     *
     * <p>A change of the voters has two entries, of which the first is {@linkplain Membership#isJoint joint}. Leaders
     * also write entries that only add the incarnations of members. The initial membership has no entry.
     */
    default void membershipApplied(long index, long term, Membership membership) {}

    /**
     * Called at least once before the first command after the recovery from a lost quorum, or after the start from a
     * backup. Acknowledged commands can be missing, so end all leases here. All nodes make this call between the same
     * commands.
     */
    default void groupRecovered(long index, long term) {}

    /**
     * Called before the group enters a new epoch, after a recovery or the start from a backup. Raise the counters of
     * ids in the state here. The default calls {@link #groupRecovered}. All nodes make this call between the same
     * commands. They then restore a snapshot of the state at the index {@code start}.
     *
     * @param start a number above all indexes and terms of the lost group, and below those of all later commands. It is
     *     the time of the majority in microseconds since 1970, unless the log is ahead of that time
     */
    default void epochStarted(long index, long term, long start) {
        groupRecovered(index, term);
    }

    /**
     * Returns the time of the earliest timer in the state, in milliseconds since 1970, or {@link Timers#NEVER}. When
     * {@link RaftNode#groupTime} reaches it, the leader writes that time to the log, for {@link #timeReached}.
     *
     * <p>Called after each batch, so it must be fast. {@link Timers} implements it.
     */
    default long nextTimerMillis() {
        return Timers.NEVER;
    }

    /**
     * Runs and removes the timers that are due at this time. All nodes make this call between the same commands and
     * with the same time, so it may change the state. It is possible that no timer is due.
     *
     * @param epochMillis the time of the group, in milliseconds since 1970. It can be less than in the previous call
     */
    default void timeReached(long index, long term, long epochMillis) {}

    /**
     * Called after a batch of calls to {@link #apply}: all entries up to {@code index} have been applied. The node
     * returns the results of the batch only after this call, so a state machine can write all its changes here at once.
     */
    default void batchApplied(long index) {}

    /**
     * Called after a batch, as {@link #batchApplied(long)}, but with the term. The node calls only this method, which
     * calls the other one by default. Override it to store the term for {@link #lastAppliedTerm}.
     *
     * @param index the index of the last applied entry, which need not be a command
     * @param term the term of that entry
     */
    default void batchApplied(long index, long term) {
        batchApplied(index);
    }

    /**
     * Returns the current state for a snapshot. Called between two batches, after {@link #batchApplied(long, long)}.
     * Commands and queries wait for this method. They also wait until the node has stored the result, unless it is
     * {@linkplain StateSnapshot#isFrozen frozen}.
     *
     * <p>The node closes a snapshot before it asks for the next one. An exception fails only this snapshot, so it must
     * leave the state unchanged.
     *
     * @return the state, or empty if the state machine does not support snapshots. The node then keeps its whole log
     */
    default Optional<StateSnapshot> snapshot() {
        return Optional.empty();
    }

    /**
     * Returns whether this state machine never writes to a file that it has put into a snapshot or received from one.
     * The node then shares such files through hard links, so a write would destroy the snapshot. The default is false:
     * the node copies them.
     */
    default boolean sharesSnapshotFiles() {
        return false;
    }

    /**
     * Replaces the whole state by a snapshot, which this or another node has taken.
     *
     * <p>A durable state machine does this atomically: after a crash, it has the old state or the new one.
     * {@link #lastApplied} then returns {@code index}.
     *
     * <p>For {@link RaftNode#rollBack}, the state is a backup, which can be of another version of the program:
     *
     * <ul>
     *   <li>To reject it, throw any exception. The leader tests the backup before any other member gets this call.
     *   <li>To undo that test, the leader restores its previous snapshot. So this method must work after it has thrown
     *       an exception, and with a lower index than in the previous call.
     *   <li>{@code index} is the position of the backup in this group's log, and not that at which it was taken.
     * </ul>
     *
     * @param index the index of the last entry whose effects are in the snapshot
     * @param term the term of that entry
     * @param state the bytes that {@link StateSnapshot#writeTo} has written, verified by checksums
     */
    default void restore(long index, long term, InputStream state) throws IOException {
        throw new UnsupportedOperationException("Cannot restore the snapshot at index " + index + ": "
                + getClass().getName() + " does not implement restore(). Implement it together with snapshot()");
    }

    /**
     * Replaces the whole state, as {@link #restore} does, by a snapshot that consists of files.
     *
     * @param files the files that {@link StateSnapshot#files} has returned, with the same names and contents, verified
     *     by checksums. They exist until this method returns: link or copy those that you need, and write to none. The
     *     files of a backup have no {@linkplain StateFile#path path}, so they must be copied
     */
    default void restoreFiles(long index, long term, List<StateFile> files) throws IOException {
        throw new UnsupportedOperationException("Cannot restore the snapshot at index " + index + ": "
                + getClass().getName() + " does not implement restoreFiles(). Implement it together with"
                + " StateSnapshot.files()");
    }

    /**
     * Returns the state from which the node computes a digest, to compare it with those of the other members. A member
     * that differs from the majority stops. Commands wait as they do for {@link #snapshot}. The node reads the result
     * only with {@link StateSnapshot#writeTo}. Several results and a snapshot can be open at once.
     *
     * <p>Equal states must write equal bytes on all members, also after a restore. If your snapshots do, return
     * {@code snapshot()}. If you maintain a hash of the state, write only that.
     *
     * @return the state, or always empty if this state machine is not compared
     */
    default Optional<StateSnapshot> stateForDigest() {
        return Optional.empty();
    }

    /**
     * Returns the format of {@link #stateForDigest}. Only members with equal formats are compared. The default is
     * {@link #stateMachineVersion}, so the first member with a new version is ready without a comparison, and warns of
     * that. Called once, at the start.
     */
    default int digestFormat() {
        return stateMachineVersion();
    }

    /**
     * Returns the version of this code for {@link RaftNode#lowestStateMachineVersion}: 0 or more. Raise it with each
     * new command. Called once, at the start.
     */
    default int stateMachineVersion() {
        return 0;
    }
}
