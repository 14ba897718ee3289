package io.jangada.node;

import static io.jangada.core.message.StateNotice.Kind.CLOCK;
import static io.jangada.core.message.StateNotice.Kind.CLOCK_QUERY;
import static io.jangada.core.message.StateNotice.Kind.COMPUTING;
import static io.jangada.core.message.StateNotice.Kind.DIGEST;
import static io.jangada.core.message.StateNotice.Kind.DIGEST_OF_COPY;
import static io.jangada.core.message.StateNotice.Kind.DIGEST_QUERY;
import static io.jangada.core.message.StateNotice.Kind.MARK_REQUEST;
import static io.jangada.core.message.StateNotice.Kind.NO_DIGEST;
import static io.jangada.core.message.StateNotice.Kind.SKIP;
import static io.jangada.core.message.StateNotice.Kind.SKIP_QUERY;
import static io.jangada.core.message.StateNotice.Kind.VERSION;
import static io.jangada.core.message.StateNotice.Kind.VERSION_QUERY;
import static io.jangada.node.duty.DutySlot.always;
import static io.jangada.node.duty.DutySlot.none;
import static io.jangada.node.duty.DutySlot.onUse;
import static io.jangada.node.duty.DutySlot.when;

import io.jangada.api.StateMachine;
import io.jangada.api.Timers;
import io.jangada.api.spi.Clock;
import io.jangada.api.spi.SnapshotStore;
import io.jangada.api.spi.Transport;
import io.jangada.core.event.Effects;
import io.jangada.core.message.HeartbeatResponse;
import io.jangada.core.message.RepairResponse;
import io.jangada.core.model.MembershipChange;
import io.jangada.core.model.NodeId;
import io.jangada.core.model.SnapshotMeta;
import io.jangada.core.notice.Notice;
import io.jangada.core.protocol.Raft;
import io.jangada.node.apply.Applier;
import io.jangada.node.apply.CallWatchdog;
import io.jangada.node.bootstrap.InstanceSetup;
import io.jangada.node.bootstrap.InstanceTransport;
import io.jangada.node.compare.ComparisonBudget;
import io.jangada.node.compare.ReleaseSurvey;
import io.jangada.node.compare.ReplicaChecks;
import io.jangada.node.compare.ReportSurvey;
import io.jangada.node.compare.VersionSurvey;
import io.jangada.node.disk.BackgroundWorker;
import io.jangada.node.duty.Duties;
import io.jangada.node.duty.DutySlot;
import io.jangada.node.host.GroupTransport;
import io.jangada.node.leadership.AutomaticTransfers;
import io.jangada.node.leadership.Fitness;
import io.jangada.node.leadership.JobStarts;
import io.jangada.node.leadership.Lateness;
import io.jangada.node.leadership.ProgramMessages;
import io.jangada.node.leadership.SessionUpgrade;
import io.jangada.node.life.Connections;
import io.jangada.node.life.InstanceDriver;
import io.jangada.node.life.OwnReport;
import io.jangada.node.life.PeerSurvey;
import io.jangada.node.life.Standing;
import io.jangada.node.loop.CommandAdmission;
import io.jangada.node.loop.CommandForwarder;
import io.jangada.node.loop.CoreSteps;
import io.jangada.node.loop.EffectExecutor;
import io.jangada.node.loop.LoopReports;
import io.jangada.node.loop.LoopTimers;
import io.jangada.node.loop.NodeLoop;
import io.jangada.node.loop.QueueGauges;
import io.jangada.node.loop.RequestSubmitter;
import io.jangada.node.observe.LeaderJobs;
import io.jangada.node.observe.RecentDelays;
import io.jangada.node.observe.Slowness;
import io.jangada.node.repair.SkipSurvey;
import io.jangada.node.repair.UnreadableEntries;
import io.jangada.node.request.AppendListeners;
import io.jangada.node.request.GroupOperation;
import io.jangada.node.request.Inbox;
import io.jangada.node.request.OpenRequests;
import io.jangada.node.restore.EpochStart;
import io.jangada.node.restore.OriginSurvey;
import io.jangada.node.restore.Restores;
import io.jangada.node.running.CurrentConfig;
import io.jangada.node.running.InboxWriter;
import io.jangada.node.running.NodeLifecycle;
import io.jangada.node.running.NodeParts;
import io.jangada.node.thread.OpenCalls;
import io.jangada.node.thread.UserCalls;
import io.jangada.node.time.ClockSurvey;
import io.jangada.node.time.GroupTime;
import io.jangada.node.time.TimeEntries;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates the parts of a {@link LocalNode}, each after those that it uses, and lists the duties. */
final class NodeWiring<R extends @Nullable Object> {

