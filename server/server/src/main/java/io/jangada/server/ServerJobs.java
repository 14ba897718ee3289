package io.jangada.server;

import static io.jangada.server.console.WebConsole.LOAD_INTERVAL;
import static java.util.Objects.requireNonNull;

import io.jangada.api.RaftNode;
import io.jangada.kv.lease.LeaseTimes;
import io.jangada.server.api.KeyUsage;
import io.jangada.server.api.call.Backend;
import io.jangada.server.auth.TokenUpkeep;
import io.jangada.server.cluster.AlarmUpkeep;
import io.jangada.server.cluster.AutoCompaction;
import io.jangada.server.cluster.DiskSpaceReclaimer;
import io.jangada.server.cluster.DivergenceCheck;
import io.jangada.server.cluster.IndexQuota;
import io.jangada.server.cluster.LeaseExpiry;
import io.jangada.server.cluster.LeaseTimekeeper;
import io.jangada.server.cluster.MemberAddress;
import io.jangada.server.cluster.MemberAnnouncement;
import io.jangada.server.cluster.MovedMembers;
import io.jangada.server.cluster.Rebuild;
import io.jangada.server.cluster.RestoreUpkeep;
import io.jangada.server.config.HistoryLimit;
import io.jangada.server.config.HttpUrl;
import io.jangada.server.config.ServerConfig;
import io.jangada.server.config.SharedValues;
import io.jangada.server.console.WebConsole;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The periodic jobs of a member.
 *
 * @param timers returns a timer for each job. The jobs end with their timers
 * @param gate gets the state of the store, repeatedly and from several threads
 * @param endStreams ends the watches of this member
 */
