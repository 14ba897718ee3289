package io.jangada.node.loop;

import static io.jangada.api.internal.GroupScope.inGroup;

import io.jangada.api.GroupId;
import io.jangada.api.internal.Addresses;
import io.jangada.api.internal.Extensions;
import io.jangada.api.spi.Transport;
import io.jangada.core.Raft;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.Message;
import io.jangada.core.model.Entry;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.step.Effects;
import io.jangada.core.step.WriteBatch;
import io.jangada.node.NodeConfig;
import io.jangada.node.apply.Applier;
import io.jangada.node.bootstrap.InstanceReport;
import io.jangada.node.compare.ReplicaChecks;
import io.jangada.node.disk.BackgroundWorker;
import io.jangada.node.disk.Journal;
import io.jangada.node.observe.Meters;
import io.jangada.node.request.CommandStages;
import io.jangada.node.request.OpenRequests;
import io.jangada.node.request.Request;
import io.jangada.node.thread.Outbox;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out the effects of each step of the core: sends messages, and passes work to the workers. */
public final class EffectExecutor<R> {
    private static final Logger LOG = LoggerFactory.getLogger(EffectExecutor.class);
    private static final long APPLY_BYTES = 4 << 20;
    private static final long MAX_QUEUED_ENTRIES = 10_000;

    final ReplicaChecks checks;
    private final GroupId group;
    private final Raft raft;
    final Transport transport;
    private final Journal journal;
    private final Applier<R> applier;
    final BackgroundWorker background;
    private final OpenRequests<R> requests;
    private final DeferredMessages deferred;
    private final CommandStages stages;
    private final long maxQueuedBytes;

    /** The applied index of the core at the start. The applier reaches it without this class. */
    private final long startIndex;
    /** The last index that has been passed to the applier. */
    private volatile long passedToApplier;

    private boolean identityIsUncommitted;
    private final Map<NodeId, String> newAddresses = new HashMap<>();
    LongSupplier delayNanos = () -> -1;
    Consumer<Effects.ReadReady> onRead = read -> {};
    private boolean silent;
    private Outbox outbox = new Outbox();
    private BiConsumer<String, Throwable> onFailure = (what, cause) -> {};

    public EffectExecutor(
            NodeConfig config,
            Raft raft,
            Transport transport,
            Journal journal,
            Applier<R> applier,
            BackgroundWorker background,
            OpenRequests<R> requests,
            Meters meters,
            ReplicaChecks checks) {
        this.checks = checks;
        this.group = config.group();
        this.raft = raft;
        this.transport = transport;
        this.journal = journal;
        this.applier = applier;
        this.background = background;
        this.requests = requests;
        this.stages = new CommandStages(meters);
        this.maxQueuedBytes = Math.max(APPLY_BYTES, config.raft().limits().maxTailBytes());
        this.deferred = new DeferredMessages(this::transmit);
        this.startIndex = raft.status().commitIndex();
        this.passedToApplier = startIndex;
    }

    /** Sets the outbox of the rounds, and the receiver of the exceptions of the transport. */
    void handOverTo(Outbox ofRounds, BiConsumer<String, Throwable> failures) {
        outbox = ofRounds;
        onFailure = failures;
    }

    /** Passes a message to the transport at the end of the round. The protocol tolerates duplicates. */
    void send(Message message) {
        transmit(complete(message));
    }

    private void transmit(Message message) {
        if (silent) {
            return;
        }
        outbox.send(() -> {
            try {
                transport.send(group, Extensions.formFor(transport, message));
            } catch (Throwable e) {
                onFailure.accept("its transport threw an exception. A transport must drop what it cannot send", e);
            }
        });
    }

    /** Adds the replicas to a message, the applied index and the delay, which the core does not know. */
    private Message complete(Message message) {
        return raft.address(
                message instanceof HeartbeatResponse plain
                        ? new HeartbeatResponse(
                                plain.from(),
                                plain.to(),
                                plain.term(),
                                plain.round(),
                                plain.lastLogIndex(),
                                applier.appliedIndex(),
                                delayNanos.getAsLong())
                        : message);
    }

    /**
     * Returns the number of committed entries that the state machine has not applied. Those in the snapshot of the
     * start do not count: the node would reject its first commands while it restores even a small state. Thread-safe.
     */
    long unapplied() {
        return passedToApplier - Math.max(startIndex, applier.appliedIndex());
    }