    final NodeWorkers<R> workers;
    final CurrentConfig config;
    final Standing standing;
    final @Nullable PeerSurvey survey;
    final ReplicaChecks checks;
    final DutySlot<ReleaseSurvey> releases;
    final GroupTime time;
    final DutySlot<OriginSurvey> origins;
    final DutySlot<ReportSurvey> memberReports;
    final DutySlot<ProgramMessages> messages = onUse(ProgramMessages::new);
    final AtomicReference<@Nullable Supplier<byte[]>> reportSource = new AtomicReference<>();
    final NodeLoop<R> loop;
    final NodeLifecycle<R> lifecycle;
    final InboxWriter<R> writer;

    private final Transport transport;
    private final @Nullable GroupTransport host;
    private final OpenRequests<R> requests;
    private final LeaderJobs<R> jobs;
    private final InstanceDriver driver;
    private final EffectExecutor<R> executor;
    private final Fitness fitness;
    private final RecentDelays lateness;
    private final LoopReports reports;
    private final DutySlot<VersionSurvey> versions;
    private final DutySlot<Restores> restores;

    /** All work of a node beside the protocol, in the order of a run. A new feature is one more line. */
    private Duties duties(long firstId) {
        Inbox<R> inbox = workers.inbox();
        Applier<R> applier = workers.applier();
        BackgroundWorker background = workers.background();
        return new Duties(
                restores,
                origins.receiving(Notice.OriginQuery.class, Notice.Origin.class),
                when(workers.raft()::awaitsEpoch, () -> new EpochStart(applier, time)),
                survey == null ? none() : always(survey).receiving(MembershipChange.class),
                always(checks)
                        .receiving(MARK_REQUEST, DIGEST_QUERY, COMPUTING, NO_DIGEST, DIGEST, DIGEST_OF_COPY)
                        .receiving(Notice.TableDigest.class, Effects.ReadChunk.class, SnapshotMeta.class),
                versions.receiving(VERSION_QUERY, VERSION),
                releases.receiving(Notice.ReleaseQuery.class, Notice.Release.class),
                memberReports.receiving(Notice.ReportQuery.class, Notice.Report.class),
                messages.receiving(Notice.Program.class),
                always(new ClockSurvey(time, workers.clock(), firstId)).receiving(CLOCK_QUERY, CLOCK),
                when(applier.sessions()::needsUpgrade, () -> new SessionUpgrade(applier)),
                when(() -> applier.skipWait().current() != null, () -> new SkipSurvey(applier, inbox))
                        .receiving(SKIP_QUERY, SKIP),
                when(
                                () -> applier.unreadable() != null || background.hasUnreadable(),
                                () -> new UnreadableEntries(applier, background, workers.log()))
                        .receiving(RepairResponse.class),
                always(driver).receiving(Effects.ReadReady.class),
                when(() -> host == null, () -> new Lateness(lateness)),
                always(new AutomaticTransfers(fitness, workers.clock()))
                        .receiving(Notice.Transfer.class, GroupOperation.Transfer.class, HeartbeatResponse.class),
                when(
                        () -> !jobs.isEmpty() && !applier.isWitness(),
                        () -> new JobStarts(jobs, requests.proposals()::committedTerm, executor::afterCommitted)),
                when(() -> applier.nextTimerMillis() != Timers.NEVER, () -> new TimeEntries(applier, time)),
                when(
                        workers.meters()::isOn,
                        () -> new QueueGauges(requests.proposals(), executor, reports, transport, workers.meters())));
    }

