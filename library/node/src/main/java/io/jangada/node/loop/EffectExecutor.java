package io.jangada.node.loop;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.core.event.Effects;
import io.jangada.core.membership.Epochs;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.protocol.Raft;
import io.jangada.core.step.WriteBatch;
import io.jangada.node.NodeConfig;
import io.jangada.node.apply.Applier;
import io.jangada.node.disk.BackgroundWorker;
import io.jangada.node.disk.Journal;
import io.jangada.node.life.Connections;
import io.jangada.node.request.OpenRequests;
import io.jangada.node.request.Request;
import io.jangada.node.thread.Outbox;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the effects of each step of the core: sends messages, and passes work to the workers. */
public final class EffectExecutor<R> {
    private static final Logger LOG = LoggerFactory.getLogger(EffectExecutor.class);
    private static final long APPLY_BYTES = 4 << 20;
    private static final long MAX_QUEUED_ENTRIES = 10_000;

    private final Raft raft;
    private final Connections connections;
    private final Journal journal;
    private final Applier<R> applier;
    private final BackgroundWorker background;
    private final OpenRequests<R> requests;
    private final DeferredMessages deferred;
    private final long maxQueuedBytes;

    /** The applied index of the core at the start, or that of a snapshot which can include the jump to an epoch. */
    private volatile long startIndex;
    /** The last index that has been passed to the applier. */
    private volatile long passedToApplier;

    private Outbox outbox = new Outbox();

    public EffectExecutor(
            NodeConfig config,
            Raft raft,
            Connections connections,
            Journal journal,
            Applier<R> applier,
            BackgroundWorker background,
            OpenRequests<R> requests) {
        this.raft = raft;
        this.connections = connections;
        this.journal = journal;
        this.applier = applier;
        this.background = background;
        this.requests = requests;
        this.maxQueuedBytes = Math.max(APPLY_BYTES, config.raft().limits().maxTailBytes());
        this.deferred = new DeferredMessages(this::send);
        this.startIndex = raft.status().commitIndex();
        this.passedToApplier = startIndex;
    }

    void handOverTo(Outbox ofRounds) {
        outbox = ofRounds;
    }

    void configure(NodeConfig config) {
        applier.setSnapshotPolicy(config.snapshots());
    }

    /** Passes a message to the transport at the end of the round. The protocol tolerates duplicates. */
    void send(Message message) {
        connections.send(message, outbox);
    }

    /**
     * Returns the number of committed entries that the state machine has not applied. Those in the snapshot of the
     * start do not count: the node would reject its first commands while it restores even a small state. Thread-safe.
     */
    public long unapplied() {
        return passedToApplier - Math.max(startIndex, applier.appliedIndex());
    }

    /**
     * @param complete adds to a message what the core does not know
     * @param toDuty gets the effects that a duty handles
     */
    void execute(Effects effects, UnaryOperator<Message> complete, Consumer<Object> toDuty, long nowNanos) {
        WriteBatch write = effects.write();
        if (write != null) {
            journal.submit(write, outbox);
        }
        for (int i = 0; i < effects.messages().size(); i++) {
            send(complete.apply(effects.messages().get(i)));
        }
        for (int i = 0; i < effects.promises().size(); i++) {
            var promise = effects.promises().get(i);
            // The receiver is the replica that has asked, even if another one replaces it before the write ends.
            deferred.add(complete.apply(promise.message()), promise.afterSequence());
        }
        for (int i = 0; i < effects.appended().size(); i++) {
            var position = effects.appended().get(i);
            requests.proposals().appended(position, passedToApplier);
            requests.changes().appended(position);
        }
        if (write != null) {
            requests.proposals().written(write.entries(), passedToApplier);
            requests.changes().written(write.entries());
        }
        SnapshotMeta install = effects.install();
        if (install != null && install.index() > passedToApplier) {
            install(install);
        }
        if (effects.applyTo() > passedToApplier) {
            passToApplier(effects.applyTo());
        }
        for (int i = 0; i < effects.readReady().size(); i++) {
            requests.reads().confirmed(effects.readReady().get(i));
            toDuty.accept(effects.readReady().get(i));
        }
        passReachedRequests();
        if (!effects.isRoutine()) {
            executeRare(effects, toDuty, nowNanos);
        }
        connections.update(effects);
    }

    private void executeRare(Effects effects, Consumer<Object> toDuty, long nowNanos) {
        effects.loads().forEach(background::load);
        effects.repairReads().forEach(background::readForRepair);
        effects.readChunks().forEach(toDuty);
        // The duty must know of an arriving snapshot before a piece of it is stored.
        effects.stageChunks().forEach(chunk -> toDuty.accept(chunk.snapshot()));
        effects.stageChunks().forEach(chunk -> background.stageChunk(chunk, applier.isWitness()));
        effects.refused().forEach(refused -> requests.refused(refused, nowNanos));
        effects.changesRefused().forEach(refused -> requests.changes().refused(refused, nowNanos));
        effects.transfersEnded().forEach(ended -> requests.transfers().ended(ended, raft.status()));
        effects.warnings()
                .forEach(warning ->
                        LOG.warn(inGroup("node {}: {}"), raft.status().self(), warning));
    }

    /** Passes the reads whose index is committed, and the finished membership changes, to the applier. */
    void passReachedRequests() {
        for (Request.Read<?> read = requests.reads().takeReached(passedToApplier);
                read != null;
                read = requests.reads().takeReached(passedToApplier)) {
            applier.read(read, outbox);
        }
        if (requests.changes().size() > 0 && !raft.awaitsEpoch()) {
            requests.changes()
                    .committed(raft.membershipAt(passedToApplier), passedToApplier, raft::termAt)
                    .forEach(change -> applier.read(change, outbox));
        }
    }

    /** Passes a read to the applier, which runs it after all entries that it has got. */
    public void afterCommitted(Request.Read<?> read) {
        read.readIndex = passedToApplier;
        applier.read(read, outbox);
    }

    private void install(SnapshotMeta snapshot) {
        requests.proposals().coveredBySnapshot(snapshot);
        applier.install(snapshot, outbox);
        startIndex = Epochs.isInEpoch(snapshot.index()) ? snapshot.index() : startIndex;
        passedToApplier = snapshot.index();
    }

    private void passToApplier(long toIndex) {
        List<Request.Propose<R>> proposals =
                requests.proposals().takeCommitted(passedToApplier + 1, toIndex, raft::termAt);
        if (raft.awaitsEpoch()) {
            requests.proposals().ignoreCommittedTerm();
        }
        applier.stages().committed(proposals);
        // If the state machine lags far behind, it reads the entries from the disk, so that they do not fill the
        // memory.
        boolean lagging = unapplied() > MAX_QUEUED_ENTRIES || applier.isMemoryShort(maxQueuedBytes);
        List<Entry> entries = lagging ? List.of() : raft.entries(passedToApplier + 1, toIndex, APPLY_BYTES);
        applier.commit(toIndex, entries, proposals, outbox);
        raft.entriesTaken(toIndex);
        journal.committed(toIndex, outbox);
        passedToApplier = toIndex;
    }

    /** Sends the messages that waited for these writes. */
    void persisted(long sequence) {
        deferred.persisted(sequence);
    }

    /** Drops the messages that wait for the disk, because the node has failed. */
    void abandon(UnaryOperator<Message> complete) {
        deferred.clear();
        if (applier.hasFailed()) {
            // A skip needs a failure of each member, and the last one could not commit the command alone.
            raft.lastMessages().forEach(message -> send(complete.apply(message)));
        }
    }
}
