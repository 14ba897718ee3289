package io.jangada.core.event;

import io.jangada.core.message.Message;
import io.jangada.core.message.RepairRequest;
import io.jangada.core.message.SnapshotRequest;
import io.jangada.core.model.ChangeRefusal;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.step.TransferOutcome;
import io.jangada.core.step.WriteBatch;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The effects of one step. The caller must carry them out in this order:
 *
 * <ol>
 *   <li>{@link #write()}: write to the log, in the order of the sequence numbers. Report {@link Event.Persisted} when
 *       the batch is durable.
 *   <li>{@link #messages()}: send at once, even before the write is durable.
 *   <li>{@link #promises()}: send each message only after the write that it names is durable.
 *   <li>{@link #install()}: replace the state of the state machine by this snapshot.
 *   <li>{@link #applyTo()}: apply all entries up to this index. They are committed, and durable on this node.
 *   <li>{@link #loads()} and {@link #repairReads()}: read entries from the log. Report {@link Event.Loaded} and
 *       {@link Event.ReadForRepair}.
 *   <li>{@link #readChunks()} and {@link #stageChunks()}: read and store pieces of snapshots. Report
 *       {@link Event.ChunkRead} and {@link Event.ChunkStaged}.
 *   <li>{@link #appended()}, {@link #readReady()}, {@link #refused()}, {@link #changesRefused()} and
 *       {@link #transfersEnded()}: report the results to the clients.
 *   <li>{@link #membership()}: pass the new membership to the transport.
 *   <li>{@link #warnings()}: write to the operator's log.
 *   <li>{@link #stop()}: stop this node.
 * </ol>
 *
 * <p>Not thread-safe. An instance can be reused after {@link #clear()}.
 */
public final class Effects {

    /**
     * A message that depends on a write.
     *
     * @param afterSequence the {@link WriteBatch#sequence} that must be durable before the message is sent
     */
    public record Promise(Message message, long afterSequence) {}

    /**
     * Requests entries to send to a follower or to compare with a leader's, from {@code fromIndex} to {@code toIndex}
     * inclusive: as many as fit into {@code maxBytes}, but at least one.
     */
    public record Load(NodeId peer, long term, long fromIndex, long toIndex, int maxBytes) {}

    /**
     * Requests entries for a node with a damaged disk, up to {@code toIndex} inclusive: as many as fit into
     * {@code maxBytes}, but at least one. Intact entries after a gap of this log count as well.
     */
    public record RepairRead(RepairRequest request, long toIndex, int maxBytes) {}

    /**
     * Reports that a proposal was appended, but is not committed yet. It succeeds if and only if the entry that is
     * applied at this index has this term.
     */
    public record Appended(long requestId, long index, long term) {}

    /**
     * Reports that a state machine may serve a read as soon as it has applied this index.
     *
     * @param validUntilNanos the end of the leader's lease. If the state machine has not computed the result before
     *     that time, discard it and start the read again. {@link #FOR_EVER} if a majority has confirmed the read
     */
    public record ReadReady(long requestId, long index, long validUntilNanos) {
        /** The value of {@code validUntilNanos} for a read without a time limit. */
        public static final long FOR_EVER = Long.MAX_VALUE;

        public ReadReady(long requestId, long index) {
            this(requestId, index, FOR_EVER);
        }
    }

    /** Requests a piece of a snapshot for a follower, from {@code offset} and at most {@code maxBytes} long. */
    public record ReadChunk(NodeId peer, long term, SnapshotMeta snapshot, long offset, int maxBytes) {}

    /** Reports that a membership change was rejected without any effect. */
    public record ChangeRefused(long requestId, ChangeRefusal reason) {}

    /** Reports the end of a leadership transfer or of a requested step-down. */
    public record TransferEnded(long requestId, TransferOutcome outcome) {}

    /**
     * Reports that a request was rejected without any effect.
     *
     * @param leader the probable leader, or {@link NodeId#NONE} if it is unknown
     */
    public record Refused(long requestId, Refusal reason, NodeId leader) {}

    /** The lists that most steps leave empty. */
    private static final class Rare {
        final List<Load> loads = new ArrayList<>();
        final List<RepairRead> repairReads = new ArrayList<>();
        final List<ReadChunk> readChunks = new ArrayList<>();
        final List<Refused> refused = new ArrayList<>();
        final List<String> warnings = new ArrayList<>();
        final List<SnapshotRequest> stageChunks = new ArrayList<>();
        final List<ChangeRefused> changesRefused = new ArrayList<>();
        final List<TransferEnded> transfersEnded = new ArrayList<>();
    }

    private final List<Message> messages = new ArrayList<>();
    private final List<Promise> promises = new ArrayList<>(0);
    private final List<Appended> appended = new ArrayList<>(0);
    private final List<ReadReady> readReady = new ArrayList<>();
    private @Nullable SnapshotMeta install;
    private @Nullable MembershipAt membership;
    private @Nullable String stop;
    private @Nullable WriteBatch write;
    private long applyTo;
    private @Nullable Rare rare;

    private Rare rare() {
        if (rare == null) {
            rare = new Rare();
        }
        return rare;
    }

    /** Returns true only if all lists except messages, promises, appended proposals and ready reads are empty. */
    public boolean isRoutine() {
        return rare == null;
    }

    public void write(WriteBatch batch) {
        if (write != null) {
            throw new IllegalStateException("two writes in one step: " + write + " and " + batch);
        }
        write = batch;
    }

    public void send(Message message) {
        messages.add(message);
    }

    public void promise(Message message, long afterSequence) {
        promises.add(new Promise(message, afterSequence));
    }

    public void applyTo(long index) {
        applyTo = Math.max(applyTo, index);
    }

    public void load(Load load) {
        rare().loads.add(load);
    }

    public void readForRepair(RepairRead read) {
        rare().repairReads.add(read);
    }

    public void appended(long requestId, long index, long term) {
        appended.add(new Appended(requestId, index, term));
    }

    public void readReady(long requestId, long index) {
        readReady.add(new ReadReady(requestId, index));
    }

    public void refuse(long requestId, Refusal reason, NodeId leader) {
        rare().refused.add(new Refused(requestId, reason, leader));
    }

    public void readReady(long requestId, long index, long validUntilNanos) {
        readReady.add(new ReadReady(requestId, index, validUntilNanos));
    }

    public void readChunk(ReadChunk request) {
        rare().readChunks.add(request);
    }

    public void stageChunk(SnapshotRequest request) {
        rare().stageChunks.add(request);
    }

    public void install(SnapshotMeta snapshot) {
        install = snapshot;
    }

    public void membership(MembershipAt present) {
        membership = present;
    }

    public void changeRefused(long requestId, ChangeRefusal reason) {
        rare().changesRefused.add(new ChangeRefused(requestId, reason));
    }

    public void transferEnded(long requestId, TransferOutcome outcome) {
        rare().transfersEnded.add(new TransferEnded(requestId, outcome));
    }

    /** Reports a problem that needs an operator, although the node continues. */
    public void warn(String text) {
        rare().warnings.add(text);
    }

    /** Stops the node. The reason tells the user what to do. */
    public void stop(String reason) {
        stop = reason;
    }

    public @Nullable WriteBatch write() {
        return write;
    }

    public List<Message> messages() {
        return messages;
    }

    public List<Promise> promises() {
        return promises;
    }

    /** Returns the last index to apply, or 0 if there is nothing to apply. */
    public long applyTo() {
        return applyTo;
    }

    public List<Load> loads() {
        return new ArrayList<>(rare().loads);
    }

    public List<RepairRead> repairReads() {
        return new ArrayList<>(rare().repairReads);
    }

    public List<Appended> appended() {
        return appended;
    }

    public List<ReadReady> readReady() {
        return readReady;
    }

    public List<Refused> refused() {
        return rare().refused;
    }

    public List<ReadChunk> readChunks() {
        return new ArrayList<>(rare().readChunks);
    }

    /** Returns the pieces of a snapshot to store, in this order. */
    public List<SnapshotRequest> stageChunks() {
        return rare().stageChunks;
    }

    /** Returns the snapshot that replaces the state of the state machine, or null. */
    public @Nullable SnapshotMeta install() {
        return install;
    }

    /** Returns the new membership, or null if it has not changed. */
    public @Nullable MembershipAt membership() {
        return membership;
    }

    public List<ChangeRefused> changesRefused() {
        return rare().changesRefused;
    }

    public List<TransferEnded> transfersEnded() {
        return rare().transfersEnded;
    }

    public List<String> warnings() {
        return rare().warnings;
    }

    /** Returns the reason why this node must stop, or null. */
    public @Nullable String stop() {
        return stop;
    }

    public void clear() {
        if (rare != null) {
            List.of(rare.loads, rare.repairReads, rare.readChunks, rare.stageChunks)
                    .forEach(List::clear);
            List.of(rare.refused, rare.changesRefused, rare.transfersEnded, rare.warnings)
                    .forEach(List::clear);
        }
        install = null;
        membership = null;
        stop = null;
        messages.clear();
        promises.clear();
        appended.clear();
        readReady.clear();
        write = null;
        applyTo = 0;
    }
}
