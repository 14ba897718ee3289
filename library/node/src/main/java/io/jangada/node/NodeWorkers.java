package io.jangada.node;

import io.jangada.api.StateMachine;
import io.jangada.api.Witness;
import io.jangada.api.spi.Clock;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.protocol.Raft;
import io.jangada.node.apply.Applier;
import io.jangada.node.apply.StartState;
import io.jangada.node.apply.StateRestorer;
import io.jangada.node.apply.Stores;
import io.jangada.node.bootstrap.InstanceSetup;
import io.jangada.node.compare.LocalDigests;
import io.jangada.node.disk.BackgroundWorker;
import io.jangada.node.disk.Journal;
import io.jangada.node.disk.LogReads;
import io.jangada.node.disk.SnapshotWorker;
import io.jangada.node.folder.FolderMarks;
import io.jangada.node.host.GroupTransport;
import io.jangada.node.observe.Meters;
import io.jangada.node.observe.Observers;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.OpenRequests;
import io.jangada.node.thread.CallbackExecutor;
import org.jspecify.annotations.Nullable;

/** Starts the core from the stored state, and creates the workers of a node, which reach the loop through its inbox. */
record NodeWorkers<R extends @Nullable Object>(
        Clock clock,
        Inbox<R> inbox,
        OpenRequests<R> requests,
        CallbackExecutor callbacks,
        Observers observers,
        Meters meters,
        Raft raft,
        FolderMarks marks,
        LocalDigests digests,
        LogReads log,

        Journal journal,
        Applier<R> applier,
        BackgroundWorker background,
        SnapshotWorker snapshots) {

    static <R extends @Nullable Object> NodeWorkers<R> create(
            NodeConfig config,
            LocalNode.Ports ports,
            StateMachine<R> stateMachine,
            long seed,
            @Nullable GroupTransport host,
            @Nullable InstanceSetup setup) {
        Clock clock = ports.clock();
        CallbackExecutor callbacks = new CallbackExecutor(host == null ? null : config.group());
        OpenRequests<R> requests = new OpenRequests<>(config, (seed << 32) + 1);
        Inbox<R> inbox = new Inbox<>(
                config.inboxCapacity(), host == null ? null : host.memory(), requests.proposals()::memoryBytes);
        Observers observers = new Observers(callbacks);
        Meters meters = new Meters(clock, callbacks.group());

        Stores stores = new Stores(ports.storage(), ports.snapshots(), clock);
        LogPosition applied = StateRestorer.trustedPosition(stateMachine, stores);
        StartState start = StartState.of(ports.storage().recovered(), ports.snapshots(), stateMachine, applied)
                .committedTo(ports.storage().recoveredCommitIndex());
        Raft raft = stateMachine instanceof Witness
                ? Raft.startWitness(config.raft(), start.recovered(), seed, clock.nanoTime())
                : Raft.start(config.raft(), start.recovered(), seed, clock.nanoTime());
        // If the log is damaged, the commit index is less than the state machine has applied.
        MembershipAt membership = start.membershipAtStart(config.raft())
                .orElseGet(() -> raft.membershipAt(raft.status().commitIndex()));

        LocalDigests digests = new LocalDigests(stateMachine, inbox::wake, clock);
        SnapshotWorker snapshots = new SnapshotWorker(
                ports.snapshots(),
                inbox,
                observers,
                meters,
                digests,
                start.recovered().snapshot());
        var background = new BackgroundWorker(stores.log(), ports.snapshots(), inbox, observers, meters);
        FolderMarks marks = new FolderMarks(setup == null ? null : setup.folder(), background::submit, inbox);
        Journal journal = host == null
                ? new Journal(ports.storage(), inbox, meters, clock)
                : host.journalFor(ports.storage(), inbox, meters, clock);
        var used = new Applier.Parts(stores, marks, digests, snapshots, meters);
        Applier<R> applier = new Applier<>(config, stateMachine, start, membership, inbox, used);
        return new NodeWorkers<>(
                clock,
                inbox,
                requests,
                callbacks,
                observers,
                meters,
                raft,
                marks,
                digests,
                stores.log(),
                journal,
                applier,
                background,
                snapshots);
    }
}
