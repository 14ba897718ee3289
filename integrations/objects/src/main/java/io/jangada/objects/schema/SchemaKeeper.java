package io.jangada.objects.schema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.jangada.api.Leadership;
import io.jangada.api.NodeStatus;
import io.jangada.api.RaftNode;
import io.jangada.api.error.CommandTooLargeException;
import io.jangada.api.error.NodeClosedException;
import io.jangada.api.error.NodeFailedException;
import io.jangada.api.error.NotLeaderException;
import io.jangada.api.error.ReadTimeoutException;
import io.jangada.api.internal.FolderBackups;
import io.jangada.api.internal.MemberReports;
import io.jangada.core.RaftStatus;
import io.jangada.core.model.Membership;
import io.jangada.core.model.NodeId;
import io.jangada.objects.json.UnstorableException;
import io.jangada.objects.outcome.ObjectVersion;
import io.jangada.objects.outcome.OutcomeMachine;
import io.jangada.objects.outcome.StagedChanges;
import io.jangada.objects.outcome.Surroundings;
import io.jangada.objects.outcome.TableSet;
import io.jangada.session.SessionReply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a member serves, and takes the steps that let it: it checks the data, stores additions, runs migrations
 * and moves the leadership. It takes one step at a time, and none while the data has its schema. Thread-safe.
 */