public record ServerJobs(
        Backend backend,
        ServerConfig config,
        Supplier<ScheduledExecutorService> timers,
        KeyUsage usage,
        @Nullable WebConsole console,
        Consumer<Rebuild.State> gate,
        Runnable endStreams) {
    private static final Logger LOG = LoggerFactory.getLogger(ServerJobs.class);

    private static final Duration SECOND = Duration.ofSeconds(1);

    /** The period of a job that runs once, and then schedules itself. */
    private static final Duration ONCE = Duration.ZERO;

    private enum Start {
        AT_ONCE,
        /** When the store is up to date. */
        CAUGHT_UP,
        NEVER
    }

    /**
     * A job.
     *
     * @param purpose what it does, for the log
     * @param check gets the timer of the job, and creates the action that is repeated
     */
    private record Job(
            String purpose, Duration period, Start start, Function<ScheduledExecutorService, Runnable> check) {
        void begin(ScheduledExecutorService timer) {
            Runnable action = check.apply(timer);
            Runnable guarded = () -> {
                try {
                    action.run();
                } catch (RuntimeException e) {
                    // It would stop the timer.
                    LOG.error("cannot {}; trying again in {} ms", purpose, period.toMillis(), e);
                }
            };
            if (period.equals(ONCE)) {
                timer.execute(guarded);
            } else {
                timer.scheduleWithFixedDelay(guarded, 0, period.toNanos(), TimeUnit.NANOSECONDS);
            }
        }
    }

    private List<Job> table(List<HttpUrl> clientUrls, Runnable removed) {
        DiskSpaceReclaimer reclaimer = DiskSpaceReclaimer.begin(backend, timers.get());
        Start ofConsole = console == null ? Start.NEVER : Start.AT_ONCE;
        Duration tick = LeaseTimekeeper.PAUSE;
        return List.of(
                removal(backend.node(), removed),
                new Job("follow the state of the store", Duration.ofMillis(100), Start.AT_ONCE, this::followStore),
                new Job("find expired leases", tick, Start.AT_ONCE, this::expireLeases),
                new Job("prepare for restores", tick, Start.AT_ONCE, timer -> new RestoreUpkeep(backend, timer)::check),
                new Job("compact old revisions", AutoCompaction.period(history()), Start.AT_ONCE, this::compact),
                new Job("extend the tokens of users", Duration.ofMillis(500), Start.AT_ONCE, this::extendTokens),
                new Job("repeat a snapshot", Duration.ofMinutes(1), Start.AT_ONCE, timer -> this::repeatSnapshot),
                new Job("record the revision", KeyUsage.SAMPLE_PAUSE, Start.AT_ONCE, timer -> usage::sample),
                new Job("record the alarms", SECOND, ofConsole, timer -> requireNonNull(console)::recordAlarms),
                new Job("record the load", LOAD_INTERVAL, ofConsole, timer -> requireNonNull(console)::recordLoad),
                new Job("compare the keys of the members", SECOND, Start.CAUGHT_UP, this::compare),
                new Job("check the alarms", SECOND, Start.CAUGHT_UP, timer -> checkAlarms(reclaimer, timer)),
                new Job("make room for writes", tick, Start.CAUGHT_UP, timer -> makeRoom(reclaimer, timer)),
                new Job("announce this member", ONCE, Start.CAUGHT_UP, timer -> announce(clientUrls, timer)));
    }

    /**
     * Starts the jobs.
     *
     * @param removed runs once if this member is removed from the cluster
     * @param ready runs when this member can execute reads and writes
     */
    public void begin(List<HttpUrl> clientUrls, Runnable removed, Runnable ready) {
        List<Job> jobs = table(clientUrls, removed);
        begin(jobs, Start.AT_ONCE);
        backend.rebuild().begin(timers.get()).thenRun(() -> {
            gate.accept(backend.rebuild().state());
            begin(jobs, Start.CAUGHT_UP);
            ready.run();
        });
    }

    private void begin(List<Job> jobs, Start start) {
        jobs.stream().filter(job -> job.start() == start).forEach(job -> job.begin(timers.get()));
    }

    /** Starts the only job of a member whose store is being repaired. */
    static void beginInRepair(RaftNode<?> node, Runnable removed, ScheduledExecutorService timer) {
        removal(node, removed).begin(timer);
    }

    private static Job removal(RaftNode<?> node, Runnable removed) {
        AtomicBoolean reported = new AtomicBoolean();
        return new Job("notice the removal of this member", SECOND, Start.AT_ONCE, timer -> () -> {
            if (node.status().removed() && !reported.getAndSet(true)) {
                removed.run();
            }
        });
    }

    private Runnable followStore(ScheduledExecutorService timer) {
        return () -> gate.accept(backend.rebuild().check(timer));
    }

    private Runnable expireLeases(ScheduledExecutorService timer) {
        LeaseTimes leases = backend.store().leases();
        BooleanSupplier memoryIsShort = backend.budget()::hasWaiting;
        return new LeaseExpiry(backend.node(), leases, backend.writes(), timer, backend.timing(), memoryIsShort)::check;
    }

    private HistoryLimit history() {
        return backend.clusterView().settings().history(backend.clusterView().self(), config.history());
    }

    private Runnable compact(ScheduledExecutorService timer) {
        return new AutoCompaction(backend.node(), backend.store(), backend.writes(), timer, this::history)::check;
    }

    private Runnable extendTokens(ScheduledExecutorService timer) {
        return new TokenUpkeep(backend.access(), backend.writes(), timer)::check;
    }

    private void repeatSnapshot() {
        backend.damage().repeatSnapshot(backend.node());
    }

    private Runnable compare(ScheduledExecutorService timer) {
        DivergenceCheck check =
                new DivergenceCheck(backend, timer, backend.readPool().wholeStore());
        check.begin().thenRun(backend.rebuild()::compared);
        return check::check;
    }

    private Runnable checkAlarms(DiskSpaceReclaimer reclaimer, ScheduledExecutorService timer) {
        return new AlarmUpkeep(backend, timer, reclaimer::setQuotaExceeded, endStreams)::check;
    }

    private Runnable makeRoom(DiskSpaceReclaimer reclaimer, ScheduledExecutorService timer) {
        return () -> reclaimer.setHistoryFillsDisk(backend.writes().relief().check(timer));
    }

    private Runnable announce(List<HttpUrl> clientUrls, ScheduledExecutorService timer) {
        SharedValues shared = SharedValues.of(config);
        Supplier<MemberAddress> address = () -> new MemberAddress(
                config.name(),
                List.of(config.advertisePeerUrl()),
                List.of(),
                clientUrls,
                IndexQuota.announcement(backend.store()),
                shared.withCurrentFiles(config).text());
        return new MemberAnnouncement(backend, timer, address, new MovedMembers(config))::check;
    }
}
