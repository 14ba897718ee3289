package io.jangada.api;

import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.PeerProgress;
import io.jangada.core.model.SnapshotMeta;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A running member of a Raft group, which replicates the commands of a {@link StateMachine}.
 *
 * <pre>{@code
 * CompletableFuture<Long> sum = node.propose(command);       // replicates a command
 * CompletableFuture<Long> current = node.read(counter::sum); // queries the state machine
 * }</pre>
 *
 * <ul>
 *   <li><strong>Threads</strong>: all methods are thread-safe. All return at once, except {@link #close} and those that
 *       save or restore a backup without a future. Futures complete on threads of the node, so a dependent action must
 *       not block, least of all to wait for this node.
 *   <li><strong>Errors</strong>: a future fails with a {@link io.jangada.api.error.RaftException}. Its method
 *       {@link io.jangada.api.error.RaftException#safeToRetry safeToRetry} returns whether to send the same request
 *       again.
 *   <li><strong>Arguments</strong>: a null argument causes a {@link NullPointerException} and an invalid one an
 *       {@link IllegalArgumentException}, both in the thread of the caller and with the name of the argument.
 * </ul>
 *
 * @param <R> the result of a command
 */
public interface RaftNode<R extends @Nullable Object> extends AutoCloseable {

    /**
     * Replicates a command and returns the result of this node's state machine.
     *
     * <p>The future completes when the command is durable on a majority of the voters and applied on this node. A later
     * {@link #read} on this node therefore includes it. A follower forwards the command to the leader.
     *
     * <p>The commands of one node take effect in the order of their calls, or fail. A failed command does not stop the
     * later ones. Cancelling the future does not withdraw the command.
     *
     * <p>The future fails with an {@link io.jangada.api.error.OutcomeUnknownException} if the command could still take
     * effect, for example after its timeout. A change of the leader alone rarely causes that. Repeat it only if it may
     * take effect twice, or use {@code io.jangada.session.Session}.
     *
     * @param command the bytes for {@link StateMachine#apply}, which are copied
     */
    CompletableFuture<R> propose(byte[] command);

    /**
     * Replicates a command, as {@link #propose(byte[])} does, with a time limit of its own.
     *
     * @param timeout the time until the future fails, instead of the request timeout of this node
     * @throws UnsupportedOperationException if this class of nodes does not implement the method
     */
    default CompletableFuture<R> propose(byte[] command, Duration timeout) {
        throw new UnsupportedOperationException(getClass() + " has no time limits for single commands");
    }

    /**
     * Replicates a command, as {@link #propose(byte[])} does, and reports its position in the leader's log.
     *
     * <p>The position is known long before the command is committed. The command takes effect if and only if the entry
     * that is applied at this index has this term. So the node does not propose it again if a later leader replaces
     * that entry.
     *
     * @param appended called at most once, on a thread of the node; must not block. It is not called if the command is
     *     rejected, or if its outcome becomes unknown before its position is known
     */
    CompletableFuture<R> propose(byte[] command, Consumer<? super LogPosition> appended);

    /**
     * Replicates a command, as {@link #propose(byte[])} does, and returns its result with the index and the term of its
     * entry.
     *
     * @throws UnsupportedOperationException if this class of nodes does not implement the method
     */
    default CompletableFuture<ResultAt<R>> proposeForPosition(byte[] command) {
        throw new UnsupportedOperationException(getClass() + " does not report the positions of commands");
    }

    /**
     * Replicates several commands, which costs less than a call for each of them.
     *
     * <p>Each command has an outcome of its own, and they take effect in the order of the list.
     *
     * <ul>
     *   <li>If this node appends them as the leader, no other command comes between them.
     *   <li>If its leadership moves first, it forwards them to the next leader. They stay together if they fit into one
     *       message: 4,096 commands, and the larger of {@code maxCommandBytes} and {@code maxAppendBytes}. Otherwise
     *       other commands can come between them, as in the batch of a follower.
     *   <li>If this node led at the call, commands that are lost from the log of a deposed leader fail with a
     *       {@link io.jangada.api.error.NotLeaderException}.
     * </ul>
     *
     * @param commands the commands, which are copied
     * @return the futures of the commands, in the order of the list
     * @throws IllegalArgumentException if the node cannot queue that many commands
     */
    default List<CompletableFuture<R>> proposeAll(List<byte[]> commands) {
        return commands.stream().map(this::propose).toList();
    }

    /**
     * Waits until everything before this call is applied on this node:
     *
     * <ul>
     *   <li>every command that was acknowledged before this call, on any node, and
     *   <li>every command that was proposed on this node before this call, unless it fails. A command with an unknown
     *       outcome can still take effect later.
     * </ul>
     *
     * <p>{@link #readBarrier} waits only for the first. Returns the index that the state machine has then applied at
     * least. This call writes nothing to the log and is always safe to retry.
     *
     * <p>Call this after the node has become the leader and before you act on its state: a new leader may not have
     * applied all committed commands yet. If the node then appends a command or a membership change and the next leader
     * discards it, the call fails instead of being repeated. Prefer {@link #whileLeading}, which also rejects the
     * commands of a node that has already lost its leadership.
     *
     * @param timeout the time until the future fails
     * @throws UnsupportedOperationException if this class of nodes does not implement the method
     */
    default CompletableFuture<Long> barrier(Duration timeout) {
        throw new UnsupportedOperationException(getClass() + " has no barriers");
    }

    /**
     * Waits until the state machine of this node includes every command that was acknowledged before this call, on any
     * node. Returns the index that the state machine has then applied at least.
     *
     * <p>A query after that is linearizable. This call writes nothing to the log and is always safe to retry.
     */
    CompletableFuture<Long> readBarrier();

    /**
     * Queries the state machine with the level {@link ReadLevel#LINEARIZABLE}: the result includes every command that
     * was acknowledged before this call, on any node.
     *
     * @param query runs on the thread that applies commands, so it needs no locks. Commands wait for it: keep it short.
     *     If it throws an exception, the future fails with that exception
     */
    <Q extends @Nullable Object> CompletableFuture<Q> read(Supplier<? extends Q> query);

    /** Queries the state machine, as {@link #read(Supplier)} does, with another consistency. */
    <Q extends @Nullable Object> CompletableFuture<Q> read(ReadLevel level, Supplier<? extends Q> query);

    /**
     * Changes the members of the group. Any node accepts the call and forwards it to the leader.
     *
     * <p>The future completes with the new membership when all steps are finished, committed, and applied on this node.
     * A {@link io.jangada.core.model.MembershipStep.AddVoter} is finished when the new member votes.
     *
     * <p>The future fails with a {@link io.jangada.api.error.ChangeRefusedException}, which says what to do, or with an
     * {@link io.jangada.api.error.OutcomeUnknownException}. In the latter case, see {@link #status} for the current
     * membership. A change with {@link MembershipChange#ifAt} is always safe to retry.
     *
     * <pre>{@code
     * MembershipStep add = new MembershipStep.AddVoter(NodeId.of(4), MemberInfo.at("10.0.0.4:7000"));
     * node.changeMembership(MembershipChange.of(add), Duration.ofMinutes(5));
     * }</pre>
     *
     * @param timeout the time until the future fails. Adding a voter takes as long as sending it the whole state
     */
    CompletableFuture<MembershipAt> changeMembership(MembershipChange change, Duration timeout);

    /**
     * Transfers leadership from this node to another voter, and returns the new leader. Commands that arrive during the
     * transfer wait for the new leader, but at most for the longest election timeout. A transfer to the node that
     * already leads completes at once. If another voter wins the election, the result is not the target.
     *
     * <p>The future fails with a {@link io.jangada.api.error.NotLeaderException} if this node is not the leader, and
     * with a {@link io.jangada.api.error.TransferFailedException} if the transfer failed. This node then remains the
     * leader.
     *
     * @param target the new leader, or {@link NodeId#NONE} for the voter with the most complete log
     * @param timeout the time after which the transfer is aborted. An election timeout is enough for a target that does
     *     not lag behind
     */
    CompletableFuture<NodeId> transferLeadership(NodeId target, Duration timeout);

    /**
     * Asks the leader to transfer its leadership, and returns the new leader. Any node accepts the call, and repeats
     * the request until it sees the target lead. The leader waits while the target is unfit to lead, for example with a
     * full disk.
     *
     * <p>The future fails with a {@link io.jangada.api.error.TransferFailedException} if the target is no voter that
     * may lead, and with an {@link io.jangada.api.error.OutcomeUnknownException} after the timeout. The request waits
     * for a target that is being added as a voter.
     *
     * <p>Cancelling the future, or {@link #abortTransfer} on this node, ends the request. A transfer that the leader
     * has already started can still complete.
     *
     * @param target the new leader, or {@link NodeId#NONE} for any other voter than the current leader
     * @throws UnsupportedOperationException if this class of nodes does not implement the method
     */
    default CompletableFuture<NodeId> requestTransfer(NodeId target, Duration timeout) {
        throw new UnsupportedOperationException(getClass() + " cannot request transfers");
    }

    /**
     * Adds a job that starts once in each term in which this node leads, after it has applied all commands of earlier
     * leaders. If the node already leads, the job starts for the current term.
     *
     * <pre>{@code
     * node.whileLeading(leadership -> {
     *     Future<?> task = executor.submit(() -> assignWork(leadership));
     *     leadership.ended().thenRun(() -> task.cancel(true));
     * });
     * }</pre>
     *
     * @param job called on a thread of the node; must not block. If it throws an exception, the node logs it and still
     *     leads
     * @return the registration. Closing it ends and removes the job
     * @throws UnsupportedOperationException if this class of nodes does not implement the method
     */
    default Observation whileLeading(Consumer<? super Leadership<R>> job) {
        throw new UnsupportedOperationException(getClass() + " has no jobs for leaders");
    }

    /**
     * Aborts the leadership transfer that this node runs, if there is one. Also fails the open calls of
     * {@link #requestTransfer} on this node with a {@link io.jangada.api.error.TransferFailedException}.
     */
    void abortTransfer();

    /**
     * Ends the leadership of this node at once, without choosing a new leader. The node does not stand in the next
     * election for a while. Prefer {@link #transferLeadership}, which interrupts clients for a shorter time.
     */
    CompletableFuture<Void> stepDown();

    /**
     * Takes a snapshot now. The future completes when the snapshot is durable. It fails with a
     * {@link io.jangada.api.error.SnapshotFailedException}, and the node continues with its whole log.
     */
    CompletableFuture<SnapshotMeta> takeSnapshot();

    /** Returns the newest snapshot of this node; empty if it has none, or if this class of nodes does not report it. */
    default Optional<SnapshotMeta> newestSnapshot() {
        return Optional.empty();
    }

    /**
     * Writes a backup with every command that was acknowledged before this call, on any node. Blocks until the file is
     * verified and durable. Only its owner can read it. If the call fails, there is no file.
     *
     * @param file must not exist
     * @return the index, term and size of the saved state
     * @throws io.jangada.api.error.RaftException for the reasons of {@link #openBackup}
     * @throws UnsupportedOperationException if this class of nodes does not implement the method
     */
    default SnapshotMeta backup(Path file) throws IOException {
        throw new UnsupportedOperationException(getClass() + " cannot write backups");
    }

    /**
     * Returns the content of a {@link #backup} as a stream, which the caller closes. The members first
     * {@linkplain #compareStates compare their states}. Reading fails if the node takes two more snapshots meanwhile.
     *
     * <p>The future fails if this node cannot reach a quorum, cannot take a snapshot, or is a
     * {@linkplain NodeStatus#isSuspect suspect}.
     *
     * @throws UnsupportedOperationException if this class of nodes does not implement the method
     */
    default CompletableFuture<InputStream> openBackup() {
        throw new UnsupportedOperationException(getClass() + " cannot write backups");
    }

    /**
     * Writes the state of this node as {@link #backup} does, but needs no quorum and compares nothing. So the file can
     * lack acknowledged commands, and can hold the state of a suspect.
     *
     * @throws io.jangada.api.error.RaftException if this node cannot take a snapshot
     * @throws UnsupportedOperationException if this class of nodes does not implement the method
     */
    default SnapshotMeta rescueState(Path file) throws IOException {
        throw new UnsupportedOperationException(getClass() + " cannot write backups");
    }

    /**
     * Replaces the state of the whole group by one of its own backups. Call this on the leader. Blocks until a majority
     * has the backup and this node has applied it. The other members follow, as with a command.
     *
     * <ul>
     *   <li>This node first saves the previous state with all acknowledged commands, as a backup in its data folder. A
     *       node without a folder uses {@code java.io.tmpdir}.
     *   <li>During the call, the group rejects commands with an {@link io.jangada.api.error.OverloadedException}. It
     *       serves reads from the previous state.
     *   <li>If the call fails, the state is unchanged, now and after any restart. The only exception is an
     *       {@link io.jangada.api.error.OutcomeUnknownException}: then either all members keep the previous state, or
     *       all get the new one.
     *   <li>The membership is unchanged. Log indexes continue, and exceed all in the backup.
     *   <li>The log of each member holds the whole backup until the member has applied it.
     * </ul>
     *
     * @param backup the content of a file from {@link #backup}. Another thread reads it. The caller closes it
     * @param timeout the time until the call fails, even if reading the stream blocks
     * @return the file with the previous state
     * @throws IOException if the backup is damaged, unreadable or not from this group, if the state machine rejects it,
     *     if the previous state cannot be saved, or if the calling thread is interrupted
     * @throws io.jangada.api.error.NotLeaderException if this node does not lead
     * @throws io.jangada.api.error.SnapshotFailedException if the time runs out, if the leader cannot take a snapshot
     *     of the previous state or read its log, or if the backup is over a million entries ahead of the log
     * @throws io.jangada.api.error.OverloadedException if another restore is running, or the disk is nearly full
     * @throws io.jangada.api.error.OutcomeUnknownException if the call ends while the backup is being committed or
     *     applied
     * @throws UnsupportedOperationException if this class of nodes does not implement the method
     */
    default Path rollBack(InputStream backup, Duration timeout) throws IOException {
        throw new UnsupportedOperationException(getClass() + " cannot restore snapshots");
    }

    /**
     * Compares the {@linkplain StateMachine#stateForDigest digests} of all members, after every command that was
     * acknowledged before this call. Commands continue meanwhile. A member that is silent for the request timeout is
     * missing in the result.
     *
     * <p>All members are missing if this node supplies no digests.
     *
     * @param timeout the time until the future fails. Each member reads its whole state
     * @throws UnsupportedOperationException if this class of nodes does not implement the method
     */
    default CompletableFuture<StateComparison> compareStates(Duration timeout) {
        throw new UnsupportedOperationException(getClass() + " cannot compare states");
    }

    /**
     * Asks all members except witnesses for their {@link StateMachine#stateMachineVersion}, and returns the lowest. A
     * member has version 0 if it does not answer within the request timeout. The future fails as that of
     * {@link #readBarrier} does.
     *
     * @throws UnsupportedOperationException if this class of nodes does not implement the method
     */
    default CompletableFuture<Integer> lowestStateMachineVersion() {
        throw new UnsupportedOperationException(getClass() + " does not report versions");
    }

    /**
     * Returns the version of each member, by the rules of {@link #lowestStateMachineVersion}.
     *
     * @throws UnsupportedOperationException if this class of nodes does not implement the method
     */
    default CompletableFuture<Map<NodeId, Integer>> stateMachineVersions() {
        throw new UnsupportedOperationException(getClass() + " does not report versions");
    }

    /**
     * Returns how far each other member has replicated the log of this leader, at most one heartbeat interval ago. On
     * other nodes, the list is empty.
     */
    List<PeerProgress> progress();

    /**
     * Returns the current values of the settings that {@link #reconfigure} changes.
     *
     * @throws UnsupportedOperationException if this class of nodes does not implement the method
     */
    default RuntimeSettings settings() {
        throw new UnsupportedOperationException(getClass() + " does not report its settings");
    }

    /**
     * Changes settings of this node until it is closed. Other nodes keep their settings, and open requests their
     * deadlines.
     *
     * <pre>{@code
     * node.reconfigure(settings -> settings.withRequestTimeout(Duration.ofSeconds(2)));
     * }</pre>
     *
     * @param change gets the current settings and returns the new ones, in the thread of the caller
     * @throws IllegalArgumentException if a value is invalid or the change is unsafe. No setting changes then
     * @throws UnsupportedOperationException if this class of nodes does not implement the method
     */
    default void reconfigure(UnaryOperator<RuntimeSettings> change) {
        throw new UnsupportedOperationException(getClass() + " cannot change its settings");
    }

    /**
     * Returns the current status of this node. A member that lags has an old membership. After {@link #readBarrier},
     * the status includes every change that had finished before that call.
     */
    NodeStatus status();

    /**
     * Adds a listener for changes of role, term, leader, membership, health and the condition of the disk, and for the
     * removal of this node. It is first called with the current status, and then with each change in order. The last
     * change is to {@link NodeStatus.Health#CLOSED}.
     *
     * <p>If more than 1,024 changes wait for a slow listener, the oldest are dropped. It always gets the latest one.
     *
     * @param listener called on a thread of the node; must not block
     */
    void onStatusChange(Consumer<NodeStatus> listener);

    /**
     * Removes a listener that was added with {@link #onStatusChange}. Changes that are being reported may still arrive.
     * Has no effect for an unknown listener.
     *
     * @throws UnsupportedOperationException if this class of nodes does not implement the method
     */
    default void removeStatusListener(Consumer<NodeStatus> listener) {
        throw new UnsupportedOperationException(getClass() + " cannot remove listeners");
    }

    /**
     * Adds an observer for events of one type, such as {@link NodeEvent.LeaderChanged}, a group of types, such as
     * {@link NodeEvent.Snapshot}, or all events, with {@link NodeEvent}.
     *
     * <p>A slow observer never delays the node. Up to 1,024 events wait for it. If there are more, the oldest are
     * dropped and counted ({@link Observation#droppedEvents}).
     *
     * @param observer called on a thread of the node, with one event at a time in order
     * @throws UnsupportedOperationException if this class of nodes does not implement the method
     */
    default <E extends NodeEvent> Observation observe(Class<E> type, Consumer<? super E> observer) {
        throw new UnsupportedOperationException(getClass() + " has no observers");
    }

    /**
     * Adds a listener for measurements. Without one, and without a recording of JFR, the node measures nothing.
     *
     * @throws UnsupportedOperationException if this class of nodes does not implement the method
     */
    default void addMetricsListener(MetricsListener listener) {
        throw new UnsupportedOperationException(getClass() + " has no metrics");
    }

    /** Removes a listener that was added with {@link #addMetricsListener}. Has no effect for an unknown listener. */
    default void removeMetricsListener(MetricsListener listener) {}

    /**
     * Returns the time of the majority of the voters, in whole milliseconds. Timers and sessions use it, so one wrong
     * clock changes nothing. It can decrease by a small correction, or if most clocks are set back.
     *
     * <p>The future is usually complete at once. This node first asks the voters if it has not done that in the last
     * minute, or if its clock has jumped. If too few answer within the request timeout, the future fails with a
     * {@link io.jangada.api.error.ReadTimeoutException}.
     *
     * @throws UnsupportedOperationException if this class of nodes does not implement the method
     */
    default CompletableFuture<Instant> groupTime() {
        throw new UnsupportedOperationException(getClass() + " does not know the time of its group");
    }

    /**
     * Returns the time since the last message of the current or previous leader. It is zero on the leader, and empty if
     * this node has not heard from a leader since its start.
     *
     * @throws UnsupportedOperationException if this class of nodes does not implement the method
     */
    default Optional<Duration> sinceLeaderContact() {
        throw new UnsupportedOperationException(getClass() + " does not record the contact with the leader");
    }

    /**
     * Stops this node. Open requests fail with a {@link io.jangada.api.error.NodeClosedException} or an
     * {@link io.jangada.api.error.OutcomeUnknownException}.
     *
     * <p>A leader that a builder has started first transfers its leadership, if another voter can take over. It waits
     * for that at most for the longest election timeout, or three seconds if that is less.
     *
     * <p>Returns when the threads of the node have ended and its files are closed, but after ten seconds at the latest.
     * If a callback, a query, the state machine or the disk has not returned by then, the log names it, and its thread
     * ends when it returns.
     *
     * @throws IllegalStateException if a thread of the node calls this method, for example in a callback. The node
     *     continues to run
     */
    @Override
    void close();
}