public final class SchemaKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(SchemaKeeper.class);
    private static final Duration SURVEY = Duration.ofSeconds(1);
    private static final Duration TRANSFER = Duration.ofSeconds(3);
    private static final long PAUSE_NANOS = 100_000_000;

    /** The report of a member. The names are sent. A leader that cannot serve prefers a successor with an early one. */
    private enum Standing {
        SERVES,
        WAITS,
        REFUSES
    }

    /** The functions of the member. */
    public interface Member {
        /** Returns the changes of a command that does nothing: the initial state, and the rows of added tables. */
        List<TableSet.Change> initialChanges(TableSet data);

        /** Lets the leader run a request, and returns whether it has succeeded. */
        CompletableFuture<Boolean> submit(byte[] request);

        /** Called when the data may have become readable without a change. */
        void checked();
    }

    /** The functions of the node outside its public API. */
    public interface Services extends FolderBackups, MemberReports {}

    /** @param backups the backups of this term by their names. Only the current step uses it */
    private record Lead(Leadership<?> term, StagedChanges writer, Map<String, Path> backups) {}

    private final RaftNode<?> node;
    private final OutcomeMachine machine;
    private final Release release;
    private final Member member;
    private final Services services;
    private final Surroundings surroundings;
    private final long maxStateBytes;
    private final IndexKeeper indexes;
    private final AtomicBoolean busy = new AtomicBoolean();
    private final AtomicBoolean offering = new AtomicBoolean();

    /** Completes when a waiting query has to look again. */
    private final AtomicReference<CompletableFuture<Boolean>> change = new AtomicReference<>(new CompletableFuture<>());

    private final AtomicReference<String> logged = new AtomicReference<>("");
    private volatile @Nullable Lead lead;

    /** A problem of the rows or of a migration, with the schema for which it has occurred. */
    private volatile Map.@Nullable Entry<byte[], String> failure;

    /** The schema at which the start has tried the pending migrations, or null. */
    private volatile byte @Nullable [] tried;

    /** The fit whose additions the leader has not stored, because the state is full. */
    private volatile @Nullable Fit declined;

    /** The reason why this leader must repeat its latest step, or null. */
    private volatile @Nullable String obstacle;

    private volatile boolean hasListeners;
    private volatile Phase phase = Phase.STARTING;

    private enum Phase {
        STARTING,
        CATCHING_UP,
        CHECKED
    }

    public SchemaKeeper(
            RaftNode<?> node,
            OutcomeMachine machine,
            Release release,
            Member member,
            Services services,
            Surroundings surroundings,
            long maxStateBytes) {
        this.node = node;
        this.machine = machine;
        this.release = release;
        this.member = member;
        this.services = services;
        this.surroundings = surroundings;
        this.maxStateBytes = maxStateBytes;
        this.indexes = new IndexKeeper(machine, release, surroundings, () -> {
            member.checked();
            recheck();
        });
        services.reportWith(() -> standing().name().getBytes(UTF_8));
    }

    /**
     * Checks the data that this member has, and begins its work.
     *
     * @param isCurrent false if the log or the group can have later data, which is then checked too
     * @param hasListeners whether this member reads the data without queries
     * @throws UnstorableException if this release does not fit
     */
    public void start(boolean isCurrent, boolean hasListeners) {
        this.hasListeners = hasListeners;
        ObjectVersion version = machine.version();
        Fit fit = release.check(version, maxStateBytes, false, change -> {});
        release.checkIndexes(version, fit);
        if (!fit.pending.isEmpty()) {
            LOG.info("This member serves after the migrations {}, which run when most members have them", fit.pending);
            tried = Schema.rowIn(version.data());
        }
        indexes.start();
        phase = isCurrent ? Phase.CHECKED : Phase.CATCHING_UP;
        machine.onRestore(() -> {
            release.forgetCheck();
            failure = null;
        });
        machine.onChange(this::wake);
        wake();
    }

    /** Starts the work of a leader. Data without a schema is checked again, because 0.7.0 may have changed it. */
    public void lead(Leadership<SessionReply<byte[]>> term) {
        if (node.status().raft().currentMembership().members().size() > 1) {
            release.forgetCheck();
        }
        term.ended().thenRun(() -> obstacle = null);
        lead = new Lead(term, new StagedChanges(term, surroundings.threads()), new HashMap<>());
        wake();
    }

    /** Returns whether the leader may run commands on this data, and deliver its events. */
    public boolean isSettled(TableSet data) {
        Fit fit = release.fitOf(data);
        return fit != null
                && fit.isStored()
                && phase == Phase.CHECKED
                && problemOf(data) == null
                && indexes.isBuilt()
                && !StagedChanges.existIn(data);
    }

    private @Nullable String problemOf(TableSet data) {
        Map.Entry<byte[], String> failed = failure;
        Fit fit = release.fitOf(data);
        if (failed != null && Arrays.equals(failed.getKey(), Schema.rowIn(data))) {
            return failed.getValue();
        }
        return fit == null || fit.problems.isEmpty() ? null : Release.messageFor(fit.problems);
    }

    private Standing standing() {
        TableSet data = machine.version().data();
        Fit fit = release.fitOf(data);
        if (phase == Phase.STARTING || fit == null || problemOf(data) != null) {
            return Standing.REFUSES;
        }
        return fit.serves() ? Standing.SERVES : Standing.WAITS;
    }

    /**
     * Returns a future that completes when the data has the additions and migrations of this release.
     *
     * @param waits false for a remote client, which tries another member if a migration is pending
     */
    public CompletableFuture<?> whenReadable(boolean waits, Duration timeLimit) {
        CompletableFuture<TableSet> result = new CompletableFuture<>();
        surroundings
                .clock()
                .after(
                        timeLimit.toNanos(),
                        () -> result.completeExceptionally(new ReadTimeoutException(
                                "This member serves after the leader has stored its schema or run its migrations,"
                                        + " and that has not happened in " + timeLimit.toMillis()
                                        + " ms. "
                                        + Objects.requireNonNullElse(
                                                obstacle, "Upgrade the other members, and try again"))));
        await(result, waits);
        return result;
    }

    /**
     * Returns whether a query may read this data.
     *
     * @param needsQuorum false if the query must also work before this member has caught up
     */
    public boolean isReadable(TableSet data, boolean needsQuorum) {
        Fit fit = release.fitOf(data);
        return fit != null
                && (fit.isStored() || fit.equals(declined))
                && (phase == Phase.CHECKED || !needsQuorum)
                && indexes.isBuilt()
                && problemOf(data) == null;
    }

    private void await(CompletableFuture<TableSet> result, boolean waits) {
        CompletableFuture<Boolean> next = requireNonNull(change.get());
        TableSet data = machine.version().data();
        String problem = problemOf(data);
        if (isReadable(data, true)) {
            result.complete(data);
        } else if (problem != null || (!waits && standing() == Standing.WAITS)) {
            result.completeExceptionally(new NotLeaderException(
                    Objects.requireNonNullElse(problem, "This member waits for a migration. Use another one")));
        } else if (isStopped()) {
            result.completeExceptionally(new NodeClosedException("The object has stopped. Use another member"));
        } else if (!result.isDone()) {
            next.thenRun(() -> await(result, waits));
            wake();
        }
    }

    private boolean isWitness(NodeId id) {
        Membership members = node.status().raft().currentMembership();
        return members.isMember(id) && members.infoOf(id).isWitness();
    }

    private boolean isStopped() {
        return node.status().health() != NodeStatus.Health.RUNNING;
    }

    private @Nullable Lead activeLead() {
        Lead current = lead;
        return current != null && current.term.isActive() ? current : null;
    }

    private void wake() {
        TableSet data = machine.version().data();
        boolean isAwaited = requireNonNull(change.get()).getNumberOfDependents() > 0;
        if (isAwaited && isReadable(data, true)) {
            surroundings.threads().execute(this::recheck);
        }
        String problem = problemOf(data);
        if (problem != null && !problem.equals(logged.getAndSet(problem))) {
            LOG.error("This member only votes and stores entries. {}", problem);
        }
        Fit fit = release.fitOf(data);
        boolean hasWork = activeLead() != null
                ? !isSettled(data)
                : phase != Phase.CHECKED
                        || (problem == null
                                && (fit == null || !fit.serves() || (hasListeners && !isReadable(data, true))));
        if ((isAwaited || hasWork) && busy.compareAndSet(false, true)) {
            CompletableFuture.supplyAsync(this::step, surroundings.threads())
                    .thenCompose(step -> step)
                    .whenComplete((progressed, why) -> surroundings.threads().execute(() -> ended(progressed, why)));
        }
    }

    /** Lets the waiting queries look at the data and the node again. */
    public void recheck() {
        change.getAndSet(new CompletableFuture<>()).complete(true);
    }

    private void ended(@Nullable Boolean progressed, @Nullable Throwable why) {
        if (why != null && why.getCause() instanceof Error error) {
            throw error;
        }
        recheck();
        surroundings.clock().after(Boolean.TRUE.equals(progressed) ? 0 : PAUSE_NANOS, () -> {
            busy.set(false);
            if (isStopped()) {
                recheck();
            } else {
                wake();
            }
        });
    }

    /** Returns false if the next step must wait. */
    private CompletableFuture<Boolean> step() {
        Lead current = activeLead();
        ObjectVersion version = machine.version();
        TableSet data = version.data();
        Fit fit = release.fitOf(data);
        if (phase != Phase.CHECKED && isWitness(node.status().raft().self())) {
            hasListeners = false;
            phase = Phase.CHECKED;
            return CompletableFuture.completedFuture(true);
        } else if (phase != Phase.CHECKED) {
            return node.read(machine::version).thenApplyAsync(this::checkFirst, surroundings.threads());
        } else if (current != null && StagedChanges.existIn(data)) {
            return current.writer.discard(version).thenApply(done -> true);
        } else if (problemOf(data) != null || (fit != null && !fit.serves())) {
            return services.collectReports(SURVEY)
                    .thenComposeAsync(reports -> act(standingsOf(reports)), surroundings.threads());
        } else if (fit == null) {
            return CompletableFuture.completedFuture(check(version, false));
        } else if (!indexes.isBuilt()) {
            indexes.wake();
            return CompletableFuture.completedFuture(false);
        } else if (isReadable(data, true) && (current == null || fit.isStored())) {
            return CompletableFuture.completedFuture(true);
        } else if (current == null) {
            offer(data, fit);
            return CompletableFuture.completedFuture(false);
        }
        return failing(data, () -> {
            List<TableSet.Change> changes = new ArrayList<>(member.initialChanges(data));
            changes.add(fit.next.asChange());
            return current.writer.write(version, changes);
        });
    }

    private boolean checkFirst(ObjectVersion version) {
        if (!Arrays.equals(tried, Schema.rowIn(version.data())) && !check(version, true)) {
            String problem = String.valueOf(problemOf(version.data()));
            // The start has missed the problem, because this member had not caught up.
            machine.failNow(node, new NodeFailedException(problem, new IllegalStateException(problem)));
        }
        phase = Phase.CHECKED;
        member.checked();
        return true;
    }

    private boolean check(ObjectVersion version, boolean isStart) {
        try {
            Fit fit = release.check(version, maxStateBytes, false, change -> {});
            if (isStart) {
                release.checkIndexes(version, fit);
            }
            indexes.wake();
            member.checked();
            return true;
        } catch (UnstorableException e) {
            fail(version.data(), e.getMessage(), e.getCause());
            return false;
        }
    }

    private void fail(TableSet data, String problem, @Nullable Throwable cause) {
        logged.set(problem);
        LOG.error("This member only votes and stores entries. {}", problem, cause);
        failure = Map.entry(Schema.rowIn(data), problem);
    }

    /** Makes this member refuse the data after a failure that a repetition would have too. */
    private CompletableFuture<Boolean> failing(TableSet data, Supplier<CompletableFuture<?>> work) {
        return CompletableFuture.completedFuture(data)
                .thenCompose(any -> work.get())
                .handle((done, why) -> {
                    Throwable cause = why == null ? null : why.getCause();
                    String previous = obstacle;
                    obstacle = cause == null || activeLead() == null ? null : "The latest attempt has failed: " + cause;
                    if (cause instanceof UnstorableException || cause instanceof CommandTooLargeException) {
                        fail(data, Release.messageFor(List.of(String.valueOf(cause.getMessage()))), cause.getCause());
                    } else if (cause instanceof Error error) {
                        throw error;
                    } else if (obstacle != null && previous == null) {
                        LOG.warn(
                                "Cannot change the schema yet. Commands wait, and the leader tries again. {}",
                                obstacle);
                    }
                    return why == null;
                });
    }

    /** Asks the leader to replace the schema. The keeper does not wait, because this member can become the leader. */
    private void offer(TableSet data, Fit fit) {
        if (!node.status().raft().leads() && !offering.get()) {
            byte[] request = SchemaOffer.request(fit.next, data, member.initialChanges(data));
            offering.set(true);
            member.submit(request).whenComplete((accepted, why) -> {
                declined = Boolean.FALSE.equals(accepted) ? fit : null;
                offering.set(false);
                member.checked();
                recheck();
            });
        }
    }

    /** Returns the standings of the members that answer, and on the leader also of the reachable witnesses. */
    private NavigableMap<NodeId, Standing> standingsOf(Map<NodeId, byte[]> reports) {
        NavigableMap<NodeId, Standing> all = new TreeMap<>();
        node.progress().stream()
                .filter(peer -> peer.unheardForNanos() < SURVEY.toNanos() && isWitness(peer.node()))
                .forEach(peer -> all.put(peer.node(), Standing.WAITS));
        reports.forEach((id, report) -> all.put(id, Standing.valueOf(new String(report, UTF_8))));
        all.put(node.status().raft().self(), standing());
        // A witness has no classes. It completes the majority for a migration only if no member can serve without it.
        List<NodeId> witnesses = all.keySet().stream().filter(this::isWitness).toList();
        witnesses.forEach(all::remove);
        witnesses.forEach(id -> all.put(id, all.containsValue(Standing.SERVES) ? Standing.REFUSES : Standing.WAITS));
        return all;
    }

    private CompletableFuture<Boolean> act(NavigableMap<NodeId, Standing> standings) {
        RaftStatus status = node.status().raft();
        Membership members = status.currentMembership();
        Standing own = standing();
        List<NodeId> waiting = standings.keySet().stream()
                .filter(id -> standings.get(id) == Standing.WAITS && members.isVoter(id))
                .toList();
        boolean migrates =
                own == Standing.WAITS && 2 * waiting.size() > members.voters().size();
        Lead current = activeLead();
        if (current == null) {
            Standing leader = standings.get(status.leader());
            return migrates && leader == Standing.SERVES && waiting.get(0).equals(status.self())
                    ? node.requestTransfer(status.self(), TRANSFER).thenApply(id -> true)
                    : CompletableFuture.completedFuture(false);
        } else if (migrates) {
            ObjectVersion version = machine.version();
            return failing(version.data(), () -> migrate(current, version));
        }
        return standings.entrySet().stream()
                .filter(each -> members.isVoter(each.getKey()) && !isWitness(each.getKey()))
                .filter(each -> own != Standing.SERVES && each.getValue() != own && each.getValue() != Standing.REFUSES)
                .min(Map.Entry.comparingByValue())
                .map(successor ->
                        node.transferLeadership(successor.getKey(), TRANSFER).thenApply(id -> false))
                .orElse(CompletableFuture.completedFuture(false));
    }

    private CompletableFuture<?> migrate(Lead current, ObjectVersion version) {
        Fit fit = release.fitOf(version.data());
        if (fit == null || fit.pending.isEmpty() || !fit.problems.isEmpty() || StagedChanges.existIn(version.data())) {
            return CompletableFuture.completedFuture(null);
        }
        Rewrite rewrite = new Rewrite(release, fit, version, maxStateBytes);
        Iterator<TableSet.Change> changes = rewrite.changes();
        // An interrupted attempt changes neither the schema nor the time, so all attempts share one file.
        String name = version.timeMillis() + "-" + Schema.checksumOf(Schema.rowIn(version.data()));
        try {
            Path written = current.backups.get(name);
            if (written == null || !Files.exists(written)) {
                current.backups.put(name, services.backUpBeforeReplacing(name));
            }
        } catch (IOException e) {
            // Retries would stop all commands, although another member may be able to serve or to migrate.
            fail(version.data(), "The migrations need a backup. Correct this, and restart the member: " + e, e);
            return CompletableFuture.completedFuture(null);
        }
        Path file = requireNonNull(current.backups.get(name));
        LOG.info("Starting the migrations {}. The backup from before them is {}", fit.pending, file);
        // The schema outlives the place of the folder, so it stores no path.
        String backup = file.getFileName() + " in the data folder of member "
                + node.status().raft().self();
        return current.writer
                .apply(version, changes, rewrite.schemaAfter(backup).asChange())
                .thenRun(() -> LOG.info("The migrations {} are complete", fit.pending));
    }
}