    NodeWiring(NodeConfig given, LocalNode.Ports ports, StateMachine<R> stateMachine, long seed) {
        NodeConfig initial = configFor(stateMachine, given);
        InstanceSetup setup = ports.transport() instanceof InstanceTransport both ? both.setup() : null;
        this.transport = ports.transport() instanceof InstanceTransport both ? both.transport() : ports.transport();
        this.host = transport instanceof GroupTransport shared ? shared : null;
        this.workers = NodeWorkers.create(initial, ports, stateMachine, seed, host, setup);
        Raft raft = workers.raft();
        Clock clock = workers.clock();
        Inbox<R> inbox = workers.inbox();
        Applier<R> applier = workers.applier();
        // Ids must differ between nodes and runs, even if their seeds are close together.
        long firstId = new SplittableRandom(seed).nextLong() >>> 2;
        this.config = new CurrentConfig(initial, host != null, next -> inbox.report(new Inbox.Reconfigured(next)));
        this.requests = workers.requests();

        Connections connections = new Connections(
                initial.group(), raft, transport, inbox, host == null ? (message, outbox) -> false : host::collects);
        OwnReport own = setup == null
                ? null
                : new OwnReport(setup, raft, initial.raft().options().incarnation(), firstId);
        this.standing =
                new Standing(raft, own, workers.marks(), connections, applier, workers.callbacks(), clock.nanoTime());
        BooleanSupplier successor = host == null ? () -> false : host::seesSuccessor;
        this.survey = own == null
                ? null
                : new PeerSurvey(
                        own,
                        new PeerSurvey.Parts(standing, connections, workers.marks(), inbox, applier, clock, successor));
        ComparisonBudget budget = host == null ? new ComparisonBudget() : host.budget();
        this.versions = onUse(() -> new VersionSurvey(workers.digests().version(), firstId));
        this.releases = onUse(() -> new ReleaseSurvey(firstId));
        this.checks = new ReplicaChecks(
                config::current, workers.digests(), partsOfChecks(ports.snapshots(), budget), versions, firstId);
        this.driver =
                new InstanceDriver(standing, survey, checks.verdict(), budget, applier::appliedIndex, inbox, firstId);
        this.restores = onUse(() -> new Restores(applier, inbox));
        this.origins = onUse(() -> new OriginSurvey(workers.marks().atStart()));
        this.memberReports = onUse(() -> new ReportSurvey(inbox, workers.callbacks(), reportSource, firstId));
        this.time = new GroupTime(clock, inbox);
        this.jobs = new LeaderJobs<>(standing.status(), workers.callbacks());

        this.executor = new EffectExecutor<>(
                initial, raft, connections, workers.journal(), applier, workers.background(), requests);
        var admission = new CommandAdmission(initial, inbox, requests.proposals(), executor, applier, clock);
        this.lateness = host == null ? new RecentDelays() : host.lateness();
        Slowness slowness = new Slowness(lateness, workers.journal().syncs());
        this.fitness = new Fitness(raft, standing, slowness, applier, admission::rejects);
        this.reports = new LoopReports(initial, workers.observers(), workers.meters());
        NodeParts<R> parts = loopWith(initial, admission, firstId);
        this.loop = parts.loop();
        this.lifecycle = new NodeLifecycle<>(parts);
        this.writer = new InboxWriter<>(config, inbox, parts, lifecycle, admission, requests, jobs, restores);
        connections.connectToMembers();
    }

    private static NodeConfig configFor(StateMachine<?> machine, NodeConfig given) {
        return given.withRaft(given.raft().withFreesSpace(UserCalls.freesSpace(machine)));
    }

    private NodeParts<R> loopWith(NodeConfig initial, CommandAdmission admission, long firstId) {
        Raft raft = workers.raft();
        Clock clock = workers.clock();
        Inbox<R> inbox = workers.inbox();
        Applier<R> applier = workers.applier();
        var forwarder = new CommandForwarder(initial.raft(), requests.proposals(), applier, time);
        var submitter =
                new RequestSubmitter<>(initial, inbox, requests, applier, standing, admission, forwarder, clock);

        NodeId self = initial.raft().self();
        AppendListeners listeners = new AppendListeners(workers.callbacks());
        CallWatchdog watchdog = new CallWatchdog(self, applier, workers.callbacks(), listeners);
        LoopTimers timers = host == null
                ? new LoopTimers(raft, watchdog)
                : host.timersFor(new GroupTransport.Parts(
                        raft, inbox, workers.journal(), applier, standing, fitness, reports, watchdog));
        Duties duties = duties(firstId);
        var steps = new CoreSteps(initial, raft, standing, executor, submitter, reports, fitness, duties, inbox, clock);
        OpenCalls open = workers.callbacks().openCalls();
        NodeLoop<R> created =
                new NodeLoop<>(steps, inbox, standing, duties, submitter, executor, reports, timers, open, clock);
        return new NodeParts<>(
                self,
                created,
                inbox,
                standing,
                watchdog,
                workers.journal(),
                applier,
                workers.background(),
                workers.snapshots(),
                workers.callbacks(),
                listeners,
                clock);
    }

    private ReplicaChecks.Parts partsOfChecks(SnapshotStore snapshots, ComparisonBudget budget) {
        return new ReplicaChecks.Parts(
                workers.inbox(),
                snapshots,
                workers.observers(),
                workers.callbacks(),
                budget,
                workers.marks(),
                workers.clock(),
                standing.status(),
                workers.background()::readChunk);
    }
}