    void execute(Effects effects, long nowNanos) {
        WriteBatch write = effects.write();
        if (write != null) {
            journal.submit(write, outbox);
        }
        for (int i = 0; i < effects.messages().size(); i++) {
            send(effects.messages().get(i));
        }
        for (int i = 0; i < effects.promises().size(); i++) {
            var promise = effects.promises().get(i);
            // The receiver is the replica that has asked, even if another one replaces it before the write ends.
            deferred.add(complete(promise.message()), promise.afterSequence());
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
            onRead.accept(effects.readReady().get(i));
        }
        passReachedRequests();
        if (!effects.isRoutine()) {
            executeRare(effects, nowNanos);
        }
        if (effects.membership() != null || (identityIsUncommitted && effects.applyTo() > 0)) {
            connectToMembers();
        }
    }

    private void executeRare(Effects effects, long nowNanos) {
        effects.loads().forEach(background::load);
        effects.repairReads().forEach(background::readForRepair);
        for (var chunk : effects.readChunks()) {
            if (!checks.holds(chunk)) {
                background.readChunk(chunk);
            }
        }
        effects.stageChunks()
                .forEach(chunk -> checks.receivesSnapshot(chunk.snapshot().index()));
        effects.stageChunks().forEach(chunk -> background.stageChunk(chunk, applier.isWitness()));
        effects.refused().forEach(refused -> requests.refused(refused, nowNanos));
        effects.changesRefused().forEach(refused -> requests.changes().refused(refused, nowNanos));
        effects.transfersEnded().forEach(ended -> requests.transfers().ended(ended, raft.status()));
        effects.warnings()
                .forEach(warning ->
                        LOG.warn(inGroup("node {}: {}"), raft.status().self(), warning));
    }

    /** Runs the comparisons. Returns the time of the next call. */
    long runChecks(NodeLoop<?> loop, long nowNanos) {
        return loop.failure() == null ? checks.run(new CheckActions(loop, this, background), nowNanos) : Long.MAX_VALUE;
    }

    /** Passes the members to the transport. */
    public void connectToMembers() {
        Membership members = raft.knownMembership();
        identityIsUncommitted =
                members.identity() != raft.status().currentMembership().identity();
        newAddresses
                .entrySet()
                .removeIf(each -> Addresses.same(
                        each.getValue(), members.infoOf(each.getKey()).address()));
        if (silent) {
            transport.members(group, Membership.ofVoters(raft.status().self()));
        } else if (!members.isNone()) {
            transport.members(
                    group,
                    newAddresses.isEmpty()
                            ? members
                            : InstanceReport.withAddresses(members, newAddresses::getOrDefault));
        }
    }

    /** Stops or resumes all messages and connections. Those of a copy would replace the connections of its original. */
    void setSilent(boolean value) {
        if (silent != value) {
            silent = value;
            connectToMembers();
        }
    }

    /** Makes the transport use these addresses until the membership has them. */
    void connectTo(Map<NodeId, String> addresses) {
        if (!addresses.isEmpty()) {
            newAddresses.putAll(addresses);
            connectToMembers();
        }
    }

    /** Passes the reads whose index is committed, and the finished membership changes, to the applier. */
    void passReachedRequests() {
        for (Request.Read<?> read = requests.reads().takeReached(passedToApplier);
                read != null;
                read = requests.reads().takeReached(passedToApplier)) {
            applier.read(read, outbox);
        }
        if (requests.changes().size() > 0) {
            requests.changes()
                    .committed(raft.membershipAt(passedToApplier), passedToApplier, raft::termAt)
                    .forEach(change -> applier.read(change, outbox));
        }
    }

    /** Passes a read to the applier, which runs it after all entries that it has got. */
    void afterCommitted(Request.Read<?> read) {
        read.readIndex = passedToApplier;
        applier.read(read, outbox);
    }

    private void install(SnapshotMeta snapshot) {
        requests.proposals().coveredBySnapshot(snapshot);
        applier.install(snapshot, outbox);
        passedToApplier = snapshot.index();
    }

    private void passToApplier(long toIndex) {
        List<Request.Propose<R>> proposals =
                requests.proposals().takeCommitted(passedToApplier + 1, toIndex, raft::termAt);
        stages.committed(proposals);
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
    void abandon() {
        deferred.clear();
        if (applier.hasFailed()) {
            // A skip needs a failure of each member, and the last one could not commit the command alone.
            raft.lastMessages().forEach(this::send);
        }
    }
}
