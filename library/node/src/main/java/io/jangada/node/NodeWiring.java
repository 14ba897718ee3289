package io.jangada.node;

import io.jangada.api.StateMachine;
import io.jangada.api.Witness;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.Transport;
import io.jangada.core.Raft;
import io.jangada.core.model.LogPosition;
import io.jangada.core.model.MembershipAt;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.node.apply.Applier;
import io.jangada.node.apply.StartState;
import io.jangada.node.apply.StateRestorer;
import io.jangada.node.apply.Stores;
import io.jangada.node.bootstrap.InstanceSetup;
import io.jangada.node.compare.ComparisonBudget;
import io.jangada.node.compare.FolderMarks;
import io.jangada.node.compare.LocalDigests;
import io.jangada.node.compare.ReplicaChecks;
import io.jangada.node.disk.BackgroundWorker;
import io.jangada.node.disk.Journal;
import io.jangada.node.disk.SnapshotWorker;
import io.jangada.node.host.GroupTransport;
import io.jangada.node.loop.CurrentConfig;
import io.jangada.node.loop.EffectExecutor;
import io.jangada.node.loop.InboxWriter;
import io.jangada.node.loop.LoopMeter;
import io.jangada.node.loop.LoopReports;
import io.jangada.node.loop.LoopTimers;
import io.jangada.node.loop.NodeLifecycle;
import io.jangada.node.loop.NodeLoop;
import io.jangada.node.loop.NodeParts;
import io.jangada.node.observe.Meters;
import io.jangada.node.observe.Observers;
import io.jangada.node.observe.RecentDelays;
import io.jangada.node.request.AppendListeners;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.OpenRequests;
import io.jangada.node.thread.CallbackExecutor;
import io.jangada.node.thread.UserCalls;
import org.jspecify.annotations.Nullable;

/** Creates the parts of a {@link LocalNode}, and connects them. */
final class NodeWiring<R extends @Nullable Object> {
    final CurrentConfig config;
    final Clock clock;
    final Inbox<R> inbox;
    final Observers observers;
    final Meters meters;
    final BackgroundWorker background;
    final Applier<R> applier;
    final NodeLoop<R> loop;
    final NodeLifecycle<R> lifecycle;
    final InboxWriter<R> writer;
    final ReplicaChecks checks;
    final CallbackExecutor callbacks;

    NodeWiring(
            NodeConfig given,
            LocalNode.Ports ports,
            StateMachine<R> stateMachine,
            long seed,
            @Nullable InstanceSetup setup) {
        NodeConfig initial = given.withRaft(given.raft().withFreesSpace(UserCalls.freesSpace(stateMachine)));
        Transport transport = ports.transport();
        GroupTransport host = transport instanceof GroupTransport shared ? shared : null;
        this.clock = ports.clock();
        this.callbacks = new CallbackExecutor(host == null ? null : initial.group());
        this.inbox = new Inbox<>(initial.inboxCapacity(), host == null ? null : host.memory());
        this.config = new CurrentConfig(initial, host != null, next -> inbox.report(new Inbox.Reconfigured(next)));
        this.observers = new Observers(callbacks);
        this.meters = new Meters(clock, callbacks.group());

        Stores stores = new Stores(ports.storage(), ports.snapshots(), clock);
        LogPosition applied = StateRestorer.trustedPosition(stateMachine, stores);
        StartState start = StartState.of(ports.storage().recovered(), ports.snapshots(), stateMachine, applied)
                .committedTo(ports.storage().recoveredCommitIndex());
        Raft raft = stateMachine instanceof Witness
                ? Raft.startWitness(initial.raft(), start.recovered(), seed, clock.nanoTime())
                : Raft.start(initial.raft(), start.recovered(), seed, clock.nanoTime());
        // If the log is damaged, the commit index is less than the state machine has applied.
        MembershipAt membership = start.membershipAtStart(initial.raft())
                .orElseGet(() -> raft.membershipAt(raft.status().commitIndex()));

        LocalDigests digests = new LocalDigests(stateMachine, inbox::wake, clock);
        ComparisonBudget budget = host == null ? new ComparisonBudget() : host.budget();
        this.background = new BackgroundWorker(stores.log(), ports.snapshots(), inbox, observers, meters);
        FolderMarks marks = new FolderMarks(setup == null ? null : setup.folder(), background::submit, inbox);
        SnapshotMeta newest = start.recovered().snapshot();
        SnapshotWorker snapshots = new SnapshotWorker(ports.snapshots(), inbox, observers, meters, digests, newest);
        Journal journal = new Journal(ports.storage(), inbox, meters, clock);
        var used = new Applier.Parts(stores, marks, digests, snapshots, meters);
        this.applier = new Applier<>(initial, stateMachine, start, membership, inbox, used);
        var shared = new ReplicaChecks.Parts(inbox, ports.snapshots(), observers, callbacks, budget, marks, clock);
        this.checks = new ReplicaChecks(raft, config::current, digests, applier.skipSurvey(), shared, seed);

        OpenRequests<R> requests = new OpenRequests<>(initial, (seed << 32) + 1);
        EffectExecutor<R> executor =
                new EffectExecutor<>(initial, raft, transport, journal, applier, background, requests, meters, checks);
        LoopReports reports = new LoopReports(initial, observers, meters);
        LoopMeter meter = new LoopMeter(initial, requests.proposals(), executor, transport, meters);
        LoopTimers timers = host == null
                ? new LoopTimers(raft, new RecentDelays(), journal)
                : host.timersFor(raft, inbox, journal, applier, reports, meter);
        this.loop = new NodeLoop<>(
                initial, inbox, requests, executor, applier, reports, meter, timers, callbacks, clock, setup, seed);

        AppendListeners listeners = new AppendListeners(callbacks);
        NodeParts<R> parts = new NodeParts<>(
                initial.raft().self(), loop, journal, applier, background, snapshots, callbacks, listeners, clock);
        this.lifecycle = new NodeLifecycle<>(parts);
        this.writer = new InboxWriter<>(config, inbox, parts, lifecycle);
        executor.connectToMembers();
    }
}
